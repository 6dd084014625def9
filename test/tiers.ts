/**
 * Assigns every test file to a tier and a suite, and other files to the suites that `--changed` runs for them.
 * `scripts/test/plan.ts` turns the tables into a run, and `test/architecture/tiers.test.ts` fails for a test file without a row.
 *
 * In patterns, `*` matches within one part of a path, `**` across parts, and `{a,b}` either text. The first matching row counts.
 */

/** The cheapest run that includes a file: `scripts/test.sh`, `--ci` or `--release`. Long tests run weekly, and with `--all`. */
export type Tier = 'default' | 'ci' | 'release' | 'long'

export const suites = [
  'agents',
  'consensus',
  'consul',
  'deploy',
  'doctor',
  'examples',
  'install',
  'manual',
  'nat',
  'network',
  'packages',
  'registrator',
  'released',
  'web',
] as const

export type Suite = (typeof suites)[number]

/**
 * `seconds` estimates the duration of each matching file at full effort, if it is more than a few seconds.
 * The runner starts long files first.
 */
export type TestRow = readonly [pattern: string, tier: Tier, suite: Suite, seconds?: number]

/** Patterns are without the ending `.test.ts`. Folders of expensive tests name each file, so that a new file needs a decision. */
export const testRows: readonly TestRow[] = [
  // Expensive exceptions to the patterns below.
  ['registry/src/gossip/swarm', 'ci', 'consensus'],
  ['registry/test/api/permissions', 'ci', 'consul', 20],
  [
    'registry/test/commands/{completion,https,kv-edit,missing-names,pipes,servers,tls,verdicts,wait}',
    'ci',
    'consul',
    10,
  ],
  ['compose/test/restores', 'ci', 'deploy', 120],
  ['compose/test/clones/{backup-test,clone,staging}', 'ci', 'deploy', 15],
  ['compose/test/clones/port-forwards', 'default', 'deploy'],
  ['compose/test/{failover,retention}-histories', 'ci', 'deploy', 20],
  ['compose/test/clone-{faults,histories,hosts}', 'ci', 'deploy', 20],
  ['compose/test/backup-months', 'ci', 'deploy', 90],
  ['compose/test/job-sequences', 'ci', 'deploy', 90],
  ['compose/test/host-sequences', 'ci', 'install', 40],
  ['compose/test/hosts/{rotation,settings}', 'ci', 'install', 15],
  ['compose/test/balance/*', 'ci', 'deploy', 60],
  ['compose/test/shared-{data,failover}', 'ci', 'deploy', 20],
  ['compose/test/marked-{moves,restores}', 'ci', 'deploy', 15],
  ['compose/test/mirror-power-cuts', 'ci', 'deploy', 60],
  ['compose/test/tracking-histories', 'ci', 'deploy', 40],
  ['compose/test/slow-writes', 'ci', 'deploy', 40],
  ['compose/test/needless-reads', 'ci', 'deploy', 20],
  ['compose/test/kernel-tracker', 'ci', 'deploy', 20],
  ['compose/test/{checkouts,drain,move,open-cluster}', 'ci', 'deploy', 15],
  ['compose/test/{backup-moments,project-protection,restore-faults}', 'ci', 'deploy', 15],
  ['compose/test/{backup-modes,edited-backups,edited-projects,staged-modes}', 'ci', 'deploy', 15],
  ['compose/test/{fetched-paths,restored-builds}', 'ci', 'deploy', 15],
  ['compose/test/{earlier-disks,further-targets}', 'ci', 'deploy', 10],
  ['compose/test/{backup-password,recovery-keys}', 'ci', 'deploy', 15],
  ['compose/test/slow/{append-only,reencryption,released-history,released-mirror}', 'ci', 'deploy', 15],
  ['compose/test/{unit-faults,unit-settings,units,unchanged-up}', 'ci', 'deploy', 20],
  ['compose/test/{database-volumes,host-files,local-mounts}', 'ci', 'deploy', 3],
  ['compose/test/recorded-modes', 'ci', 'deploy', 15],
  ['compose/test/{backup-evacuation,history-passes,unit-history}', 'ci', 'deploy', 7],
  ['compose/test/{backup-ls,keep-backups,lowered-protection,lying-dates,test-backups}', 'ci', 'deploy', 5],
  ['compose/test/{backup-remove,receiver-room}', 'ci', 'deploy', 4],
  ['compose/test/{mirror-commands,mirror-libraries,mirror-settings,mirrors}', 'ci', 'deploy', 20],
  ['compose/test/{takeover-copies,handovers,tracked-rounds}', 'ci', 'deploy', 20],
  [
    'compose/test/{backups,cleanup,deployed-jobs,failover,jobs,project-restores,pruned-backups,redundant-copies,restored-jobs}',
    'ci',
    'deploy',
    20,
  ],
  ['test/scripts/join-{docker-dns,other-hosts,tunnel}', 'release', 'install', 30],

  // The default tier: any user, no system packages, no test near the limit of 100 seconds.
  ['registry/src/{raft,replica,gossip,store}/**', 'default', 'consensus'],
  ['registry/src/{http,dns,acl,formats}/**', 'default', 'consul'],
  ['registry/src/**', 'default', 'agents'],
  ['registrator/src/**', 'default', 'registrator'],
  ['compose/*/src/**', 'default', 'deploy'],
  ['distributed_*/src/**', 'default', 'examples'],
  ['registry/test/{api,commands}/*', 'default', 'consul'],
  ['registry/test/certificates/*', 'default', 'agents'],
  ['registry/test/scenarios/*', 'default', 'consensus'],
  ['registry/test/sim/sim', 'default', 'consensus', 45],
  ['registry/test/sim/{faults,session-run,world}', 'default', 'consensus'],
  [
    'registry/test/sim/agent-{confirmed-writes,early-election,outages,read-replicas,what-if,witness}',
    'default',
    'agents',
  ],
  [
    'registry/test/sim/agent-{access,container-reports,containers,acl-replication,events,first-token,founding,idle,leaving}',
    'default',
    'agents',
  ],
  [
    'registry/test/sim/agent-{notices,removal,resources,retries,scenarios,service-fields,sessions,transfer}',
    'default',
    'agents',
  ],
  ['registry/test/processes/{abandoned-host,recorded-commands}', 'default', 'agents', 15],
  ['registrator/test/{container-problems,imports,many-containers,process}', 'default', 'registrator'],
  ['compose/test/*', 'default', 'deploy', 10],
  ['test/architecture/*', 'default', 'manual'],
  ['test/manual/{manual-page,printed-sentences,update-page}', 'default', 'manual'],
  ['test/released/{released,store,scenarios}', 'default', 'released', 10],
  [
    'test/scripts/{dns-standby,env-settings,docker-plugin,host-commands,image,images,needs-linux,program-text,requirements,selinux}',
    'default',
    'install',
  ],
  ['test/scripts/demo-loopback', 'default', 'install', 25],
  ['test/scripts/{changes,plan,project-containers,waiting}', 'default', 'packages'],

  // Every CI run.
  ['test/docker/gate/journey', 'ci', 'deploy', 1200],
  ['test/docker/gate/protected-cluster', 'ci', 'network', 900],
  ['test/docker/gate/demo', 'ci', 'install', 600],
  ['registry/test/web/web', 'ci', 'web', 290],
  ['registry/test/web/access-control', 'ci', 'web', 40],
  ['registry/test/conformance/*', 'ci', 'consul', 20],
  ['registry/test/processes/{cluster,recover,damage}', 'ci', 'agents', 50],
  ['registry/test/processes/rotation', 'ci', 'agents', 100],
  ['registry/test/processes/{tls,command-line,backups,sources,stop}', 'ci', 'agents', 20],
  ['registry/test/sim/{agents,durability}', 'ci', 'consensus', 60],
  ['registry/test/sim/agent-{network-peers,suspected-hosts}', 'ci', 'agents'],
  [
    'compose/test/slow/{compose-model,fence,misplaced-keys,nft,port-advice,released-backups,released-installation,site-override}',
    'ci',
    'deploy',
    20,
  ],
  ['compose/test/slow/site-pairs', 'ci', 'deploy', 15],
  ['compose/test/slow/people', 'ci', 'deploy', 60],
  ['registrator/test/{entry-hooks,names,traefik}', 'ci', 'registrator'],
  ['test/released/stored-data', 'ci', 'released', 120],
  ['test/packages/release', 'ci', 'packages'],
  ['test/scripts/{cluster,leave,run-installer,upgrade,upgrade-check}', 'ci', 'install', 25],
  [
    'test/scripts/{join-*,counting-reporter,image-updates,leave-*,probes,removed-host,user-files,firewall,port-rules,standby-rules}',
    'ci',
    'install',
    10,
  ],

  // Every release.
  ['test/docker/gate/nat', 'release', 'nat', 900],
  ['test/docker/gate/first-user', 'release', 'install', 450],
  ['test/docker/gate/{upgrade,rollback}', 'release', 'install', 1200],
  ['registrator/test/entry-{addresses,certificates,fallback,labels,replacement}', 'release', 'deploy', 30],
  ['compose/test/slow/ownership', 'release', 'deploy', 60],
  ['compose/test/slow/laptop', 'release', 'deploy', 60],
  ['compose/test/slow/log-pages', 'release', 'web', 15],
  ['compose/test/slow/{restic-faults,ssh-waits}', 'release', 'deploy', 70],
  [
    'compose/test/slow/{compose-orders,history-passes,kept-logins,network-mounts,reflinks,restic}',
    'release',
    'deploy',
    30,
  ],
  ['compose/test/slow/{backup-uploads,direct-readings,write-once-backups}', 'release', 'deploy', 120],
  ['compose/test/slow/restic-room', 'release', 'deploy', 20],
  ['registrator/test/paths', 'release', 'nat', 120],
  ['test/manual/on-loopback', 'release', 'manual', 30],
  ['registry/test/processes/{leaving,operator,protected-cluster}', 'release', 'agents', 50],
  ['registry/test/processes/log-size', 'release', 'consensus', 200],
  [
    'registry/test/processes/{bad-input,cluster-events,coming-and-going,commands,consul-client}',
    'release',
    'agents',
    30,
  ],
  [
    'registry/test/processes/{coordinates,damage-each,datacenters,disk,dns-changes,dns-standby,encryption}',
    'release',
    'agents',
    30,
  ],
  ['registry/test/processes/{events,faults,founding,garbage,host-dns,logins,lost-datacenter}', 'release', 'agents', 30],
  [
    'registry/test/processes/{limits,metrics,notifications,observers,protection,remote-execution}',
    'release',
    'agents',
    30,
  ],
  [
    'registry/test/processes/{service-manager,slow-clients,snapshot,suites,trial-agent,watching}',
    'release',
    'agents',
    30,
  ],
  [
    'registry/test/sim/agent-{absence,alone,coordinates,datacenters,keyring,lone-server,own-problems,refusals}',
    'release',
    'agents',
    12,
  ],
  ['registry/test/sim/{command,false-alarms}', 'release', 'consensus', 40],
  ['registry/test/{explore,linearizability,seeded}/*', 'release', 'consensus', 40],
  ['registry/test/peer/*', 'release', 'consul', 15],
  ['registry/test/doctor/*', 'release', 'doctor', 60],
  ['registry/test/web/{idle,live-source,sizes}', 'release', 'web', 10],
  ['registrator/test/healthy-hour', 'release', 'doctor', 40],
  ['distributed_*/test/*', 'release', 'examples', 15],
  ['test/examples/*', 'release', 'examples', 15],
  ['test/packages/{debian-package,executable,man-pages,manual,npm-package,parts}', 'release', 'packages', 30],
  ['test/released/{cluster,data-directory,protection,rolling-upgrade,witness}', 'release', 'released', 50],
  ['test/scripts/test-runner', 'release', 'packages', 30],
  ['test/scripts/resumed-run', 'release', 'packages', 90],
  ['test/scripts/apt', 'release', 'install', 30],
  ['test/scripts/{debian,env-file,growth,node,offline}', 'release', 'install'],

  // Every week. Split a file that takes more than 900 seconds.
  ['test/docker/long/upgrade', 'long', 'install', 200],
  ['test/docker/long/protected-pipeline', 'long', 'deploy', 700],
  ['test/docker/long/laptop-growth', 'long', 'install', 900],
  ['test/docker/long/access', 'long', 'install', 800],
  ['test/docker/long/witness{,-nat}', 'long', 'deploy', 900],
  ['test/docker/long/registrator', 'long', 'registrator', 150],
  ['test/docker/long/host-loss', 'long', 'deploy', 900],
  ['test/docker/long/backups-{files,recovery}', 'long', 'deploy', 850],
  ['test/docker/long/backups-moments-{1,2}', 'long', 'deploy', 700],
  ['test/docker/long/backups-{postgres-sqlite,mariadb-redis}', 'long', 'deploy', 550],
  ['test/docker/long/clones', 'long', 'deploy', 480],
  ['test/docker/long/job-sequences', 'long', 'deploy', 800],
  ['test/docker/long/balance', 'long', 'deploy', 900],
  ['test/docker/long/jobs', 'long', 'deploy', 800],
  ['test/docker/long/failover-{services,data,operations}', 'long', 'deploy', 750],
  ['test/docker/long/failover-{slow-disk,photos}', 'long', 'deploy', 450],
  ['test/docker/long/day-two', 'long', 'network', 800],
  ['test/docker/long/deploy{,-faults,-data,-moves}', 'long', 'deploy', 550],
  ['test/docker/long/deploy-oldest', 'long', 'deploy', 200],
  ['test/docker/long/deploy-transfers', 'long', 'deploy', 120],
  ['test/docker/long/deploy-images', 'long', 'deploy', 420],
  ['test/docker/long/deploy-update', 'long', 'deploy', 400],
  ['test/docker/long/deploy-upgrade-recovery', 'long', 'deploy', 600],
  ['test/docker/long/nat-{vpn,hosts,recovery}', 'long', 'nat', 400],
  ['test/docker/long/nat-upgrade', 'long', 'nat', 600],
  ['test/docker/long/network-upgrade', 'long', 'network', 400],
  ['test/docker/long/{network-life,chaos}', 'long', 'network', 200],
  ['test/docker/long/manual{,-docker,-consul}', 'long', 'manual', 200],
  ['test/docker/long/recipes', 'long', 'manual', 800],
  ['test/docker/long/guides', 'long', 'manual', 900],
  ['test/docker/long/{join,join-compose-1,join-line,restarts}', 'long', 'install', 200],
  ['test/docker/long/{build,entry-host,ipv6,notify-and-backup,resolvers}', 'long', 'install', 60],
  ['test/docker/long/doctor', 'long', 'doctor', 30],
]

/** `--release` runs these files of the CI tier at full effort. The other files of that tier keep their quick effort. */
export const fullEffortReleaseFiles: readonly string[] = ['test/docker/gate/journey']

/** These files count elections or lost requests, which a busy machine causes too. No other file runs beside them. */
export const aloneFiles: readonly string[] = [
  'test/docker/gate/{journey,protected-cluster}',
  'test/docker/long/{protected-pipeline,deploy-update,host-loss,day-two,upgrade,nat-upgrade,network-upgrade,network-life}',
  'registry/test/processes/{encryption,garbage,limits,protection}',
  'test/released/{protection,rolling-upgrade}',
]

/** These files mostly wait for timers, and use less than half a core: see `.cache/test-times`. Two of them run on each core. */
export const waitingFiles: readonly string[] = [
  'registry/test/processes/{backups,cluster,coordinates,leaving,operator,recover}',
  'registry/test/{conformance/*,commands/completion,commands/servers,commands/wait}',
  'compose/test/slow/network-mounts',
  'registrator/test/names',
  'test/scripts/{cluster,counting-reporter,probes}',
]

export type ChangeRow = readonly [pattern: string, ...suites: Suite[]]

/** The suites that are likely to notice a change of a file that is not test code. Only `--changed` uses this table. */
export const changeRows: readonly ChangeRow[] = [
  ['registry/src/{raft,replica,gossip,store}/**', 'consensus', 'released'],
  ['registry/src/{format-versions,model}.ts', 'consensus', 'agents', 'released'],
  ['registry/src/{agent,io,certificates,health,notifications}/**', 'agents', 'released'],
  ['registry/src/api/{project*,container-reports}.ts', 'network'],
  ['registry/src/api/{spanning-networks,container-meta,meta-text,name-resolution}.ts', 'network', 'deploy'],
  [
    'registry/src/api/{abandoned-hosts,backup-reports,deployment*,entry-point,ownership,plugin/*,replace*,replicas}.ts',
    'deploy',
  ],
  ['registry/src/api/network-{paths,peers}.ts', 'nat'],
  ['registry/src/dns/**', 'consul', 'agents'],
  ['registry/src/{http,acl,api}/**', 'consul'],
  ['registry/src/web/**', 'web'],
  ['registry/src/{diagnosis,cli/doctor}/**', 'doctor'],
  ['registry/src/{cli,client,config,daemon}/**', 'agents', 'consul'],
  ['registry/{src/{formats,lib}/**,src/*,bin/*}', 'agents', 'consul'],
  ['{compose/*/src,registrator/src/entry}/**', 'deploy'],
  ['registrator/src/network/{paths/*,tunnel/*,firewall/{device,tunnel}-rules.ts}', 'nat'],
  ['registrator/src/network/{outages/*,spanning/*,firewall/{outage,site,spanning}-rules.ts}', 'deploy'],
  ['registrator/src/network/reports/*', 'network'],
  ['registrator/src/network/{containers,names}/*', 'network', 'deploy'],
  ['registrator/src/{network/**,address-claims.ts}', 'network', 'deploy', 'nat'],
  ['registrator/src/starter/**', 'install', 'network'],
  ['registrator/src/**', 'registrator'],
  ['{distributed_*/src,compose/examples}/**', 'examples'],
  ['scripts/{packages/**,test/*,bundle.ts,release.sh,test.sh}', 'packages'],
  ['{package.json,package-lock.json}', 'packages'],
  ['scripts/{installer,host,demo}/**', 'install'],
  ['scripts/{base-image,demo,host-dns,hosts,images,join,leave,node,upgrade}.sh', 'install'],
  ['compose/{Dockerfile,*.yml,.env.example,image/**,redis/**}', 'install'],
  ['compose/entry-hooks/*', 'registrator'],
  ['scripts/tools/routers.sh', 'nat'],
  ['{README.md,docs/{tutorials,guides}/*}', 'manual'],
]

/** The messages, questions and refusals of scripts/leave.sh. Uses stand-ins for the docker command and the agent. */
import assert from 'node:assert/strict'
import { execSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { parseEnv } from '../../scripts/installer/lib/env-file.ts'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { agentEnvironment } from './agent/exec-server.ts'
import { type Responses, scriptedAgent } from './agent/scripted-agent.ts'
import { fastClock, installerCall } from './installer-process.ts'
import { LeavingDisk } from './leaving-disk.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))

/** Has the containers of a host that runs, until they are removed. Cases in ANSWERS take precedence; changes are logged. */
const docker = `#!/bin/bash
removed=\${0%/*}/removed
case "$*" in
  ANSWERS
  exec*" leave {}") touch "$removed.left"; source "$DOCKER_EXEC" "\${@:2}" ;;
  exec*) source "$DOCKER_EXEC" "\${@:2}" ;;
  "volume ls -q"*) ;;
  "volume ls"*registry-data*'Label "com'*) echo rollcall ;;
  "volume ls"*) printf 'rollcall_%s\\n' 'registry-data registry-data' 'mine mine' ;;
  "ps -aq"*service=network* | "ps -aq"*rollcall-recovery*) ;;
  "ps -aq"*) [[ -e $removed ]] || echo 'c1 c2' ;;
  *"{{.Config.Image}}"*) printf '%s\\n' 'c1 registry rollcall/registry' 'c2 registrator rollcall/registrator' 'c3 mine rollcall/registry' ;;
  *Config.Env*) echo NODE_NAME=host1 ;;
  *State.Status*) if [[ -e $removed.left ]]; then echo exited; else echo running; fi ;;
  wait*) [[ ! -e $removed.left ]] || echo 0 ;;
  "inspect rollcall-dns-standby" | *rollcall-network-keeper | "network inspect rollcall-proxy") exit 1 ;;
  "image ls"*) echo rollcall/registry:latest ;;
  rm* | stop* | update* | "volume rm"* | "image rm"*) echo "TOLD: $*" >&2; [[ $* != rm* ]] || touch "$removed" ;;
esac
`

/** The health of host1, host2 and so on, which all vote. */
const voters = (...health: boolean[]): Responses => ({
  'GET /v1/operator/autopilot/health': {
    Servers: health.map((Healthy, index) => ({ Name: `host${index + 1}`, Voter: true, Healthy })),
  },
})
const members = (statusOfHost2: number) => [
  { Name: 'host1', Addr: '10.0.77.22', Status: 1, Tags: { port: '8300' } },
  { Name: 'host2', Addr: '10.0.77.16', Status: statusOfHost2, Tags: { port: '8300' } },
]
const noLeader = new Error('No cluster leader')
const healthyCluster: Responses = {
  ...voters(true, true, true),
  'GET /v1/status/leader': '10.0.77.16:8300',
  'GET /v1/status/peers': ['10.0.77.22:8300', '10.0.77.16:8300', '10.0.77.17:8300'],
  'GET /v1/agent/members': members(1),
  'GET /v1/agent/services': { a: { Service: 'web' }, b: { Service: 'redis' }, c: { Service: 'web' } },
  'GET /v1/operator/raft/configuration': {
    Servers: [{ Node: 'host2', ID: 'id2', Address: '10.0.77.16:8300', Voter: true }],
  },
  'GET /v1/rollcall/acl/why': { Allowed: true },
  'GET /v1/rollcall/what-if': {
    Hosts: ['host1'],
    Consequences: [
      { Topic: 'services', Text: '1 service has no instance left: redis.' },
      { Topic: 'services', Text: '1 service goes on elsewhere: web (host2).' },
      { Topic: 'writes', Text: 'Writes go on.' },
    ],
  },
  'PUT /v1/agent/leave': '',
}

/** The lines that mention a fact; fails if there is none. */
function linesWith(output: string, fact: string): string[] {
  assertMentions(output, fact)
  return output.split('\n').filter((line) => line.includes(fact))
}

describe('scripts/leave.sh', () => {
  let folder = ''
  const program = (name: string, text: string) =>
    writeFileSync(join(folder, 'bin', name), `#!/bin/bash\n${text}\n`, { mode: 0o755 })
  const deployedProjects = (names: string) =>
    program('ls', `[[ $* == *rollcall-projects ]] || exec /bin/ls "$@"; printf '${names}'`)
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-leave-'))
    symlinkSync(join(root, 'scripts'), join(folder, 'scripts'))
    for (const each of ['bin', 'compose']) mkdirSync(join(folder, each))
    for (const name of ['getent', 'ip', 'iptables-save', 'nft', 'systemctl']) program(name, 'exit 1')
    deployedProjects('')
    writeFileSync(
      join(folder, 'compose/.env'),
      'NODE_NAME=host1\nPUBLIC_IP=10.0.77.22\nCOMPOSE_PROJECT_NAME=rollcall\n',
    )
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  const leave = async (words = '', answers = '', responses: Responses = {}) => {
    writeFileSync(
      join(folder, 'bin/docker'),
      docker.replace('ANSWERS', () => answers),
    )
    chmodSync(join(folder, 'bin/docker'), 0o755)
    const agent = await scriptedAgent({ ...healthyCluster, ...responses })
    const script = spawn(`${folder}/scripts/leave.sh`, words.split(' ').filter(Boolean), {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: {
        ...process.env,
        PATH: `${folder}/bin:${process.env.PATH}`,
        ROLLCALL_BIN: `${folder}/bin`,
        DOCKER_EXEC: join(import.meta.dirname, 'agent/docker-exec'),
        ...(await agentEnvironment(agent.address)),
        ...fastClock(60),
      },
    })
    writeFileSync(join(folder, 'pid'), `${script.pid}`)
    const [stdout, stderr, [code]] = await Promise.all([
      text(script.stdout),
      text(script.stderr),
      once(script, 'close'),
    ])
    agent.close()
    // Advice about files in /etc depends on the machine that runs the test. Only a busy machine prints progress.
    const output = `${stdout}${stderr}`.replaceAll(folder, '/rollcall').replace(/^(.* \/etc\/| {2}…).*\n/gm, '')
    return { code, output, requests: agent.requests }
  }

  const addSettings = (text: string) => writeFileSync(join(folder, 'compose/.env'), text, { flag: 'a' })
  const settings = () => parseEnv(readFileSync(join(folder, 'compose/.env')), '.env').values

  describe("with the cluster's secrets", () => {
    let disk: LeavingDisk
    const recoveryProcess = (Node: string, settings: string, Status = 'passing') => ({
      Node: { Node },
      Service: { Meta: { settings } },
      Checks: [{ Status }],
    })
    const reports = (...instances: object[]): Responses => ({ 'GET /v1/health/service/rollcall-recovery': instances })
    const held = reports(recoveryProcess('host2', 'c1 7'))
    const settingsFile = 'projects/.recovery/settings.json'
    beforeEach(() => {
      disk = new LeavingDisk(`${folder}/disk`)
      disk.fill()
    })

    it("deletes them after both confirmations, and keeps the user's data", async () => {
      addSettings('AGENT_TOKEN=SECRET\n')
      const data = disk.filesWith('DATA')
      const { code, output } = await leave('', disk.dockerCases('confirmed'), held)
      assert.equal(code, 0, output)
      assert.deepEqual(disk.filesWith('SECRET'), [])
      assert.deepEqual(disk.filesWith('DATA'), data)
      assert.equal(settings().AGENT_TOKEN, '')
      assert.doesNotMatch(output, /SECRET|kept the (agent|backup password)/)
      matchSnapshot(linesWith(output, 'deleted'))
    })

    it('keeps them all on the last host, and says how to delete them', async () => {
      const secrets = disk.filesWith('SECRET')
      const lastHost = { ...voters(true), 'GET /v1/agent/members': members(1).slice(0, 1) }
      const { code, output } = await leave('--yes', disk.dockerCases('unconfirmed'), lastHost)
      assert.equal(code, 0, output)
      assert.deepEqual(disk.filesWith('SECRET'), secrets)
      matchSnapshot(linesWith(output, 'no remaining'))
    })

    it('deletes them without a confirmation for --purge, except for the backup password', async () => {
      const { code, output } = await leave('--purge', disk.dockerCases('unconfirmed'), reports())
      assert.equal(code, 0, output)
      assert.deepEqual(disk.filesWith('SECRET'), [settingsFile])
    })

    for (const [title, instances] of [
      ['an older version', [recoveryProcess('host2', 'c1 6')]],
      ['the settings of another cluster', [recoveryProcess('host2', 'c2 8')]],
      ['the report of a failed host', [recoveryProcess('host2', 'c1 7', 'critical')]],
      ['a report without settings', [recoveryProcess('host2', '')]],
      ['a report that may rely on this host', [recoveryProcess('host1', 'c1 7'), recoveryProcess('host2', 'c1 7')]],
    ] as const)
      it(`keeps the backup password if it finds only ${title}`, async () => {
        const { code, output } = await leave('', disk.dockerCases('confirmed'), reports(...instances))
        assert.equal(code, 0, output)
        assert.deepEqual(disk.filesWith('SECRET'), [settingsFile])
        assertMentions(output, 'rm /var/lib/rollcall-projects/.recovery/settings.json')
      })

    it('deletes earlier settings, and keeps a damaged file and the password of another cluster', async () => {
      disk.write(`${settingsFile}.1`, '{"cluster":"c1","version":3,"password":"SECRET"}')
      disk.write(`${settingsFile}.2`, '{"cluster":"c0","version":3,"password":"SECRET"}')
      disk.write(`${settingsFile}.3`, '{"password":"SECRET')
      await leave('', disk.dockerCases('confirmed'), held)
      assert.deepEqual(disk.filesWith('SECRET'), [`${settingsFile}.2`, `${settingsFile}.3`])
    })

    it("empties a volume that a user's container has mounted", async () => {
      const isInUse = '"volume rm rollcall_client-credentials" | "volume rm rollcall_registry-data") exit 1 ;;'
      const { code, output } = await leave('', isInUse + disk.dockerCases('confirmed'), held)
      assert.equal(code, 0, output)
      assert.deepEqual(disk.filesWith('SECRET'), [])
    })

    for (const [title, step] of [
      ['the removal of the containers', '"rm -fv c1"*'],
      ['the deletion of the plans', 'run*.recovery/plans*'],
      ['the deletion of a volume', '"volume rm rollcall_traefik-acme"'],
    ])
      it(`ends without them if it is repeated after an interruption at ${title}`, async () => {
        const killed = await leave(
          '',
          `${step}) kill -9 "$(<${folder}/pid)"; exit 1 ;; ${disk.dockerCases('confirmed')}`,
          held,
        )
        assert.equal(killed.code, null, killed.output)
        assert.notDeepEqual(disk.filesWith('SECRET'), [])
        const { code, output } = await leave('', disk.dockerCases('confirmed'), held)
        assert.equal(code, 0, output)
        assert.deepEqual(disk.filesWith('SECRET'), [])
      })

    it('says beforehand how to read a management token that nobody may have saved', async () => {
      const { output } = await leave('--dry-run', `exec*/data/management-token) echo SECRET ;;`)
      assertMentions(output, 'docker exec -u 10001 c1 cat /data/management-token')
      assert.doesNotMatch(output, /SECRET/)
    })

    it('deletes nothing in a dry run', async () => {
      const secrets = disk.filesWith('SECRET')
      const { output } = await leave('--dry-run', disk.dockerCases('confirmed'), held)
      assertMentions(output, 'Delete the backup password', "Delete the cluster's secrets")
      assert.deepEqual(disk.filesWith('SECRET'), secrets)
    })

    it("deletes the settings of a plugin that uses this host's agent, but not those for another cluster", async () => {
      const connect = (user: string, url: string) =>
        disk.write(
          `${user}/.docker/rollcall/settings.json`,
          JSON.stringify({ hosts: [{ name: 'host1', url }], token: 'SECRET' }),
        )
      connect('local', 'unix:///var/run/docker.sock')
      connect('remote', 'ssh://root@other')
      program('getent', `printf 'user:x:1:1::${disk.root}/%s:/bin/sh\\n' local remote absent`)
      await leave('', disk.dockerCases('confirmed'), held)
      assert.deepEqual(disk.filesWith('SECRET'), ['remote/.docker/rollcall/settings.json'])
    })
  })

  describe('with the secrets of an entry host', () => {
    const leaveAs = (departure: 'confirmed' | 'unconfirmed') => {
      const disk = new LeavingDisk(`${folder}/disk`)
      disk.write('rollcall_registry-data/node.json', '{}')
      return leave('', disk.dockerCases(departure))
    }
    const hookSettings = 'compose/entry-hook.env'
    const dnsCredentials = 'compose/dns-challenge.env'
    const exists = (path: string) => existsSync(join(folder, path))
    const saveAsJoinDoes = () => {
      const entry = "{ hook: '#!/bin/sh', hookSettings: 'TOKEN=secret', dnsCredentials: 'KEY=secret' }"
      execSync(installerCall('join/entry-point', `saveEntryFiles({ root: '.' }, ${entry})`), { cwd: folder })
    }
    beforeEach(() =>
      addSettings('ENTRY_HOOK=yes\nENTRY_HOOK_SETTINGS=yes\nACME_DNS_PROVIDER=hetzner\nACME_DNS_CREDENTIALS=yes\n'),
    )

    it('deletes the copies that join.sh has made, and the settings that need the copies', async () => {
      saveAsJoinDoes()
      const { code, output } = await leaveAs('confirmed')
      assert.equal(code, 0, output)
      assert.deepEqual([hookSettings, dnsCredentials].filter(exists), [])
      const { ENTRY_HOOK, ENTRY_HOOK_SETTINGS, ACME_DNS_PROVIDER, ACME_DNS_CREDENTIALS } = settings()
      assert.equal(`${ENTRY_HOOK}${ENTRY_HOOK_SETTINGS}${ACME_DNS_PROVIDER}${ACME_DNS_CREDENTIALS}`, '')
      matchSnapshot(output.split('\n').filter((line) => line.includes('secret')))
    })

    it('keeps the copies on the last host', async () => {
      saveAsJoinDoes()
      await leaveAs('unconfirmed')
      assert.deepEqual([hookSettings, dnsCredentials].filter(exists), [hookSettings, dnsCredentials])
    })

    it('keeps a file that the user has written there, and a copy that the user has changed', async () => {
      writeFileSync(join(folder, hookSettings), 'TOKEN=secret', { mode: 0o600 })
      saveAsJoinDoes()
      writeFileSync(join(folder, dnsCredentials), 'KEY=renewed')
      const { output } = await leaveAs('confirmed')
      assert.deepEqual([hookSettings, dnsCredentials].filter(exists), [hookSettings, dnsCredentials])
      assert.equal(settings().ENTRY_HOOK_SETTINGS, 'yes')
      assertMentions(output, `rm /rollcall/${hookSettings}`, `rm /rollcall/${dnsCredentials}`)
    })
  })

  describe('in the tunnel', () => {
    const network = `"ps -aq"*service=network*) echo n1 ;; "ps -aq"*) [[ -e $removed ]] || echo c1 c2 n1 ;;
      *"{{.Config.Image}}"*) printf '%s\\n' 'c1 registry rollcall/registry' 'c2 registrator rollcall/registrator' 'n1 network rollcall/network' ;;
      *Config.Cmd*) echo consul://agent ;; stop*n1*) [[ -e $removed.left ]] || echo TOO EARLY >&2; echo "TOLD: $*" >&2 ;;`
    const peers = (endpointOfHost2: string): Responses => ({
      'GET /v1/rollcall/network/peers': {
        Hosts: [
          { Name: 'host1', Endpoint: '198.51.100.1:51820' },
          { Name: 'host2', Endpoint: endpointOfHost2 },
        ],
      },
    })
    beforeEach(() => writeFileSync(join(folder, 'compose/.env'), 'NETWORK_TUNNEL=yes\n', { flag: 'a' }))

    it('stops the network container only after the agent has left', async () => {
      const { code, output } = await leave('', network, peers('198.51.100.2:51820'))
      assert.equal(code, 0, output)
      assertMentions(output, 'TOLD: stop n1', '--hand-out')
      assert.doesNotMatch(output, /TOO EARLY/)
    })

    it('needs --yes for the last relay', async () => {
      const { code, output } = await leave('', network, peers(''))
      assert.equal(code, 1, output)
      matchSnapshot(linesWith(output, 'relay'))
      assert.doesNotMatch(output, /TOLD/)
    })

    it('changes nothing while containers run in the private network', async () => {
      const { code, output } = await leave('--yes', `"ps --filter network=rollcall"*) echo shop ;; ${network}`)
      assert.equal(code, 1, output)
      matchSnapshot(output)
    })
  })

  it('says what it means for the cluster, takes the host out, and says what stays', async () => {
    const { code, output } = await leave()
    assert.equal(code, 0, output)
    matchSnapshot(output)
    assertMentions(output, '1 service has no instance left: redis.', '1 service goes on elsewhere: web (host2).')
    assert.match(output, /TOLD: stop c2\n(.*\n)*TOLD: update --restart=no c1\n(.*\n)*TOLD: rm -fv c1 c2\n/)
    assert.match(output, /--purge .* rollcall_registry-data\n(.*\n)*.*docker image rm rollcall\/registry:latest/)
    assertMentions(output, 'scripts/join.sh 10.0.77.16')
    assert.match(readFileSync(join(folder, 'compose/.env'), 'utf8'), /^JOIN_IP=10\.0\.77\.16$/m)
    const again = await leave()
    assert.equal(again.code, 0, again.output)
    matchSnapshot(again.output)
    assert.doesNotMatch(again.output, /TOLD/)
  })

  it('names the services of a host whose agent cannot say what they lose', async () => {
    const { code, output } = await leave('', '', { 'GET /v1/rollcall/what-if': undefined })
    assert.equal(code, 0, output)
    matchSnapshot(linesWith(output, 'redis, web'))
  })

  it('shows the warnings about an incomplete removal, by their code', async () => {
    const warnings = ['any sentence [leave-incomplete]']
    const log = [...warnings, 'another warning'].map((each) => `'    2026/12/21 16:53:26 [WARN] consul: ${each}'`)
    const { code, output } = await leave('', `logs*) printf '%s\\n' ${log.join(' ')} ;;`)
    assert.equal(code, 0, output)
    assert.deepEqual(
      output.split('\n').filter((line) => /any sentence|another warning/.test(line)),
      warnings.map((each) => `leave: ${each}`),
    )
  })

  it('goes on after a run that ended when the host had left', async () => {
    writeFileSync(join(folder, 'node.json'), '{"checksum":"0","document":{"format":1,"left":true}}')
    const { code, output } = await leave(
      '',
      `cp*node.json*) tar -c -C ${folder} node.json ;; *State.Status*) echo exited ;;`,
    )
    assert.equal(code, 0, output)
    assert.match(output, /TOLD: stop c2\nTOLD: rm -fv c1 c2\n/)
  })

  it('ends the private network of a host whose registry cannot be told, unless containers are in it', async () => {
    writeFileSync(join(folder, 'node.json'), '{"checksum":"0","document":{"format":1,"left":true}}')
    const answers = `cp*node.json*) tar -c -C ${folder} node.json ;; *State.Status*) echo exited ;; *Config.Cmd*) echo -mtu=1420 ;;
      "ps -aq"*service=network*) echo n1 ;; "run "*" remove "*) echo 'registrator: REASON'; exit 1 ;;`
    const held = await leave('', `${answers} "network ls"*rollcall.network*) echo rollcall ;;`)
    assert.equal(held.code, 1, held.output)
    matchSnapshot(linesWith(held.output, 'REASON'))
    assert.doesNotMatch(held.output, /TOLD: (stop c2|rm)/)
    const { code, output } = await leave('', answers)
    assert.equal(code, 0, output)
    matchSnapshot(linesWith(output, 'REASON'))
    assert.match(output, /TOLD: rm -v n1\n/)
  })

  it('removes the recovery process and the placeholders before the private network', async () => {
    const { code, output } = await leave(
      '',
      '"ps -aq"*service=network*) echo n1 ;; "ps -aq"*rollcall-recovery*) echo r1 ;; "ps -aq"*rollcall-standby*) echo s1 ;;',
    )
    assert.equal(code, 0, output)
    assertMentions(
      output,
      'TOLD: stop rollcall-recovery',
      'TOLD: rm -fv s1',
      'no longer takes part in backups or failover',
    )
  })

  it('removes the copies that the recovery process has kept', async () => {
    const containers = '"ps -aq"*service=network*) echo n1 ;; "ps -aq"*rollcall-recovery*) echo r1 ;;'
    await leave('', `${containers} run*recovery.mjs*) echo "$*" >${folder}/cleaned ;;`)
    assertMentions(readFileSync(join(folder, 'cleaned'), 'utf8'), 'recovery.mjs clean /var/run/docker.sock')
  })

  describe('after the containers of the private network were removed', () => {
    const noContainers = '"ps -aq"*) ;;'
    /** The program deletes the tunnel, and then finds no agent. */
    const removal = () =>
      `"run "*" remove "*) echo "$*" >${folder}/told; rm -f ${folder}/tunnel; echo 'registrator: REASON'; exit 1 ;;`
    const told = () => readFileSync(join(folder, 'told'), 'utf8')
    beforeEach(() => {
      // The kernel's WireGuard interface outlives its container.
      writeFileSync(join(folder, 'tunnel'), '')
      program('ip', `[[ $* == 'link show dev rollcall' && -e ${folder}/tunnel ]]`)
    })

    for (const [title, words, answers] of [
      ['without --purge', '', ''],
      ['before the images', '--purge --yes', '"image rm"*) touch $0.purged ;;'],
      ['of a host without volumes and settings', '--purge', '"volume ls"*) ;;'],
    ] as const) {
      it(`removes the tunnel ${title}`, async () => {
        if (answers.includes('volume ls')) rmSync(join(folder, 'compose/.env'))
        const image = '"image inspect rollcall/network") [[ ! -e $0.purged ]] ;;'
        const { code, output } = await leave(words, `${noContainers} ${removal()} ${image} ${answers}`)
        assert.equal(code, 0, output)
        assert.match(told(), / --network host .*:\/var\/run\/docker\.sock .*rollcall\/network remove .*consul:/)
        assert.doesNotMatch(output, /REASON/)
      })
    }

    it('removes the rules that only compose/.env points to, and the volume with the key', async () => {
      rmSync(join(folder, 'tunnel'))
      writeFileSync(join(folder, 'compose/.env'), 'COMPOSE_FILE=compose.yml:network.yml\n', { flag: 'a' })
      const volume = `"volume ls -q"*network-data) echo rollcall_network-data ;; "volume rm"*) echo "$*" >>${folder}/told ;;`
      const { code, output } = await leave('', `${noContainers} ${removal()} ${volume}`)
      assert.equal(code, 0, output)
      assert.match(told(), / rollcall_network-data:\/data .* remove .*\nvolume rm rollcall_network-data\n$/)
    })

    it('deletes nothing else if the tunnel stays', async () => {
      const { code, output } = await leave('--purge --yes', `${noContainers} "run "*) echo REASON; exit 1 ;;`)
      assert.equal(code, 1, output)
      assertMentions(output, 'REASON')
      assert.doesNotMatch(output, /TOLD/)
    })

    it('names what is left if the image is gone, with the commands that remove it', async () => {
      program('iptables-save', "echo ':ROLLCALL - [0:0]'")
      program('nft', '')
      const answers = '"image inspect rollcall/network") exit 1 ;; "network ls"*rollcall.network*) echo rollcall ;;'
      const { code, output } = await leave('', `${noContainers} ${answers}`)
      assert.equal(code, 0, output)
      assertMentions(output, 'docker network rm rollcall', 'ip link delete dev rollcall', 'iptables-restore', 'nft')
      matchSnapshot(/^.*rollcall\/network.*\n( {2}.*\n)+/m.exec(output)?.[0])
    })

    it('says that the unreachable routes are kept, and how to delete them', async () => {
      program('ip', `[[ $* != *4210 ]] || echo unreachable 10.210.0.0/15; [[ -e ${folder}/tunnel ]]`)
      const { code, output } = await leave('', `${noContainers} ${removal()}`)
      assert.equal(code, 0, output)
      assertMentions(output, 'ip route flush type unreachable metric 4210')
      matchSnapshot(linesWith(output, '10.210.0.0/15'))
    })
  })

  const risks: [title: string, responses: Responses][] = [
    ['the last server', voters(true)],
    ['a server without which no majority answers', voters(true, true, false)],
    ['a server of a cluster without a leader', { 'GET /v1/operator/autopilot/health': noLeader }],
  ]
  for (const [title, responses] of risks) {
    it(`takes out ${title} only when told to`, async () => {
      const refused = await leave('', '', responses)
      assert.equal(refused.code, 1, refused.output)
      matchSnapshot(linesWith(refused.output, '--yes'))
      assert.doesNotMatch(refused.output, /TOLD/)
      assert.equal((await leave('--yes', '', responses)).code, 0)
    })
  }

  for (const [title, host, others] of [
    ['this host', '', {}],
    ['a dead host', 'host2', { 'GET /v1/agent/members': members(4) }],
  ] as const) {
    it(`needs --yes to remove ${title} while it has deployed containers`, async () => {
      const deployments = { Hosts: ['host1'], Consequences: [{ Topic: 'deployments', Text: 'ADVICE' }] }
      const responses = { ...others, 'GET /v1/rollcall/what-if': deployments }
      const changes = /^(PUT|DELETE) /
      const refused = await leave(host, '', responses)
      assert.equal(refused.code, 1, refused.output)
      assertMentions(refused.output, 'ADVICE', '--yes')
      assert.doesNotMatch(refused.output, /TOLD/)
      assert.ok(!refused.requests.some((each) => changes.test(each)))
      assert.ok((await leave(`--yes ${host}`, '', responses)).requests.some((each) => changes.test(each)))
    })
  }

  it('removes data, images and settings with --purge alone', async () => {
    const { code, output } = await leave('--purge')
    assert.equal(code, 0, output)
    assert.match(output, /TOLD: volume rm rollcall_registry-data\n(.*\n)*TOLD: image rm rollcall\/registry:latest/)
    assert.equal(existsSync(join(folder, 'compose/.env')), false)
  })

  it('says that the files of deployed projects stay, if the host has any', async () => {
    assert.doesNotMatch((await leave('--purge')).output, /rollcall-projects/)
    deployedProjects('shop')
    matchSnapshot(linesWith((await leave('--purge --yes')).output, '/var/lib/rollcall-projects'))
  })

  it('lists what it will remove before it does, and removes its own commands alone', async () => {
    cpSync(join(root, 'scripts/host/in-container.sh'), join(folder, 'bin/registrator'))
    writeFileSync(join(folder, 'bin/registry'), 'of somebody else')
    const names = `*"{{.Name}} c1 c2") printf '/rollcall-%s-1\\n' registry registrator ;;`
    const refused = await leave('--purge', names, voters(true))
    assert.equal(refused.code, 1, refused.output)
    const removed = ['/bin/registrator', 'rollcall_registry-data', 'rollcall/registry:latest', 'compose/.env']
    assertMentions(refused.output, 'rollcall-registry-1 rollcall-registrator-1', ...removed)
    matchSnapshot(refused.output)
    const commands = () => ['registry', 'registrator'].filter((name) => existsSync(join(folder, 'bin', name)))
    assert.deepEqual(commands(), ['registry', 'registrator'])
    assert.equal((await leave()).code, 0)
    assert.deepEqual(commands(), ['registry'])
  })

  it('says beforehand that Traefik goes, and removes it where the other containers are gone', async () => {
    const answers = `"ps -a "*name=*traefik*) echo rollcall-traefik ;; "rm "*traefik) touch ${folder}/told ;; "ps -aq"*) ;;`
    matchSnapshot(linesWith((await leave('--purge', answers)).output, 'rollcall-traefik'))
    assert.equal(existsSync(join(folder, 'told')), false)
    assert.equal((await leave('--purge --yes', answers)).code, 0)
    assert.equal(existsSync(join(folder, 'told')), true)
  })

  it('removes the untagged images of its builds, and no others', async () => {
    const images = [
      'i1 {"WorkingDir":"/rollcall"}',
      'i2 {"WorkingDir":"/app"}',
      'i3 {"Labels":{"org.opencontainers.image.title":"rollcall/registry"}}',
    ]
    const answers = `*dangling=true) echo i1 i2 i3 ;; "image inspect"*) echo '${images.join('\n')}' ;;
      "image rm i"*) echo "$*" >${folder}/told ;;`
    assert.equal((await leave('--purge', answers)).code, 0)
    assert.equal(readFileSync(join(folder, 'told'), 'utf8'), 'image rm i1 i3\n')
  })

  it('keeps the images of revisions, and names them', async () => {
    const { output } = await leave(
      '--purge',
      `"image ls"*) printf '%s\\n' shop/web:latest shop/web:rollcall-revision-1a2b ;;`,
    )
    assert.match(output.replace(/\s+/g, ' '), /docker image rm shop\/web:rollcall-revision-1a2b/)
    assert.doesNotMatch(output, /shop\/web:latest/)
  })

  it('names the container that keeps an image from --purge, and does not advise --purge', async () => {
    const answers = `"image rm"*) echo 'Error: conflict: unable to remove' >&2; exit 1 ;; *ancestor=rollcall/registry*) echo mine ;;`
    const { code, output } = await leave('--purge', answers)
    assert.equal(code, 0, output)
    const advice = linesWith(output, 'docker image rm rollcall')
    assertMentions(advice, 'mine')
    matchSnapshot(advice)
    assert.doesNotMatch(output, /Error: conflict|leave\.sh --purge/)
  })

  it('says beforehand that containers of the private network cannot start without it', async () => {
    const answers = `"ps -aq"*service=network*) echo n1 ;; *network=rollcall*) printf '%s\\n' cache.0 rollcall-network-keeper ;;`
    const { output } = await leave('', answers, voters(true))
    assertMentions(output, 'docker network disconnect rollcall NAME')
    assert.doesNotMatch(output, /rollcall-network-keeper/)
    matchSnapshot(linesWith(output, 'cache.0'))
  })

  it('leaves containers alone whose image is another one', async () => {
    const { output } = await leave(
      '',
      `*"{{.Config.Image}}"*) printf '%s\\n' 'c1 registry rollcall/registry' 'c2 registry registry:2' ;;`,
    )
    assert.match(output, /TOLD: rm -fv c1\n/)
    assert.doesNotMatch(output, /TOLD.*c2/)
  })

  it('says of a host that never was a member that it is none', async () => {
    rmSync(join(folder, 'compose/.env'))
    const { code, output } = await leave('', '"volume ls"* | "ps -aq"* | "image ls"*) ;;')
    assert.equal(code, 0, output)
    matchSnapshot(output)
  })

  describe('with a dead host', () => {
    const deletion = 'DELETE /v1/operator/raft/peer'
    const removeHost2 = (responses: Responses) =>
      leave('host2', '', { 'GET /v1/agent/members': members(4), [deletion]: '', ...responses })
    /** The cluster has forgotten host2, except for what the other responses say. */
    const forgotten = (tokens: string[]): Responses => ({
      'GET /v1/agent/members': members(4).slice(0, 1),
      'GET /v1/operator/raft/configuration': { Servers: [] },
      'GET /v1/acl/tokens': tokens.map((Description) => ({ Description })),
    })

    it('asks once to remove the vote, and shows the reason of a refusal', async () => {
      const { code, output, requests } = await removeHost2({ [deletion]: new Error('REASON') })
      assert.equal(code, 1, output)
      matchSnapshot(linesWith(output, 'REASON'))
      assert.deepEqual(
        requests.filter((each) => each.startsWith('DELETE')),
        [`${deletion}?id=id2`],
      )
    })

    it('says what the cluster still has of the host', async () => {
      const { code, output, requests } = await removeHost2({})
      assert.equal(code, 1, output)
      assert.ok(requests.includes('PUT /v1/agent/force-leave/host2?prune'))
      matchSnapshot(linesWith(output, 'id2'))
    })

    it("replaces the host's address in this host's JOIN_IP", async () => {
      addSettings('JOIN_IP=10.0.77.16\n')
      const host3 = { Name: 'host3', Addr: '10.0.77.17', Status: 1, Tags: { port: '8300' } }
      const remaining = [...members(4).slice(0, 1), host3]
      let memberList = [...members(4), host3]
      const { code, output } = await leave('host2', '', {
        'GET /v1/agent/members': () => memberList,
        'GET /v1/operator/raft/configuration': { Servers: [] },
        'PUT /v1/agent/force-leave/host2': () => {
          memberList = remaining
        },
      })
      assert.equal(code, 0, output)
      assert.equal(settings().JOIN_IP, '10.0.77.17')
      matchSnapshot(linesWith(output, '10.0.77.17'))
    })

    it('counts the tokens that remain', async () => {
      const { code, output } = await removeHost2(
        forgotten(['agent of host2', 'registrator of host2', 'agent of host1']),
      )
      assert.equal(code, 1, output)
      matchSnapshot(linesWith(output, 'tokens: 2'))
    })
  })

  const refusals: [title: string, words: string, responses?: Responses][] = [
    ['an option that it does not have', '--force'],
    ['two hosts', 'host2 host3'],
    ['a name that is none', 'host2;'],
    ['a host that is alive', 'host2'],
    ['a host that nobody knows', 'hots2'],
    ['another host without a leader', 'host2', { 'GET /v1/operator/raft/configuration': noLeader }],
    ['another host without the token for it', 'host2', { 'GET /v1/rollcall/acl/why': { Allowed: false } }],
    ['a leave that its token does not allow', '', { 'GET /v1/rollcall/acl/why': { Allowed: false } }],
  ]
  for (const [title, words, responses] of refusals) {
    it(`refuses ${title}`, async () => {
      const { code, output } = await leave(words, '', responses)
      assert.equal(code, 1, output)
      matchSnapshot(output.trim().split('\n').at(-1))
      assert.doesNotMatch(output, /TOLD/)
    })
  }
})

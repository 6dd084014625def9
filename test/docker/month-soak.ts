/**
 * A month in under an hour: `scripts/soak.sh month`. The hosts share this machine's clock, so a minute stands for an hour of the jobs,
 * and no backup is old enough to expire.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import type { JobState } from 'registry/scheduled-jobs'
import { assertMentions } from '../mentions.ts'
import { DeployCluster } from './deploy/cluster.ts'
import { Project } from './deploy/project.ts'
import { cutPower, untilOwnership } from './failover/worker.ts'
import { type HostName, names, until } from './hosts.ts'

const deployments = Number(process.env.DEPLOYMENTS ?? 60)
/** Of the layer that differs in each image, in MB. */
const layerSize = 4
const cluster = new DeployCluster('month')
const { hosts } = cluster
const [shop, plain] = [new Project(cluster, 'shop'), new Project(cluster, 'plain')]
const plugin = (words: string): Promise<string> => cluster.type(`docker rollcall ${words}`)
const hostOf = (service: string): HostName => shop.containers().find(({ name }) => name === `shop-${service}-1`)!.host
const imagesOn = (host: HostName, pattern: RegExp): string[] =>
  hosts
    .type(host, "docker image ls --format '{{.Repository}}:{{.Tag}} {{.ID}}'")
    .split('\n')
    .filter((line) => pattern.test(line))
    .sort()
const ownImages = (): string[][] => names.map((host) => imagesOn(host, /^(plain:|shop:mine|rollcall\/redis:latest)/))
const jobText = (service: string): string =>
  cluster.network.registry('host1', `kv get rollcall/deploy/jobs/shop/${service}`).stdout
const dockerRoot = "$(docker info --format '{{.DockerRootDir}}')"
/** Files can vanish while du runs. */
const megabytesOf = (host: HostName, paths: string): number =>
  Number(/(\d+)\ttotal/.exec(hosts.try(host, `du -scx -B1000000 ${paths}`).stdout)?.[1])
const raftLogOf = (host: HostName): number => megabytesOf(host, `${dockerRoot}/volumes/*registry-data/_data/raft`)

function define(): void {
  const common = { user: '0', stop_signal: 'SIGKILL', healthcheck: { disable: true }, restart: 'always' }
  const [app, redis] = [
    { ...common, image: 'shop:v$TAG', pull_policy: 'never' },
    { ...common, image: 'rollcall/redis' },
  ]
  const [movable, fixed] = [
    { 'rollcall.host': 'host2,host3' },
    { 'rollcall.host': 'host1', 'rollcall.failover': 'false' },
  ]
  const labels = { ...movable, 'rollcall.schedule': '* * * * *' }
  const chatter = 'while :; do head -c 1500000 /dev/zero | base64 -w 4000; sleep 10; done'
  // Copying an image takes time in proportion to all its layers, so the base has only two programs.
  shop.write('Dockerfile', 'FROM scratch\nADD base.tar /\nCOPY content /content\n')
  const programs = '/usr/bin/head /usr/bin/sleep'
  hosts.type('host1', `tar -chf ${shop.directory}/base.tar $(ldd ${programs} | grep -o '/[^ :]*' | sort -u)`)
  shop.write('compose.yml', {
    'x-rollcall': { failover: true, 'takeover-after': '20s', 'prune-images': true, 'max-build-cache': '30MB' },
    services: {
      db: { ...redis, labels: movable, volumes: ['rows:/rows'], command: 'redis-server --dir /rows' },
      web: { ...app, build: '.', labels: fixed, command: 'sleep 1d' },
      chatty: { ...redis, labels: fixed, command: ['sh', '-c', chatter] },
      report: { ...app, labels, command: 'head -n 1 /content' },
      dump: { ...redis, labels, volumes: ['rows:/rows'], command: 'cat /rows/row' },
    },
    volumes: { rows: {} },
  })
}

/** One of its images is unused, and another image has a name in the repository of the deployed project. */
async function startPlainProject(): Promise<void> {
  plain.write('compose.yml', {
    services: { app: { image: 'plain:2', command: 'sleep 1d', restart: 'always', healthcheck: { disable: true } } },
  })
  for (const host of names) {
    hosts.type(host, 'docker create --name base rollcall/redis')
    for (const name of ['plain:1', 'plain:2', 'shop:mine'])
      hosts.type(host, `docker commit -c 'ENV NAME=${name}' base ${name}`)
    hosts.type(host, 'docker rm -v base')
    await cluster.type(`cd ${plain.directory} && docker -H unix://${hosts.disk(host)}/run/docker.sock compose up -d`)
  }
}

async function deploy(version: number): Promise<void> {
  shop.write('content', `${version}\n${randomBytes(layerSize * 750_000).toString('base64')}`)
  const { code, output } = await cluster.start(shop.command('up -d --build', `TAG=${version}`)).result
  assert.equal(code, 0, output)
  assert.doesNotMatch(output, /Warning: cannot/)
}

async function takeOverAndReboot(): Promise<void> {
  const owner = hostOf('db')
  await plugin('backup now shop')
  await untilOwnership(cluster, 'shop/_data', { isArmed: true })
  await cutPower(cluster, owner)
  await untilOwnership(cluster, 'shop/_data', { standby: owner, isStarting: false })
  cluster.boot(owner)
  await cluster.untilRecovered()
  await untilOwnership(cluster, 'shop/_data', { isArmed: true })
}

/** Sums over the hosts. Sizes are in MB, and the memory is the anonymous memory of Rollcall's Node processes. */
function measure() {
  const sum = (read: (host: HostName) => number): number =>
    Math.round(names.reduce((total, host) => total + read(host), 0))
  const pids =
    "$(for each in $(docker ps -q --filter name=^rollcall-); do docker top $each -o pid,args; done | awk '/\\.mjs/ { print $1 }')"
  const memory = `for pid in ${pids}; do cat /proc/$pid/status; done | awk '/^RssAnon/ { sum += $2 } END { print sum / 1000 }'`
  return {
    disk: sum((host) => megabytesOf(host, `--exclude='*-json.log*' ${dockerRoot} /var/lib/rollcall-projects`)),
    logs: sum((host) => megabytesOf(host, `${dockerRoot}/containers`)),
    backups: sum((host) => megabytesOf(host, '/var/lib/rollcall-backups')),
    images: sum((host) => Number(hosts.type(host, 'docker image ls -aq | sort -u | wc -l'))),
    memory: sum((host) => Number(hosts.type(host, memory))),
    raftLog: sum(raftLogOf),
    keys: cluster.network
      .registry('host1', 'kv get -keys -separator= rollcall/')
      .stdout.split('\n')
      .filter((key) => !key.includes('/history/')).length,
  }
}

describe('a month without attention', () => {
  const samples: ReturnType<typeof measure>[] = []
  let imagesBefore: string[][]
  after(() => cluster.stop())
  before(async () => {
    await cluster.startConnected()
    await startPlainProject()
    imagesBefore = ownImages()
    define()
    for (let version = 1; version <= deployments; version++) {
      const start = performance.now()
      await deploy(version)
      console.log(`deployment ${version} took ${Math.round((performance.now() - start) / 1000)} s`)
      if (version === 1) hosts.type(hostOf('db'), "docker exec shop-db-1 sh -c 'echo stored >/rows/row'")
      if (version % (deployments / 6) !== 0) continue
      samples.push(measure())
      console.log(`after ${version} deployments: ${JSON.stringify(samples.at(-1))}`)
      // Both reboots come early, so that they hide no growth of the memory.
      if (samples.length <= 2) await takeOverAndReboot()
    }
  })

  it('levels off in disk use, images, keys and memory', () => {
    const [middle, last] = [samples[2]!, samples[5]!]
    // Without cleanup, each deployment adds a layer to each of the three hosts.
    assert.ok(last.disk - middle.disk < (deployments / 2) * layerSize * 0.5)
    assert.ok(last.images <= middle.images && last.keys <= middle.keys)
    assert.ok(middle.memory > 100 && last.memory < middle.memory * 1.15)
  })

  it('rotates the log of the chatty container', () => {
    const files = "$(docker inspect --format '{{.LogPath}}' shop-chatty-1)*"
    assert.equal(hosts.type('host1', `ls ${files} | wc -l`), '3')
    assert.ok(megabytesOf('host1', files) <= 31)
  })

  it('still runs the jobs, with the data and the last image', async () => {
    const since = Date.now()
    for (const [service, output] of [
      ['report', `${deployments}`],
      ['dump', 'stored'],
    ] as const) {
      const runs = (): JobState['runs'] => JSON.parse(jobText(service)).runs
      const { id } = await until(`${service} runs`, () =>
        runs().find(({ startedAt, endedAt }) => startedAt > since && endedAt > 0),
      )
      assert.equal((await plugin(`jobs logs shop ${service} ${id}`)).split('\n')[1], output)
      console.log(`${service}: ${runs().map(({ result }) => result)}`)
    }
  })

  it('prunes the data that both takeovers have set aside', async () => {
    const oldVolumes = (): string[] =>
      names.flatMap((host) => hosts.type(host, 'docker volume ls -q --filter name=rollcall-moved').match(/.+/g) ?? [])
    assert.equal(oldVolumes().filter((name) => name.startsWith('shop_rows')).length, 2)
    assertMentions(await cluster.refused('docker rollcall prune'), '--yes', ...oldVolumes())
    console.log(await plugin('prune --yes --allow-data-loss'))
    assert.deepEqual([oldVolumes(), hosts.type(hostOf('db'), 'docker exec shop-db-1 cat /rows/row')], [[], 'stored'])
  })

  it('rolls back to every kept revision', async () => {
    // Each rollback displaces the oldest revision.
    for (let version = deployments - 4; version <= deployments; version++) {
      await plugin(`rollback --yes shop ${version}`)
      assert.equal(hosts.type('host1', 'docker exec shop-web-1 head -n 1 /content'), `${version}`)
    }
  })

  it('leaves the images of plain Compose alone', () => {
    assert.equal(imagesBefore.flat().length, 12)
    assert.deepEqual([ownImages(), plain.layout()], [imagesBefore, { app: names.join(' ') }])
  })
})

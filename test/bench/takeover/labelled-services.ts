/**
 * Cuts the power of a service's host, and measures the time until its successor runs: with Docker Swarm, and then with both failover labels.
 * Then measures the time until PostgreSQL accepts writes on its standby. All settings are defaults. The goals: Rollcall's median for a
 * follower is at most half of Swarm's, an exclusive service needs at most 20 s, and PostgreSQL needs at most four minutes.
 */
import assert from 'node:assert/strict'
import type { DeployCluster } from '../../docker/deploy/cluster.ts'
import { ballastRows, Database } from '../../docker/deploy/database.ts'
import { Project } from '../../docker/deploy/project.ts'
import { untilOwnership } from '../../docker/failover/worker.ts'
import { addresses, type HostName, names, until } from '../../docker/hosts.ts'
import { onHosts } from './hosts.ts'

const image = 'rollcall/redis'
const exclusiveMax = 20
const databaseMax = 240

/** Sets the exit status to 1 if a figure misses its goal. */
export async function measureLabelledServices(rounds: number, megabytes: number): Promise<void> {
  const swarm = report('Swarm, on the follower', await onHosts((cluster) => measureSwarm(cluster, rounds)))
  await onHosts(async (cluster) => {
    await cluster.startConnected()
    const [plain, exclusive] = await measureRollcall(cluster, 'follower', rounds)
    console.log(`"true" takes ${(plain / swarm).toFixed(2)} times as long as Swarm.`)
    const [, exclusiveOnLeader] = await measureRollcall(cluster, 'leader', rounds)
    const database = await measureDatabase(cluster, ballastRows(megabytes))
    process.exitCode = Number(
      plain > swarm / 2 || Math.max(exclusive, exclusiveOnLeader) > exclusiveMax || database > databaseMax,
    )
  })
}

/** The host on which a container of this name runs, and its start in milliseconds. */
function untilRunning(
  { hosts }: DeployCluster,
  name: string,
  candidates: readonly HostName[],
): Promise<[HostName, number]> {
  const start = `docker ps -q --filter name=^${name} | xargs -r docker inspect -f {{.State.StartedAt}}`
  return until(`${name} runs`, () =>
    candidates.map((host): [HostName, number] => [host, Date.parse(hosts.type(host, start))]).find(([, at]) => at > 0),
  )
}

/** @returns the seconds until each service runs elsewhere */
async function cutPower(cluster: DeployCluster, host: HostName, services: readonly string[]): Promise<number[]> {
  const start = Date.now()
  cluster.hosts.must(['scripts/hosts.sh', 'kill', host])
  const times: number[] = []
  for (const name of services)
    times.push(
      ((
        await untilRunning(
          cluster,
          name,
          names.filter((each) => each !== host),
        )
      )[1] -
        start) /
        1000,
    )
  cluster.boot(host)
  return times
}

async function measureSwarm(cluster: DeployCluster, rounds: number): Promise<number[]> {
  const { hosts } = cluster
  await cluster.startHosts()
  hosts.type('host1', `docker swarm init --advertise-addr ${addresses.host1}`)
  const token = hosts.type('host1', 'docker swarm join-token -q manager')
  for (const host of ['host2', 'host3'] as const)
    hosts.type(host, `docker swarm join --token ${token} ${addresses.host1}`)
  const options = `--constraint node.hostname!=host1 --entrypoint sleep --no-healthcheck --no-resolve-image`
  hosts.type('host1', `docker service create -d --name worker ${options} ${image} 1d`)
  const times: number[] = []
  while (times.length < rounds) {
    await until(
      'Swarm has three managers',
      () => hosts.type('host1', 'docker node ls').match(/Ready +Active +(Leader|Reachable)/g)?.length === 3,
    )
    const [host] = await untilRunning(cluster, 'worker', names)
    times.push(...(await cutPower(cluster, host, ['worker'])))
  }
  return times
}

function makeLeader({ hosts, network }: DeployCluster, host: HostName): Promise<boolean> {
  const id = new RegExp(`^${host} +(\\S+)`, 'm').exec(network.registry('host1', 'operator raft list-peers').stdout)?.[1]
  return until(`${host} is the leader`, () => {
    if (hosts.leader(host) !== host) network.registry(host, `operator raft transfer-leader -id=${id}`)
    return hosts.leader(host) === host
  })
}

/** @param role of the host that loses power @returns the medians of `"true"` and `exclusive` */
async function measureRollcall(
  cluster: DeployCluster,
  role: 'follower' | 'leader',
  rounds: number,
): Promise<[number, number]> {
  const project = new Project(cluster, 'jobs')
  const service = (mode: string): object => ({
    ...{ image, entrypoint: 'sleep 1d', init: true, restart: 'always', healthcheck: { disable: true } },
    labels: { 'rollcall.host': 'host2,host3', 'rollcall.failover': mode },
  })
  await cluster.untilRecovered()
  project.write('compose.yml', { services: { plain: service('true'), exclusive: service('exclusive') } })
  await project.compose('up -d')
  const times: number[][] = []
  while (times.length < rounds) {
    await cluster.untilRecovered()
    for (const name of ['plain', 'exclusive']) await untilOwnership(cluster, `jobs/${name}`, { isArmed: true })
    const { plain, exclusive } = project.layout()
    if (plain !== exclusive) await cluster.type('docker rollcall failover --yes jobs plain')
    else {
      await makeLeader(cluster, role === 'leader' ? (plain as HostName) : 'host1')
      times.push(await cutPower(cluster, plain as HostName, ['jobs-plain', 'jobs-exclusive']))
    }
  }
  const median = (mode: string, column: number): number =>
    report(
      `rollcall.failover: ${mode}, on the ${role}`,
      times.map((each) => each[column] as number),
    )
  return [median('"true"', 0), median('exclusive', 1)]
}

async function measureDatabase(cluster: DeployCluster, rows: number): Promise<number> {
  const { hosts } = cluster
  const shop = new Database(cluster, 'shop')
  const labels = {
    'rollcall.host': 'host2,host3',
    'rollcall.failover': 'exclusive',
    'rollcall.backup': '5m',
    'rollcall.max-data-loss': '15m',
  }
  await cluster.untilRecovered()
  await shop.start()
  shop.addBallast(rows)
  shop.write('compose.override.yml', { services: { db: { labels } } })
  await shop.compose('up -d --wait')
  await untilOwnership(cluster, 'shop/db', { owner: 'host2', isArmed: true })
  const size = Number.parseInt(hosts.type('host2', 'docker exec shop-db-1 du -sBMB /tmp'), 10)
  const start = Date.now()
  hosts.must(['scripts/hosts.sh', 'kill', 'host2'])
  const { at } = await until('the client writes again', () =>
    shop.acknowledgements().find((each) => each.at > start + 10_000),
  )
  assert.equal(shop.query('select count(*) from ballast'), `${rows}`)
  return report(`PostgreSQL with ${size} MB`, [(at - start) / 1000])
}

function report(title: string, times: number[]): number {
  const median = times.toSorted((a, b) => a - b)[times.length >> 1] as number
  console.log(`${title}: ${median.toFixed(1)} s (${times.map((each) => each.toFixed(1)).join(', ')})`)
  return median
}

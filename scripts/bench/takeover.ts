/**
 * Cuts the power of a service's host, and measures the time until its successor runs: with Docker Swarm, and then with both kinds of failover.
 * All settings are defaults. Exits with status 1 if Rollcall's median exceeds half of Swarm's, or if an exclusive service needs more than 20 s.
 *
 *   node scripts/bench/takeover.ts [--rounds 3]      as root
 */
import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import { DeployCluster } from '../../test/docker/deploy/cluster.ts'
import { Project } from '../../test/docker/deploy/project.ts'
import { untilOwnership } from '../../test/docker/failover/worker.ts'
import { addresses, type HostName, names, until } from '../../test/docker/hosts.ts'

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '3' } } })
const rounds = Number(values.rounds)
assert.ok(rounds >= 1, `--rounds: expected a positive number, received "${values.rounds}"`)
const image = 'rollcall/redis'
const exclusiveMax = 20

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

async function measureSwarm(cluster: DeployCluster): Promise<number[]> {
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

async function measureRollcall(cluster: DeployCluster): Promise<number[][]> {
  const project = new Project(cluster, 'jobs')
  const service = (mode: string): object => ({
    ...{ image, entrypoint: 'sleep 1d', init: true, restart: 'always', healthcheck: { disable: true } },
    labels: { 'rollcall.host': 'host2,host3', 'rollcall.failover': mode },
  })
  await cluster.startConnected()
  project.write('compose.yml', { services: { plain: service('true'), exclusive: service('exclusive') } })
  await project.compose('up -d')
  const times: number[][] = []
  while (times.length < rounds) {
    await cluster.untilRecovered()
    for (const name of ['plain', 'exclusive']) await untilOwnership(cluster, `jobs/${name}`, { isArmed: true })
    const { plain, exclusive } = project.layout()
    if (plain !== exclusive) await cluster.type('docker rollcall failover --yes jobs plain')
    else {
      console.log(`${plain} is ${cluster.hosts.leader('host1') === plain ? 'the leader' : 'a follower'}`)
      times.push(await cutPower(cluster, plain as HostName, ['jobs-plain', 'jobs-exclusive']))
    }
  }
  return times
}

function report(title: string, times: number[]): number {
  const median = times.toSorted((a, b) => a - b)[times.length >> 1] as number
  console.log(`${title}: ${median.toFixed(1)} s (${times.map((each) => each.toFixed(1)).join(', ')})`)
  return median
}

function onHosts<T>(measure: (cluster: DeployCluster) => Promise<T>): Promise<T> {
  const cluster = new DeployCluster('bench-failover')
  return measure(cluster).finally(() => cluster.stop())
}

const swarm = report('Swarm', await onHosts(measureSwarm))
const own = await onHosts(measureRollcall)
const plain = report(
  'rollcall.failover: "true"',
  own.map(([each]) => each as number),
)
const exclusive = report(
  'rollcall.failover: exclusive',
  own.map(([, each]) => each as number),
)
console.log(`"true" takes ${(plain / swarm).toFixed(2)} times as long as Swarm.`)
process.exitCode = Number(plain > swarm / 2 || exclusive > exclusiveMax)

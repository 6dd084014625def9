/** Scheduled jobs and their notifications on real hosts. `job-simulation.test.ts` has the faults of the protocol. */
import assert from 'node:assert/strict'
import type { JobRun, JobState } from 'registry/scheduled-jobs'
import { assertMentions } from '../../mentions.ts'
import { DeployCluster } from '../deploy/cluster.ts'
import { Project } from '../deploy/project.ts'
import { cutPower, untilOwnership } from '../failover/worker.ts'
import { addresses, type HostName, names, skipAfterFailure, until } from '../hosts.ts'

const cluster = new DeployCluster('jobs')
const shop = new Project(cluster, 'shop')
const plugin = (words: string): Promise<string> => cluster.type(`docker rollcall ${words}`)

/** `report` and `slow` have no data, and `dump` shares the volume of the database. */
function define(version: number, schedule = '* * * * *'): void {
  const common = { image: 'rollcall/redis', user: 'root', init: true, restart: 'always' }
  const labels = { 'rollcall.host': 'host2,host3' }
  const job = (script: string, expression = schedule): object => ({
    ...common,
    command: ['sh', '-ec', script],
    labels: { ...labels, 'rollcall.schedule': expression, 'rollcall.schedule.timezone': 'Europe/Berlin' },
  })
  const volumes = ['rows:/rows']
  shop.write('note.txt', `note ${version}\n`)
  shop.write('compose.yml', {
    'x-rollcall': { failover: true, 'takeover-after': '20s' },
    services: {
      db: { ...common, labels, volumes, command: 'redis-server --dir /rows --protected-mode no' },
      cache: {
        ...common,
        command: 'redis-server --protected-mode no',
        labels: { 'rollcall.host': 'host1', 'rollcall.failover': 'false' },
      },
      dump: { ...job('cat /rows/row; redis-cli -h db ping'), volumes, depends_on: ['db'] },
      report: {
        ...job(`echo version ${version}; cat /note; redis-cli -h cache ping; cat /key`),
        volumes: ['./note.txt:/note:ro'],
        configs: ['key'],
      },
      slow: job('echo begun; exec sleep 1d', '0 0 29 2 *'),
    },
    configs: { key: { content: `key ${version}` } },
    volumes: { rows: {} },
  })
}

const hostsRunning = (name: string): string =>
  shop
    .containers()
    .flatMap(({ service, state, host }) => (service === name && state === 'running' ? host : []))
    .join(' ')

const stateOf = (service: string): JobState =>
  JSON.parse(cluster.network.registry('host1', `kv get rollcall/deploy/jobs/shop/${service}`).stdout)

/** Waits for a scheduled run that starts after `since`, and that must succeed. */
async function nextRun(service: string, since: number): Promise<JobRun & { output: string }> {
  const run = await until(`${service} has run`, () =>
    stateOf(service).runs.find(({ startedAt, endedAt }) => startedAt > since && endedAt > 0),
  )
  const output = await plugin(`jobs logs shop ${service} ${run.id}`)
  assert.equal(run.result, 'succeeded', output)
  return { ...run, output: output.replace(/.*\n/, '') }
}

describe('scheduled jobs on Docker hosts', () => {
  const { hosts } = cluster
  const hostOf = (service: string): HostName => shop.containers().find(({ name }) => name === `shop-${service}-1`)!.host
  let owner: HostName
  let receiver: Awaited<ReturnType<DeployCluster['background']>> | undefined
  skipAfterFailure()
  before(() => cluster.startConnected())
  after(async () => {
    await receiver?.stop()
    cluster.stop()
  })

  it('sets up the notifications of all hosts, with a file that only the agent can read', async () => {
    const program =
      'http.createServer(async (request, response) => response.end(console.log(request.url, String(await request.toArray())))).listen(9980, () => console.log(`ready`))'
    receiver = await cluster.background(`${process.execPath} -e '${program}'`)
    await until('the receiver listens', () => receiver?.output().includes('ready'))
    const url = `http://${addresses.host1}:9980`
    assertMentions(
      await cluster.refused(`docker rollcall notify http://${addresses.host1}:9981`),
      'refused the connection',
    )
    await cluster.type(`echo ${url}/alerts | docker rollcall notify --heartbeat ${url}/alive -`)
    await until('all hosts have sent a heartbeat', () => receiver!.output().split('/alive').length > 3)
    assert.equal(receiver.output().match(/^\/alerts .*"Test":true/gm)?.length, 1)
    const agent = '$(docker ps -q --filter label=com.docker.compose.service=registry)'
    for (const host of names)
      assert.equal(hosts.type(host, `docker exec ${agent} stat -c '%u %a' /data/notify.json`), '10001 600')
  })

  it('refuses a mistyped schedule before any change', async () => {
    define(1, '61 * * * *')
    assertMentions(await shop.refused('up -d'), '61 * * * *')
    assert.deepEqual([shop.containers(), shop.resources('volume'), shop.resources('network')], [[], [], []])
  })

  it('runs a job with its files and its network, and never starts the container of `up`', async () => {
    define(1)
    await shop.compose('up -d --wait --wait-timeout 200')
    owner = hostOf('db')
    hosts.type(owner, "docker exec shop-db-1 sh -c 'echo stored >/rows/row'")
    assert.equal((await nextRun('report', 0)).output, 'version 1\nnote 1\nPONG\nkey 1')
    assert.deepEqual(
      shop.containers().flatMap(({ name, state }) => (/(dump|report|slow)-1$/.test(name) ? state : [])),
      ['created', 'created', 'created'],
    )
  })

  it('continues through an update and a rollback', async () => {
    define(2)
    await shop.compose('up -d')
    assert.equal((await nextRun('report', Date.now())).output, 'version 2\nnote 2\nPONG\nkey 2')
    await plugin('rollback --yes shop')
    assert.equal((await nextRun('report', Date.now())).output, 'version 1\nnote 1\nPONG\nkey 1')
  })

  it('continues through a power cut and a takeover, and reports the interrupted run', async () => {
    const standby = owner === 'host2' ? 'host3' : 'host2'
    for (const service of ['slow', 'report'])
      if (hostOf(service) !== owner) await plugin(`move --yes shop ${service} ${owner}`)
    await plugin('backup now shop')
    await untilOwnership(cluster, 'shop/_data', { isArmed: true })
    const slow = cluster.start('docker rollcall jobs run shop slow')
    await until('slow runs', () => hostsRunning('slow') === owner)
    cluster.variables = 'ROLLCALL_TIMEOUT_SECONDS=20'
    await cutPower(cluster, owner)
    const since = Date.now()
    const [report, dump] = [await nextRun('report', since), await nextRun('dump', since)]
    assert.deepEqual([report.host, report.output], [standby, 'version 1\nnote 1\nPONG\nkey 1'])
    assert.deepEqual([dump.host, dump.output], [standby, 'stored\nPONG'])
    assert.equal((await slow.result).code, 1)
    assertMentions(await cluster.refused('docker rollcall status'), 'shop-slow was interrupted')
  })

  it('returns to the usual host, and repeats no run', async () => {
    cluster.boot(owner)
    await cluster.untilRecovered()
    await until('the report is back', () => stateOf('report').runs[0]?.host === owner)
    assertMentions(await plugin('jobs logs shop slow'), 'interrupted', 'begun')
    assert.equal(stateOf('slow').runs.length, 1)
    await until('the interruption is notified', () => receiver?.output().includes('failed-job/shop/slow'))
  })

  it('pauses with `stop`, and leaves nothing after `down` during a run', async () => {
    await until('the former owner has retired', () => shop.containers([owner]).every(({ service }) => service !== 'db'))
    await shop.compose('stop report')
    assert.equal(stateOf('report').isPaused, true)
    await shop.compose('start report')
    assert.equal(stateOf('report').isPaused, false)
    const slow = cluster.start('docker rollcall jobs run shop slow')
    await until('slow runs', () => hostsRunning('slow') !== '')
    await shop.compose('down --volumes')
    await slow.result
    const plans = names.map((host) => hosts.type(host, "find /var/lib/rollcall-projects -path '*/jobs/*'")).join('')
    assert.deepEqual([shop.containers(), shop.resources('network'), plans], [[], [], ''])
  })
})

/** `rollcall.failover: "true"`. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import type { DeployCluster } from '../deploy/cluster.ts'
import { until } from '../hosts.ts'
import { cutPower, Worker } from './worker.ts'

export function statelessTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const jobs = new Worker(cluster, 'jobs')
  const labels = { 'rollcall.failover': 'true' }
  const registry = (words: string) => cluster.network.registry('host1', words).output
  let firstAddress: string

  it('gets a standby, which survives every prune and an unchanged `up`', async () => {
    assertMentions(await jobs.define(labels).up(), 'host3 stands by for worker, which runs on host2')
    await jobs.untilOwnership({ owner: 'host2', isArmed: true })
    firstAddress = hosts.type(
      'host2',
      `docker inspect -f '{{.NetworkSettings.Networks.jobs_default.IPAddress}}' jobs-worker-1`,
    )
    const state = () => registry('kv get rollcall/deploy/failover/jobs/worker')
    const before = state()
    // The test's other images are not in use on host3.
    const kept = `$(docker images --format '{{.Repository}}:{{.Tag}}' | grep '^rollcall/')`
    hosts.type(
      'host3',
      `for each in ${kept}; do docker run -d --rm --label keeper --network none --init --entrypoint sleep $each 60; done`,
    )
    hosts.type('host3', 'docker system prune -af --volumes && docker ps -q --filter label=keeper | xargs docker kill')
    await jobs.up()
    assert.equal(state(), before)
    assertMentions(
      await cluster.type('cd jobs && KEY=secret docker rollcall plan'),
      /^worker +true +host3$/m,
      'Nothing would change',
    )
    assertMentions(registry('what-if host2'), 'jobs-worker would fail over to host3')
  })

  it('runs on the standby after a power cut, with its files, its name and its address', async () => {
    const start = Date.now()
    hosts.hosts('kill', 'host2')
    const { at, text } = await jobs.untilActive('host3')
    console.log(`      the worker reported again after ${(at - start) / 1000} s`)
    assert.equal(text, '1 motd1 secret')
    for (const target of ['worker', firstAddress])
      await until(`${target} leads to host3`, () => jobs.request(target) === jobs.idOn('host3'))
    await until('status tells of the takeover', () => /jobs +failed over to host3/.test(registry('status')))
    assertMentions(registry('events -kind=project-failover'), 'worker: host2 → host3', 'The service has no data')
  })

  it('lets ps, logs, up and rollback work while the old host is away', async () => {
    assert.deepEqual((await jobs.compose('ps -a worker', 'KEY=secret')).match(/ on host\d|Unknown/g), [' on host3'])
    await jobs.compose('logs worker', 'KEY=secret')
    const id = jobs.idOn('host3')
    await jobs.up()
    assert.equal(jobs.idOn('host3'), id)
    assertMentions(await jobs.define(labels, '2').refused('up -d', 'KEY=secret'), 'no standby until host2 is back')
    assert.equal((await jobs.untilActive('host3')).text, '2 motd2 secret')
    await cluster.type('docker rollcall rollback --yes jobs')
    assert.equal((await jobs.untilActive('host3')).text, '1 motd1 secret')
  })

  it('removes the old container on the returning host, which `up` makes the standby again', async () => {
    cluster.boot('host2')
    await until('host2 has removed its worker', () => jobs.idOn('host2') === undefined)
    await cluster.untilRecovered()
    await jobs.define(labels, '3').up()
    await jobs.untilOwnership({ owner: 'host3', standby: 'host2', isArmed: true })
  })

  it('passes back and forth by hand, in its current version', async () => {
    for (const host of ['host2', 'host3'] as const) {
      assertMentions(await cluster.type('docker rollcall failover --yes jobs worker'), `worker runs on ${host}`)
      assert.equal((await jobs.untilActive(host)).text, '3 motd3 secret')
      await until('the first address follows', () => jobs.request(firstAddress) === jobs.idOn(host))
    }
  })

  it('stays where it is while the agent or the recovery process restarts', async () => {
    await jobs.untilOwnership({ owner: 'host3', isArmed: true })
    const id = jobs.idOn('host3')
    hosts.type('host3', 'docker stop rollcall-registry-1')
    await until('the agent has left', () => /host3 .* (failed|left)/.test(registry('members')))
    hosts.type('host3', 'docker restart rollcall-recovery && docker start rollcall-registry-1')
    await cluster.untilRecovered()
    await jobs.untilActive('host3')
    assert.deepEqual([jobs.idOn('host2'), jobs.idOn('host3')], [undefined, id])
  })

  it('is handed over before a shutdown, and the returning host stands by without any command', async () => {
    await jobs.untilOwnership({ owner: 'host3', isArmed: true })
    hosts.type('host3', 'docker exec rollcall-recovery node /usr/local/lib/rollcall/recovery.mjs shutdown')
    hosts.hosts('shut-down', 'host3')
    await jobs.untilActive('host2')
    cluster.boot('host3')
    await cluster.untilRecovered()
    await jobs.untilOwnership({ owner: 'host2', standby: 'host3', isArmed: true })
  })

  it('stays stopped when its user has stopped it', async () => {
    await jobs.compose('stop worker', 'KEY=secret')
    await jobs.untilOwnership({ isArmed: false, reason: 'The service is stopped' })
    await jobs.compose('start worker', 'KEY=secret')
    await jobs.untilOwnership({ isArmed: true })
  })

  it('ends with `down` while the standby is off, and leaves nothing', async () => {
    await cutPower(cluster, 'host3')
    await jobs.compose('down', 'KEY=secret')
    jobs.assertNothingLeft(['host1', 'host2'])
    cluster.boot('host3')
    await cluster.untilRecovered()
    await jobs.compose('down', 'KEY=secret')
    jobs.assertNothingLeft()
    assert.equal(registry('kv get -keys rollcall/deploy/failover/'), '')
  })
}

/** `rollcall.failover: exclusive`. The logger shows that no two copies have ever used the network together. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import type { DeployCluster } from '../deploy/cluster.ts'
import { type HostName, until } from '../hosts.ts'
import { Worker } from './worker.ts'

export function exclusiveTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const mail = new Worker(cluster, 'mail')
  const labels = { 'rollcall.failover': 'exclusive' }
  const signal = (host: HostName, name: string) =>
    hosts.type(
      host,
      `kill -${name} $(docker top rollcall-recovery -o pid,comm | awk '$2 ~ /^(node|MainThread)/ { print $1 }')`,
    )
  const untilStandby = (standby: HostName) => mail.untilOwnership({ standby, isArmed: true })
  afterEach(() => mail.containers(['host1']).length > 0 && mail.assertNoOverlap())

  it('is updated without an overlap, also with ROLLCALL_ROLLING', async () => {
    mail.write('.env', 'ROLLCALL_ROLLING=1\n')
    await mail.define(labels).up()
    await untilStandby('host3')
    await mail.define(labels, '2').up()
    assert.equal((await mail.untilActive('host2')).text, '2 motd2 secret')
    await untilStandby('host3')
  })

  it('is fenced by the kernel if the recovery process hangs, also after a reload of the firewall', async () => {
    hosts.type('host2', `nft delete $(nft list tables | grep fence)`)
    await until('the fence is back', () => hosts.type('host2', 'nft list tables').includes('fence'))
    const format = '{{range .NetworkSettings.Networks}}{{.MacAddress}}{{end}}'
    const mac = hosts.type('host2', `docker inspect --format '${format}' ${mail.idOn('host2')}`)
    assertMentions(hosts.type('host2', 'nft list ruleset bridge'), `ether saddr ${mac} `)
    signal('host2', 'STOP')
    await mail.untilActive('host3')
    assert.equal(mail.layout().worker, 'host2 host3')
    await mail.untilActive('host3')
    signal('host2', 'CONT')
    await untilStandby('host2')
  })

  it('runs on the standby after a power cut, and does not start on the returning host', async () => {
    const start = Date.now()
    hosts.hosts('kill', 'host3')
    console.log(`      the worker reported again after ${((await mail.untilActive('host2')).at - start) / 1000} s`)
    cluster.boot('host3')
    await cluster.untilRecovered()
    await untilStandby('host3')
  })

  it('keeps running without a quorum, and while its recovery process is replaced', async () => {
    const id = mail.idOn('host2')
    const start = Date.now()
    for (const host of ['host1', 'host3'] as const) hosts.type(host, 'docker stop rollcall-registry-1')
    hosts.type('host2', 'docker stop rollcall-recovery')
    await until('a promise of 15 seconds would have expired', () =>
      mail.reports().some(({ at }) => at > start + 25_000),
    )
    hosts.type('host2', 'docker start rollcall-recovery')
    for (const host of ['host1', 'host3'] as const) hosts.type(host, 'docker start rollcall-registry-1')
    await cluster.untilRecovered()
    await mail.untilActive('host2')
    assert.deepEqual([mail.idOn('host2'), mail.idOn('host3')], [id, undefined])
  })

  it('starts again after a reboot of its host while the standby is off', async () => {
    hosts.type('host3', 'docker stop rollcall-recovery')
    await mail.untilOwnership({ isArmed: false, reason: 'host3 does not respond' })
    hosts.hosts('kill', 'host2')
    cluster.boot('host2')
    await mail.untilActive('host2')
    hosts.type('host3', 'docker start rollcall-recovery')
    await cluster.untilRecovered()
    await untilStandby('host3')
  })

  it('passes to the standby if its host is cut off', async () => {
    hosts.hosts('cut', 'host2')
    await mail.untilActive('host3')
    hosts.hosts('heal', 'host2')
    await cluster.untilRecovered()
    await untilStandby('host2')
  })

  it('returns to its host if the standby cannot start it', async () => {
    hosts.type('host2', 'docker create --name mail-worker-1 rollcall/redis')
    assertMentions(await cluster.refused('docker rollcall failover --yes mail worker'), 'returns to host3')
    await mail.untilActive('host3')
    hosts.type('host2', 'docker rm mail-worker-1')
    await untilStandby('host2')
    await cluster.type('docker rollcall failover --yes mail worker')
    await mail.untilActive('host2')
  })

  it('ends with the label "false"', async () => {
    await mail.define({ 'rollcall.failover': 'false' }).up()
    await mail.untilActive('host2')
    mail.assertNothingLeft()
    await mail.compose('down', 'KEY=secret')
  })
}

/** The life of two servers and a witness at 80 ms of round trip, in any network. The tests build on each other. */
import assert from 'node:assert/strict'
import { dataUnit, fewHostsReason, type Ownership, ownershipKey } from 'registry/ownership'
import { delayCable } from '../../bench/cable-delay.ts'
import { assertMentions } from '../../mentions.ts'
import { AlertReceiver } from '../alert-receiver.ts'
import { untilMirrored } from '../failover/mirror.ts'
import { type HostName, skipAfterFailure, until } from '../hosts.ts'
import type { LaptopCluster } from '../laptop-cluster.ts'
import { MemoryLimit } from '../memory-limit.ts'
import { followingPort, Guestbook } from './guestbook.ts'

interface WitnessScene {
  servers: readonly [HostName, HostName]
  witness: HostName
  floatingAddress: string
  /** The address of the switch, which all hosts reach. */
  switchAddress: string
  initOptions: string
}

const roundTrip = 80

/** @returns what further tests need */
export function witnessTests(cluster: LaptopCluster, scene: WitnessScene) {
  const { hosts } = cluster
  const { servers, witness, floatingAddress, switchAddress } = scene
  const book = new Guestbook(cluster, floatingAddress)
  const alerts = new AlertReceiver(hosts, switchAddress)
  const memory = new MemoryLimit(hosts, witness)
  const running = new Set<HostName>([...servers, witness])
  const registry = (words: string) => cluster.network.registry(servers.find((host) => running.has(host))!, words).stdout
  const ownership = (): Ownership => JSON.parse(registry(`kv get ${ownershipKey(book.name, dataUnit)}`))
  const status = async () => (await cluster.start('docker rollcall status').result).output
  const leader = () => /^(\S+) .* leader /m.exec(registry('operator raft list-peers'))?.[1]
  const untilServerLeads = () => until('a server leads', () => servers.find((host) => host === leader()))

  function cutPower(host: HostName): void {
    hosts.must(['scripts/hosts.sh', 'kill', host])
    running.delete(host)
  }

  function boot(host: HostName): void {
    cluster.boot(host)
    running.add(host)
    if (host === witness) delayCable(hosts, witness, roundTrip)
  }

  const untilProtected = () =>
    until('the status promises a recovery', async () => {
      assert.ok(ownership().isArmed, JSON.stringify(ownership()))
      assertMentions(await status(), 'Recovers from the loss of any host')
      return true
    })

  /** The median of 41 writes to the registry, in milliseconds. */
  function writeDuration(host: HostName): number {
    const put = `curl -fsS --noproxy '*' -w ' %{time_total}\\n' -X PUT -d x -H 'X-Consul-Token: ${cluster.network.managementToken}'`
    const output = hosts.type(host, `${put} 'http://127.0.0.1:8400/v1/kv/speed/${Date.now()}-[1-41]'`)
    const times = (output.match(/\d+\.\d+/g) ?? []).map(Number).sort((one, other) => one - other)
    assert.equal(times.length, 41, output)
    return Math.round(times[20]! * 1000)
  }

  function assertWitnessIsEmpty(): void {
    const containers = hosts.type(witness, "docker ps -a --format '{{.Names}}'").split('\n')
    assert.deepEqual(
      containers.filter((name) => !/^rollcall-(registry|registrator|starter|network)\b/.test(name)),
      [],
    )
    assert.equal(hosts.type(witness, 'find /var/lib/rollcall-projects -type f 2>/dev/null; true'), '')
    assert.doesNotMatch(
      hosts.type(witness, 'docker volume ls -q; docker network ls; docker image ls'),
      /book_|revision/,
    )
  }

  skipAfterFailure()
  before(async () => {
    const isNew = cluster.setUp()
    await cluster.install()
    if (!isNew) return
    delayCable(hosts, witness, roundTrip)
    await alerts.start()
  })
  after(() => cluster.stop())

  it('forms a cluster with init, which a server leads', async () => {
    const logins = `--witness root@${witness} ${servers.map((host) => `root@${host}`).join(' ')}`
    const output = await cluster.operate(
      `docker-rollcall init --yes ${scene.initOptions} --floating-ip ${floatingAddress} ${logins}`,
    )
    assertMentions(output, "the cluster's keys and tokens")
    assert.equal(registry('operator raft list-peers').match(/ true /g)?.length, 3)
    await untilServerLeads()
    await cluster.type(`docker rollcall notify ${alerts.url}`)
    assert.match(await cluster.type('docker rollcall hosts'), new RegExp(`${witness} +reachable +witness`))
  })

  it('protects a site, and puts nothing on the witness', async () => {
    await book.deploy()
    await untilProtected()
    console.log(await cluster.type('docker rollcall status'))
    assert.equal(book.containers(servers).filter(({ service }) => service === 'everywhere').length, 2)
    assertWitnessIsEmpty()
    const connect = (host: HostName) =>
      cluster.start(`curl -fsS --noproxy '*' --max-time 5 http://${cluster.layout.addresses[host]}:${followingPort}/`)
    for (const host of servers) assert.equal((await connect(host).result).stdout, 'ok')
    assertMentions((await connect(witness).result).output, 'Failed to connect')
  })

  it('restarts the witness with 256 MiB for its engine and its containers', async () => {
    memory.apply(256)
    await until('all hosts run', () => registry('members').match(/ alive /g)?.length === 3)
    await untilProtected()
    const leading = await untilServerLeads()
    const far = writeDuration(leading)
    delayCable(hosts, witness, 0)
    const near = writeDuration(leading)
    delayCable(hosts, witness, roundTrip)
    console.log(`      A write takes ${far} ms, and ${near} ms without the delay to the witness`)
  })

  for (const which of ['the owner', 'its successor'])
    it(`continues on the other server after the loss of ${which}, which returns as the standby`, async () => {
      const { owner, standby } = ownership() as Ownership & Record<'owner' | 'standby', HostName>
      let mirroredAt = 0
      const { lost } = await book.visited(async (untilServed) => {
        mirroredAt = Date.now()
        await untilMirrored(book, standby)
        cutPower(owner)
        await until('the standby owns the data', () => ownership().owner === standby && !ownership().isStarting)
        await untilServed()
        await untilServerLeads()
        const output = await until('the status says what is protected', async () => {
          const output = await status()
          assertMentions(output.replaceAll(/\s+/g, ' '), 'Nothing fails over until', 'docker rollcall backup target')
          return output
        })
        console.log(output)
        boot(owner)
        await untilProtected()
      })
      assert.equal(ownership().standby, owner)
      assert.deepEqual(
        lost.filter((at) => at < mirroredAt - 1000),
        [],
      )
    })

  it('has stayed within the memory of the witness', () => {
    console.log(`      The witness has ${memory.anonymous} MiB of anonymous memory`)
    assert.equal(memory.kills, 0)
    assertWitnessIsEmpty()
  })

  it('loses nothing with the witness, sends an alert, and keeps the site up when the standby is lost too', async () => {
    const { owner, standby } = ownership() as Ownership & Record<'owner' | 'standby', HostName>
    const alertCount = alerts.received().length
    const { lost, outage } = await book.visited(async (untilServed) => {
      cutPower(witness)
      const start = Date.now()
      await until('the standby is disarmed', () => ownership().reason === fewHostsReason)
      console.log(`      The standby was disarmed after ${Math.round((Date.now() - start) / 1000)} s`)
      await untilMirrored(book, standby)
      await until('an alert arrives', () => `${alerts.received().slice(alertCount)}`.includes('Nothing fails over'))
      console.log(await status())
      cutPower(standby)
      await untilServed(40)
      boot(standby)
      boot(witness)
      await untilProtected()
    })
    assert.deepEqual(lost, [])
    assert.equal(ownership().owner, owner)
    // A closed fence would have stayed closed until the hosts were back.
    assert.ok(outage < 40, `the site was down for ${outage} s`)
  })

  it('replaces a wiped witness with a witness, while the site loses nothing', async () => {
    const { lost } = await book.visited(async () => {
      cluster.wipe(witness)
      await until(`${witness} has failed`, () => registry('members').includes(' failed '))
      await cluster.operate(`docker rollcall host replace --yes --token-file token ${witness} root@${witness}`)
      await untilProtected()
    })
    assert.deepEqual(lost, [])
    assert.match(await cluster.type('docker rollcall hosts'), new RegExp(`${witness} +reachable +witness`))
    assertWitnessIsEmpty()
  })

  return { assertWitnessIsEmpty }
}

/**
 * A site whose only setting is `failover: true` is updated, is handed over, and loses its hosts. The tests build on each other, so the
 * last test compares all times with their limits. The user works on host1, which is therefore never the host that is replaced.
 */
import assert from 'node:assert/strict'
import { loadavg } from 'node:os'
import { mirrorOn, untilMirrored } from '../failover/mirror.ts'
import { type HostName, skipAfterFailure, until } from '../hosts.ts'
import type { EntryCluster } from './entry-cluster.ts'
import { type Disruption, Gallery } from './gallery.ts'

/** In seconds. */
const limits = { handover: 30, outage: 80, earlyTakeover: 40, lostWrites: 45, nextMirror: 120 }
const exceededLimits: string[] = []

export function ordinarySiteTests(cluster: EntryCluster, megabytes: number): void {
  const site = new Gallery(cluster)
  skipAfterFailure()

  it(`is deployed without the setting, and gets ${megabytes} MB of data`, () => site.deploy(megabytes))
  plannedChangeTests(site)
  temporaryLossTests(site)
  permanentLossTests(site)
  it('has kept all time limits', () => assert.deepEqual(exceededLimits, []))
}

function plannedChangeTests(site: Gallery): void {
  const { cluster } = site

  it('gets standbys when the setting is added', async () => {
    const disruption = await site.measure(async () => {
      await site.setFailover()
      await site.untilArmed()
    })
    reportLossless(disruption)
  })

  it('fails no request during an update of web', async () => {
    site.write('.env', 'VERSION=2\n')
    const disruption = await site.measure(async () => {
      await site.compose('up -d')
      await site.untilArmed()
    })
    reportLossless(disruption)
    assert.deepEqual([disruption.failed, cluster.visit('/').stdout], [[], '2'])
  })

  it('loses no write in a handover', async () => {
    const { standby } = site.roles()
    const disruption = await site.measure(async () =>
      print(await cluster.type('docker rollcall failover --yes gallery 2>&1')),
    )
    reportLossless(disruption, limits.handover)
    assert.deepEqual([site.layout().db, cluster.visit('/').stdout], [standby, '2'])
  })

  it('loses no write in a clean shutdown of the owner', async () => {
    await site.untilArmed()
    const { owner, standby } = site.roles()
    const disruption = await site.measure(async () => {
      // These hosts have no systemd. These are the commands of scripts/installer/host/systemd-units.ts.
      cluster.hosts.type(
        owner,
        'timeout 300 docker exec rollcall-recovery node /usr/local/lib/rollcall/recovery.mjs shutdown',
      )
      cluster.hosts.type(owner, "docker exec rollcall-registrator-1 sh -c 'kill -USR2 -1; sleep 2'")
      cluster.hosts.hosts('shut-down', owner)
    })
    reportLossless(disruption, limits.handover)
    cluster.boot(owner)
    await cluster.untilRecovered()
    assert.equal(site.layout().db, standby)
  })
}

function temporaryLossTests(site: Gallery): void {
  const { cluster } = site
  const { hosts } = cluster

  it('fences an owner that is cut off, including a one-off container, with takeover-after: 20s', async () => {
    await site.setFailover({ 'takeover-after': '20s' })
    await site.compose('run -d --no-deps --name one-off worker')
    await site.untilArmed()
    const { owner } = site.roles()
    const running = site.containers([owner]).flatMap(({ name, state }) => (state === 'running' ? name : []))
    assert.ok(running.includes('one-off'), `${running}`)
    assert.deepEqual(reachableContainers(cluster, owner, running), running.toSorted())
    await prepareLoss(site, owner)
    let fencedAt = 0
    const disruption = await site.measure(async () => {
      await untilRoundUnderVisitors(site)
      const lostAt = pullCable(cluster, owner)
      await until('the fence closes', () => reachableContainers(cluster, owner, running).length === 0)
      fencedAt = Date.now()
      print(`${running.length} containers were fenced within ${(fencedAt - lostAt) / 1000} s`)
    })
    reportTakeover(site, disruption, limits.earlyTakeover)
    assert.ok(fencedAt < disruption.servedAt, 'The new copy served before the old copy was fenced')
    assert.deepEqual(reachableContainers(cluster, owner, running), [])
  })

  it('stops the old copies when that host returns', async () => {
    const former = cluster.hostOf(site.ownership().takeovers[0]!.from)
    const disruption = await site.measure(async () => {
      hosts.hosts('heal', former)
      await cluster.untilRecovered()
      await until('the old copies stop', () => site.containers([former]).every(({ state }) => state !== 'running'))
      await site.untilArmed()
    })
    reportLossless(disruption)
    assert.deepEqual(disruption.failed, [])
  })

  it('returns to the default timing', async () => {
    await site.setFailover()
    assert.equal(site.ownership().takeoverAfter, 60_000)
  })

  for (const role of ['standby', 'third'] as const)
    it(`loses no write in a power cut of the ${role} host`, async () => {
      await site.untilArmed()
      const { owner, [role]: host } = site.roles()
      await prepareLoss(site, host)
      const disruption = await site.measure(async (untilServed) => {
        pullCable(cluster, host)
        hosts.must(['scripts/hosts.sh', 'kill', host])
        await until(`${host} has failed`, () => / failed /.test(cluster.network.registry(owner, 'members').stdout))
        await until('only a lost standby is disarmed', () => site.ownership().isArmed === (role === 'third'))
        await until('a running host is the standby', () => site.roles().standby !== host)
        await untilServed()
        cluster.boot(host)
        await cluster.untilRecovered()
      })
      reportLossless(disruption, limits.outage)
      assert.equal(site.layout().db, owner)
    })
}

function permanentLossTests(site: Gallery): void {
  const { cluster } = site

  it('returns by itself if the owner is lost for good just before a round is due', () =>
    loseOwner(site, async (standby) => {
      const roundTime = () => mirrorOn(site, standby).moment!.at
      await untilRoundUnderVisitors(site)
      const previous = roundTime()
      await until('the next round arrives', () => roundTime() > previous)
      const interval = roundTime() - previous
      await until('the next round is almost due', () => Date.now() - roundTime() > interval - 4000)
    }))

  it('is protected again after a new host has joined, without a checkout', async () => {
    const disruption = await site.measure(async () => {
      print(await cluster.replace(cluster.hostOf(site.ownership().takeovers[0]!.from)))
      await site.untilArmed()
      print(await cluster.type('docker rollcall protect 2>&1'))
    })
    reportLossless(disruption)
  })

  it('returns by itself after the loss of the second owner', () => loseOwner(site, () => untilRoundUnderVisitors(site)))
}

async function loseOwner(site: Gallery, untilMoment: (standby: HostName) => Promise<void>): Promise<void> {
  const { cluster } = site
  const printStatus = () =>
    print(`$ registry status\n${cluster.network.registry(cluster.connectedHost(), 'status').output}`)
  await site.untilArmed()
  const { owner, standby, third } = site.roles()
  await prepareLoss(site, owner)
  const disruption = await site.measure(async (untilServed) => {
    await untilMoment(standby)
    printStatus()
    const lostAt = pullCable(cluster, owner)
    cluster.hosts.must(['scripts/hosts.sh', 'kill', owner])
    await until(`${owner} has failed`, () => / failed /.test(cluster.network.registry(standby, 'members').stdout))
    printStatus()
    await untilServed()
    await until(`${third} has a mirror`, () => mirrorOn(site, third).moment!.at > lostAt)
    const seconds = (Date.now() - site.ownership().takeovers[0]!.at) / 1000
    reportTime('from the takeover to a mirror on the third host', seconds, limits.nextMirror)
  })
  printStatus()
  reportTakeover(site, disruption, limits.outage)
  assert.equal(site.roles().owner, standby)
}

/** Only a round that is made under visitors can show a row without its file, and the whole loss. */
function untilRoundUnderVisitors(site: Gallery): Promise<void> {
  return untilMirrored(site, site.roles().standby)
}

/** The host also gets the floating address, which is the worst case. */
async function prepareLoss(site: Gallery, host: HostName): Promise<void> {
  const { cluster } = site
  cluster.hosts.untilVotingAndSaved()
  await cluster.moveAddressTo(host)
  await cluster.untilProxiesReady()
  const services = site.containers([host]).flatMap(({ service, state }) => (state === 'running' ? service : []))
  print(
    `${host} has: ${['the address', ...(cluster.hosts.leader(host) === host ? ['the leader'] : []), ...services].join(', ')}`,
  )
}

/** A power cut also begins with the cable. @returns the moment of the fault */
function pullCable({ hosts }: EntryCluster, host: HostName): number {
  hosts.must(['ip', '-n', `${hosts.set}-switch`, 'link', 'set', host, 'down'])
  return Date.now()
}

/** The sorted containers that respond to their own host, which needs no cable. A refused connection is a response. */
function reachableContainers({ hosts }: EntryCluster, host: HostName, containers: string[]): string[] {
  const format = '{{.Name}}{{range .NetworkSettings.Networks}} {{.IPAddress}}{{end}}'
  const output = hosts.type(
    host,
    `docker inspect --format '${format}' ${containers.join(' ')} | while read -r name addresses; do
       for address in $addresses; do
         LC_ALL=C timeout 1 bash -c ": </dev/tcp/$address/9" 2>&1 | grep -q refused && echo "$name" &
       done
     done | sort -u`,
  )
  return (output.match(/(?<=^\/).+/gm) ?? []).toSorted()
}

function reportLossless(disruption: Disruption, limit?: number): void {
  reportOutage(disruption, limit)
  assert.equal(disruption.lostWrites, 0)
}

function reportTakeover(site: Gallery, disruption: Disruption, limit: number): void {
  const { loss, startDuration = 0 } = site.ownership().takeovers[0]!
  reportOutage(disruption, limit)
  reportTime(`${disruption.lostWrites} lost writes`, disruption.lostSeconds, limits.lostWrites)
  print(`Rollcall reports a loss of up to ${(loss / 1000).toFixed(1)} s, and a start in ${startDuration / 1000} s`)
  assert.ok(disruption.lostSeconds <= loss / 1000, 'The visitors have lost more than Rollcall reports')
}

function reportOutage({ failed, requests, outage }: Disruption, limit?: number): void {
  print(`${failed.length} of ${requests} requests failed, at a load average of ${loadavg()[0]!.toFixed(1)}`)
  reportTime('longest time without a write', outage, limit)
}

function reportTime(subject: string, seconds: number, limit?: number): void {
  const line = `${subject}: ${seconds.toFixed(1)} s${limit === undefined ? '' : ` (limit: ${limit} s)`}`
  print(line)
  if (limit !== undefined && seconds > limit) exceededLimits.push(line)
}

const print = (text: string): void => console.log(text.replace(/^/gm, '      '))

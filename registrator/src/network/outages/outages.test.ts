import assert from 'node:assert/strict'
import { interchangeableLabel } from 'registry/replicas'
import { chainsOf, type Packet, packet, verdict } from '../../../test/chain-verdicts.ts'
import { digestOf, host, inspected, routesOf, subnet } from '../../../test/network-host.ts'
import { addressLabels } from '../../address-claims.ts'
import type { InspectedContainer } from '../containers/local-containers.ts'
import { newOutage, nextOutage, type Outage, type OutageEvidence, type OutageStage, outageStep } from './outage.ts'
import { wakeUpPlan } from './waiting-sockets.ts'

describe('the outage of another host', () => {
  /** @returns each stage with the second at which it begins */
  function stages(...phases: [seconds: number, evidence: Partial<OutageEvidence>][]): string[] {
    const found = ['suspected 0']
    let [outage, time]: [Outage | undefined, number] = [newOutage, 0]
    for (const [seconds, evidence] of phases)
      for (const end = time + seconds * 1000; time < end && outage;) {
        time += outageStep
        const before: string = outage.stage
        outage = nextOutage(outage, {
          isSuspected: false,
          isDown: false,
          isAnswered: false,
          usuallyAnswers: true,
          ...evidence,
        })
        if (outage?.stage !== before) found.push(`${outage?.stage ?? 'over'} ${time / 1000}`)
      }
    return found
  }

  it('passes through all stages', () => {
    assert.deepEqual(stages([3, { isSuspected: true }], [3, {}], [94, { isDown: true }], [200, { isAnswered: true }]), [
      ...['suspected 0', 'silent 1', 'failed 6.5', 'lost 60'],
      ...['returned 100.5', 'recovering 110.5', 'over 220.5'],
    ])
  })

  it('stays a suspicion while the host answers in the tunnel, even if gossip has given up', () => {
    const evidence = { isSuspected: true, isDown: true, isAnswered: true }
    assert.deepEqual(stages([100, evidence], [1, { isAnswered: true }]), ['suspected 0', 'over 100.5'])
  })

  it('is no failure without gossip, and no silence behind a firewall that drops probes', () => {
    assert.deepEqual(stages([100, {}]), ['suspected 0', 'over 0.5'])
    assert.deepEqual(stages([30, { isSuspected: true }]), ['suspected 0', 'silent 1'])
    assert.deepEqual(stages([100, { isSuspected: true, usuallyAnswers: false }]), ['suspected 0'])
  })
})

describe("the addresses of an unavailable host's containers", () => {
  const bridge = 'br-shopdefault0'
  const kernel = { routes: routesOf(`10.216.0.0/21 ${bridge}`) }
  const [client, local, away, other] = ['10.216.0.9', '10.216.0.2', '10.216.0.130', '10.216.1.2']
  const refused = 'REJECT tcp-reset'

  function web(
    number: number,
    address: string,
    changes: Partial<InspectedContainer> = {},
    labels = {},
  ): InspectedContainer {
    const container = inspected('shop', 'web', { shop_default: address })
    const Config = { Labels: { ...container.Config.Labels, ...labels } }
    return { ...container, Id: digestOf(address), Name: `/shop-web-${number}`, Config, ...changes }
  }

  /** host2 is unavailable. The returned function gives the verdicts of host1 in a stage; `removed` follows `failed`. */
  async function cluster(own: InspectedContainer[], second: InspectedContainer[], third: InspectedContainer[] = []) {
    const one = host([inspected('shop', 'client', { shop_default: client }), ...own])
    const others = [host(second, {}, 2), host(third, {}, 3)]
    for (const each of others) await each.apply([], kernel, true)
    return async (stage: OutageStage | 'removed' | undefined) => {
      const entries = others.map((each) => each.entry())
      one.world.stages = new Map(stage ? [['host2', stage === 'removed' ? 'failed' : stage]] : [])
      const first = await one.apply(entries, kernel, true)
      const { commands } = stage === 'removed' ? await one.apply(entries.slice(1), kernel, true) : first
      const chains = chainsOf(commands)
      const sent = (from: string, to: string, more: Partial<Packet> = {}) =>
        packet(`${bridge} ${from}`, `rollcall ${to}`, more)
      const open = { '--ctstate': 'ESTABLISHED', '--tcp-flags': false }
      return {
        commands,
        connects(from = client, to = away, more: Partial<Packet> = {}) {
          const translation = verdict(chains, 'ROLLCALL-NAMES', sent(from, to, more))
          return translation === 'RETURN' ? verdict(chains, 'ROLLCALL', sent(from, to, more)) : translation
        },
        sends: (from = client, more = {}) => verdict(chains, 'ROLLCALL', sent(from, away, { ...open, ...more })),
        source: (to: string) => verdict(chains, 'ROLLCALL-SOURCE', sent(client, to, { '--ctorigdst': away })),
      }
    }
  }

  it('lead to a ready replica from the first suspicion until the host has recovered', async () => {
    const during = await cluster([], [web(2, away)], [web(3, other)])
    for (const stage of ['suspected', 'silent', 'failed', 'lost', 'returned', 'removed'] as const)
      assert.equal((await during(stage)).connects(), `DNAT ${other}`, stage)
    for (const stage of ['recovering', undefined] as const)
      assert.equal((await during(stage)).connects(), 'ACCEPT', stage)
    assert.equal((await during('failed')).connects(client, away, { '--rcheck': false }), 'ACCEPT')
  })

  it('prefer a local replica, which replies through the host', async () => {
    const rules = await (await cluster([web(1, local)], [web(2, away)], [web(3, other)]))('suspected')
    assert.deepEqual([rules.connects(), rules.source(local)], [`DNAT ${local}`, 'MASQUERADE'])
  })

  it('include inherited addresses, and let connections that have not opened try again', async () => {
    const inherited = '10.216.2.2'
    const labels = { 'rollcall.generation': '1', [addressLabels.inherited]: inherited }
    const during = await cluster([], [web(2, away, {}, labels)], [web(3, other)])
    await during(undefined)
    const { connects, commands } = await during('suspected')
    assert.equal(connects(client, inherited), `DNAT ${other}`)
    assert.ok(commands.some(({ input }) => input?.includes(`-D -p tcp --state SYN_SENT --orig-dst ${away}`)))
    assert.equal((await during('removed')).connects(client, inherited), `DNAT ${other}`)
  })

  it('never lead to a replica that is not ready', async () => {
    for (const changes of [
      { State: { Running: true, health: 'starting' } },
      { State: { Running: true, health: 'unhealthy' } },
      { State: { Running: true, Status: 'paused' } },
      { Name: '/shop-web-3.rollcall-stopping' },
    ]) {
      const during = await cluster([], [web(2, away)], [web(3, other, changes)])
      assert.equal((await during('silent')).connects(), 'ACCEPT', JSON.stringify(changes))
    }
  })

  const identities: Record<string, [Partial<InspectedContainer>, object?]> = {
    'a volume': [{ Mounts: [{ Type: 'volume', Source: '/var/lib/docker/volumes/0a1b/_data', RW: true }] }],
    'a writable directory': [{ Mounts: [{ Type: 'bind', Source: '/srv/uploads', RW: true }] }],
    'the label': [{}, { [interchangeableLabel]: 'False' }],
    'a mistyped label': [{}, { [interchangeableLabel]: 'flase' }],
  }
  for (const [cause, [changes, labels]] of Object.entries(identities))
    it(`refuse new connections to a replica with ${cause} once the tunnel is silent, and keep open connections`, async () => {
      const during = await cluster([], [web(2, away, changes, labels)], [web(3, other, changes, labels)])
      assert.equal((await during('suspected')).connects(), 'ACCEPT')
      assert.equal((await during('silent')).connects(), refused)
      assert.deepEqual([(await during('failed')).sends(), (await during('lost')).sends()], ['ACCEPT', refused])
    })

  it("take read-only files and Docker's socket for no data", async () => {
    const Mounts = [
      { Type: 'bind', Source: '/srv/conf', RW: false },
      { Type: 'bind', Source: '/var/run/docker.sock', RW: true },
    ]
    const during = await cluster([], [web(2, away, { Mounts })], [web(3, other, { Mounts })])
    assert.equal((await during('suspected')).connects(), `DNAT ${other}`)
  })

  it('are never redirected for a replica of the same service', async () => {
    const during = await cluster([web(1, local)], [web(2, away)])
    assert.equal((await during('suspected')).connects(local), 'ACCEPT')
    const { connects, sends } = await during('failed')
    assert.deepEqual([connects(local), sends(local)], [refused, 'ACCEPT'])
  })

  it('keep open connections until the failure is confirmed, and those of the failed host for a minute', async () => {
    const during = await cluster([], [web(2, away)], [web(3, other)])
    const verdicts = async (stage: OutageStage) => {
      const { sends } = await during(stage)
      return [sends(), sends(client, { '--ctdir': 'REPLY' })]
    }
    for (const stage of ['suspected', 'silent', 'returned'] as const)
      assert.deepEqual(await verdicts(stage), ['ACCEPT', 'ACCEPT'], stage)
    assert.deepEqual(await verdicts('failed'), [refused, 'ACCEPT'])
    assert.deepEqual(await verdicts('lost'), [refused, refused])
  })

  it('lead to a container with data and the same name only after the host was removed', async () => {
    const [data] = identities['a volume']!
    const during = await cluster([], [web(1, away, data)], [web(1, other, data)])
    assert.equal((await during('lost')).connects(), refused)
    const { connects, sends } = await during('removed')
    assert.deepEqual([connects(), sends()], [`DNAT ${other}`, refused])
  })
})

describe('the sockets that wait for a failed host', () => {
  const entry = (state: string, original: string, reply: string) =>
    `tcp      6 431999 ${state} ${[original, reply].map((each) => each.replace(/(.*):(.*) (.*):(.*)/, 'src=$1 dst=$3 sport=$2 dport=$4')).join(' ')} [ASSURED] use=1`

  it('get a SYN-ACK from the address that they know', () => {
    const connections = [
      entry('ESTABLISHED', '10.216.0.9:40000 10.216.2.2:80', '10.216.0.130:80 10.216.0.9:40000'),
      entry('ESTABLISHED', '10.216.0.130:40001 10.216.0.3:5432', '10.216.0.2:5432 10.216.0.130:40001'),
      entry('ESTABLISHED', '10.216.0.9:40002 10.216.0.130:80', '10.216.1.2:80 10.216.0.9:40002'),
      entry('TIME_WAIT', '10.216.0.9:40003 10.216.0.130:80', '10.216.0.130:80 10.216.0.9:40003'),
    ]
    const packets =
      wakeUpPlan(connections.join('\n'), [subnet('10.216.0.128/25')])[0]?.input?.map((each) =>
        Buffer.from(each, 'hex'),
      ) ?? []
    const ends = (bytes: Buffer) =>
      [12, 16].map((at) => `${bytes.subarray(at, at + 4).join('.')}:${bytes.readUInt16BE(14 + at / 2)}`)
    assert.deepEqual(packets.map(ends), [
      ['10.216.2.2:80', '10.216.0.9:40000'],
      ['10.216.0.130:40001', '10.216.0.2:5432'],
    ])
  })
})

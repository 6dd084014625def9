/** Two hosts while `web` is replaced: where its addresses and its name lead. */
import assert from 'node:assert/strict'
import { generationLabel } from 'registry/replacements'
import { readNetworks } from 'registry/spanning-networks'
import { chainsOf, type Packet, packet, verdict } from '../../../test/chain-verdicts.ts'
import { digestOf, host, inspected, routesOf, subnet } from '../../../test/network-host.ts'
import { addressLabels } from '../../address-claims.ts'
import type { InspectedContainer } from '../containers/local-containers.ts'
import type { KernelState } from '../kernel-state.ts'
import type { Command } from '../network-plan.ts'

const bridge = 'br-shopdefault0'
const kernel = {
  routes: routesOf(`10.216.0.0/21 ${bridge}`),
  bridges: [{ name: bridge, mac: '02:00:00:00:00:01', portsWithoutHairpin: ['veth1'] }],
}
const [first, second, remote, orphaned] = ['10.216.0.2', '10.216.0.3', '10.216.0.130', '10.216.1.2']
const clients = ['10.216.0.9', '10.216.0.139'] as const

/** @param inherited begins with the predecessor's address */
function web(generation: number, suffix: string, address: string, inherited: string[] = [], Status = 'running') {
  const { Config, ...rest } = inspected('shop', 'web', {})
  const Labels = {
    ...{ ...Config.Labels, [generationLabel]: `${generation}` },
    ...{ [addressLabels.predecessor]: inherited[0] ?? '', [addressLabels.inherited]: `${inherited}` },
  }
  const endpoint = { IPAddress: address, IPAMConfig: { IPv4Address: address }, Aliases: ['web'] }
  return {
    ...{ ...rest, Id: digestOf(`${generation}`), Name: `/shop-web-1${suffix && `.rollcall-${suffix}`}` },
    ...{ Config: { Labels }, State: { Running: Status === 'running', Status } },
    NetworkSettings: { Networks: { shop_default: endpoint } },
  }
}

function pair() {
  const [one, two] = [host([]), host([], {}, 2)]
  const client = (at: 0 | 1) => inspected('shop', `client${at}`, { shop_default: clients[at] })
  /** @returns the commands of the first host */
  async function run(local: InspectedContainer[], other: InspectedContainer[] = [], found: Partial<KernelState> = {}) {
    one.run(client(0), ...local)
    two.run(client(1), ...other)
    await two.apply([], kernel, true)
    const { commands } = await one.apply([two.entry()], { ...kernel, ...found }, true)
    await two.apply([one.entry()], kernel, true)
    return commands
  }
  const forwards = (on = one) =>
    Object.fromEntries(on.planned().spanning!.networks[0]!.forwards.map(({ address, target }) => [address, target]))
  return { one, two, run, forwards }
}

const inputOf = (commands: readonly Command[], program: Command['program']) =>
  commands.flatMap((each) => (each.program === program && each.input) || [])
const rulesAfter = (commands: readonly Command[]) => ({
  rules: { raw: [], filter: [], nat: inputOf(commands, 'iptables-restore') },
})

describe('the addresses of a replaced container', () => {
  it('lead to the predecessor until the successor is ready, on all hosts', async () => {
    const { two, run, forwards } = pair()
    const old = web(1, '', first, [second, orphaned])
    for (const [suffix, status, expected] of [
      ['starting', 'created', { [second]: first, [orphaned]: first }],
      ['starting', 'running', { [second]: first, [orphaned]: first }],
      ['ready', 'running', { [first]: second, [orphaned]: second }],
    ] as const) {
      await run([old, web(2, suffix, second, [first, second, orphaned], status)])
      assert.deepEqual([forwards(), forwards(two)], [expected, expected], `${suffix} ${status}`)
    }
  })

  it('stay with a running predecessor until the successor starts for the first time', async () => {
    const { run, forwards } = pair()
    const created = web(1, '', remote, [first], 'created')
    await run([web(0, '', first, [], 'exited')], [created])
    assert.deepEqual(forwards(), { [first]: remote })
    await run([web(0, '', first)], [created])
    assert.deepEqual(forwards(), {})
  })

  it('include the address of a discarded successor, also after a restart, until another container has it', async () => {
    const commands = await pair().run([web(0, '', first), web(1, 'starting', second, [first])])
    const { run, forwards } = pair()
    await run([web(0, '', first)], [], rulesAfter(commands))
    assert.deepEqual(forwards(), { [second]: first })
    await run([web(0, '', first), inspected('shop', 'db', { shop_default: second })])
    assert.deepEqual(forwards(), {})
  })

  it('are never a gateway, an address that Docker assigns, or outside the network', async () => {
    const { one, two, run, forwards } = pair()
    const invalid = ['10.216.0.1', '10.216.0.96', '10.216.8.2', '-j ACCEPT']
    await run([], [web(1, '', remote, [...invalid, first])])
    assert.deepEqual(forwards(), { [first]: remote })
    const { meta, ...entry } = two.entry()
    const claim = (words: string) => `${digestOf('shop_default').slice(0, 12)} abc 9 ${words};`
    const claims = [
      `10.216.8.2 ${remote}`,
      `10.216.0.1 ${remote}`,
      `${second} ${first}`,
      `${remote} ${remote} 10.216.0.1 10.216.8.2`,
    ]
    await one.apply([{ ...entry, meta: { ...meta, 'claims-1': claims.map(claim).join('') } }], kernel, true)
    assert.deepEqual(forwards(), { [first]: remote })
  })

  it('are acknowledged for each phase', async () => {
    const { one, run } = pair()
    const acknowledged = async (suffix: string) => {
      await run([web(0, '', first)], [web(1, suffix, remote, [first])])
      return readNetworks(one.entry().meta)?.forwarded
    }
    const id = digestOf('1').slice(0, 12)
    assert.deepEqual(
      [await acknowledged('starting'), await acknowledged('ready')],
      [[`${id}.1@${first}/1`], [`${id}.1@${remote}/2`]],
    )
  })
})

describe('the rules for inherited addresses', () => {
  const [near, far] = [`${bridge} ${clients[0]}`, `rollcall ${clients[1]}`]
  const db = { ...web(7, '', remote, ['10.216.0.4']), Name: '/shop-db-1' }
  const applied = () => pair().run([web(1, '', second, [first, orphaned])], [db])

  it('translate new connections from the network, and pass none on to a third host', async () => {
    const chains = chainsOf(await applied())
    const cases: [string, string, Partial<Packet>, string][] = [
      [near, first, {}, `DNAT ${second}`],
      [far, first, {}, `DNAT ${second}`],
      [near, first, { '-p': 'udp', '--tcp-flags': false }, `DNAT ${second}`],
      [near, first, { '--tcp-flags': false }, 'RETURN'],
      [near, '10.216.0.4', {}, `DNAT ${remote}`],
      [far, '10.216.0.4', {}, 'RETURN'],
      ['rollcall 10.210.2.2', first, {}, 'RETURN'],
      [`br-wikidefault0 ${clients[0]}`, first, {}, 'RETURN'],
      [`eth0 ${clients[1]}`, first, {}, 'RETURN'],
    ]
    assert.deepEqual(
      cases.map(([from, to, more]) => [
        from,
        to,
        more,
        verdict(chains, 'ROLLCALL-NAMES', packet(from, `none ${to}`, more)),
      ]),
      cases,
    )
  })

  it('make the bridge answer ARP for the addresses that no container and no other host has', async () => {
    const routed = async (commands: Promise<Command[]>) =>
      inputOf(await commands, 'ip').flatMap((line) => /^route replace (\S+)\/32 /.exec(line)?.[1] ?? [])
    assert.deepEqual(await routed(applied()), [first, '10.216.0.4', orphaned])
    assert.deepEqual(await routed(pair().run([web(0, 'stopping', first), web(1, 'ready', second, [first])])), [])
  })

  it('reset an open connection to a predecessor that has ended, and no connection of a successor that is starting', async () => {
    const verdictFor = async (local: InspectedContainer[], to: string, more = {}) => {
      const open = packet(far, to, { '--ctstate': 'ESTABLISHED', ...more })
      return verdict(chainsOf(await pair().run(local)), 'ROLLCALL', open)
    }
    const [old, next] = [web(0, 'stopping', first), web(1, 'ready', second, [first])]
    assert.equal(await verdictFor([old, next], `${bridge} ${first}`), 'ACCEPT')
    assert.equal(await verdictFor([next], `rollcall ${first}`), 'REJECT tcp-reset')
    const created = web(1, 'starting', second, [first], 'created')
    assert.equal(await verdictFor([old, created], `${bridge} ${second}`, { '--ctdir': 'REPLY' }), 'ACCEPT')
  })

  it('lead no connection to a successor before its route into the tunnel is gone', async () => {
    const routes = [...kernel.routes, { subnet: subnet(second), device: 'rollcall', source: '10.216.0.1' }]
    const commands = await pair().run([web(1, 'ready', second, [first])], [], { routes })
    const steps = commands.flatMap(({ input }) => /route flush|-j DNAT/.exec(`${input}`)?.[0] ?? [])
    assert.deepEqual(steps, ['route flush', '-j DNAT'])
  })

  it('divert local frames before they translate, once, and until the last forward ends', async () => {
    const { run } = pair()
    const containers = [web(1, '', second, [first])]
    const commands = await run(containers)
    assert.deepEqual(
      commands
        .map(({ program }) => program)
        .filter((each) => /nft|iptables/.test(each))
        .slice(0, 2),
      ['nft', 'iptables-restore'],
    )
    const names = inputOf(commands, 'nft').flatMap((line) => /^add chain bridge rollcall (\S+)/.exec(line)?.[1] ?? [])
    const nftChains = names.map((name) => ({ family: 'bridge', table: 'rollcall', name, type: '', hook: '' }))
    const changes = async (local: InspectedContainer[], more = {}) =>
      inputOf(await run(local, [], { nftChains, ...more }), 'nft').filter((line) => line.includes(' bridge rollcall'))
    assert.deepEqual(await changes(containers), [])
    const bridges = [{ name: bridge, mac: '02:00:00:00:00:02', portsWithoutHairpin: [] }]
    assert.match(`${await changes(containers, { bridges })}`, /ether daddr set 02:00:00:00:00:02/)
    assert.deepEqual(await changes([]), ['delete table bridge rollcall'])
  })

  it('move UDP senders when the successor is ready and when the predecessor has ended, and no open TCP connection', async () => {
    const { run } = pair()
    const successor = web(1, 'ready', second, [first])
    await run([web(0, '', first)])
    const ready = await run([web(0, '', first), successor])
    assert.deepEqual(inputOf(ready, 'conntrack'), [`-D -p udp --orig-dst ${first}`])
    assert.deepEqual(inputOf(await run([successor], [], rulesAfter(ready)), 'conntrack'), [
      `-D -p udp --orig-src ${first}`,
    ])
  })

  it('move a UDP sender for which the host of an earlier predecessor has translated', async () => {
    const { run } = pair()
    const [earlier, old] = ['10.216.0.131', web(1, '', remote, ['10.216.0.131'])]
    const successor = web(2, 'ready', second, [remote, earlier])
    const ready = await run([successor], [old], rulesAfter(await run([], [old])))
    const reverseEntries = (commands: Command[]) =>
      inputOf(commands, 'conntrack').flatMap((line) => /--orig-src (\S+)/.exec(line)?.[1] ?? [])
    assert.deepEqual(reverseEntries(ready), [earlier])
    assert.deepEqual(reverseEntries(await run([successor], [old], rulesAfter(ready))), [])
    assert.deepEqual(reverseEntries(await run([successor], [], rulesAfter(ready))), [remote, earlier])
  })
})

describe('the names of a replaced container', () => {
  it('lead only to the containers that take traffic, on all hosts', async () => {
    const { one, two, run } = pair()
    for (const [old, next, expected] of [
      ['', 'starting', [first]],
      ['stopping', 'ready', [remote]],
      ['stopping', 'starting', []],
    ] as const) {
      await run([web(0, old, first)], [web(1, next, remote, [first])])
      for (const name of ['web', 'shop-web-1'])
        assert.deepEqual([await one.answer(clients[0], name), await two.answer(clients[1], name)], [expected, expected])
    }
    assert.equal(await one.answer(clients[0], '130.0.216.10.in-addr.arpa'), 'shop-web-1.shop_default')
  })
})

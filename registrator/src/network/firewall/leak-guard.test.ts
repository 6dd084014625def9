import assert from 'node:assert/strict'
import { emptyKernel, entry, routesOf, subnet } from '../../../test/network-host.ts'
import { subnetText } from '../../subnet.ts'
import { rangesToGuard } from '../host-plan.ts'
import { readRoutes, readUnreachable } from '../kernel-state.ts'
import { guardChain, guardRouteLines } from './leak-guard.ts'

const [pool, projectPool, block] = ['10.210.0.0/15', '10.212.0.0/14', '10.212.4.0/23']
const subnets = ['10.210.1.0/24', '10.210.2.0/24']

type Host = Partial<Record<'routes' | 'unreachable' | 'blocks', string[]>> & { peerAddress?: string }

function guarded({ routes = [], unreachable = [], blocks = [], peerAddress = '10.0.77.2' }: Host): string[] {
  const kernel = { ...emptyKernel, routes: routesOf(...routes), unreachable: unreachable.map(subnet) }
  return rangesToGuard(kernel, [entry(1), { ...entry(2), address: peerAddress }], blocks.map(subnet)).map(subnetText)
}

describe('the leak guard', () => {
  it('blocks the whole pool if no other route leads into it, except default routes', () => {
    const own = ['10.210.1.0/24 rollcall0', '10.210.2.0/24 rollcall']
    assert.deepEqual(guarded({ routes: [...own, '10.0.77.0/24 eth0', '0.0.0.0/1 tun0'] }), [pool])
    assert.deepEqual(guarded({ peerAddress: 'fd00::2' }), [pool])
  })

  it('blocks the pool of projects only once it is used, and then keeps blocking it', () => {
    assert.deepEqual(guarded({ unreachable: [pool] }), [pool])
    for (const use of [{ blocks: [block] }, { routes: [`${block} rollcall`] }, { unreachable: [projectPool] }])
      assert.deepEqual(guarded(use), [pool, projectPool])
  })

  it("blocks only the hosts' subnets in a pool that has another route or a host's public address", () => {
    const blocks = [block]
    assert.deepEqual(guarded({ blocks, routes: ['10.0.0.0/8 tun0'] }), [...subnets, block])
    assert.deepEqual(guarded({ blocks, routes: ['10.211.55.0/24 eth0'], unreachable: [pool] }), [
      ...subnets,
      projectPool,
    ])
    assert.deepEqual(guarded({ blocks, peerAddress: '10.215.0.7' }), [pool, block])
  })

  it('keeps blocking the subnet of a host that was removed', () => {
    const [vpn, removed] = ['10.0.0.0/8 tun0', '10.210.3.0/24']
    assert.deepEqual(guarded({ routes: [vpn, `${removed} rollcall`] }), [...subnets, removed])
    assert.deepEqual(guarded({ routes: [vpn], unreachable: [removed, ...subnets] }), [...subnets, removed])
  })

  it('gives up a former subnet that lies in a local network', () => {
    assert.deepEqual(guarded({ routes: ['10.211.0.0/16 eth1'], unreachable: ['10.211.3.0/24'] }), subnets)
  })

  it('adds a route before it deletes the route that it replaces', () => {
    assert.deepEqual(guardRouteLines([block, '10.210.1.0/24'].map(subnet), [pool, block].map(subnet)), [
      'route replace unreachable 10.210.1.0/24 metric 4210',
      'route delete unreachable 10.210.0.0/15 metric 4210',
    ])
  })

  it("recognizes its own routes, and leaves an operator's unreachable routes alone", () => {
    const shown = JSON.stringify([
      { type: 'unreachable', dst: pool, metric: 4210, flags: [] },
      { type: 'unreachable', dst: projectPool, flags: [] },
      { type: 'unreachable', dst: block, table: '52', metric: 4210, flags: [] },
    ])
    assert.deepEqual([readUnreachable(shown), readRoutes(shown)], [[subnet(pool)], []])
  })

  it("drops only the packets of the tunnel's containers for a subnet that another network has, too", () => {
    const kernel = { routes: routesOf('10.210.2.128/25 eth1', '10.0.0.0/8 tun0'), unreachable: [] }
    const { rules } = guardChain(subnets.map(subnet), kernel, ['-s 172.20.0.2/32 -i br-blog'], subnets.map(subnet))
    assert.deepEqual(
      rules.filter((rule) => rule.endsWith('DROP')),
      [
        '-d 10.210.1.0/24 -j DROP',
        '-d 10.210.2.0/24 -i rollcall0 -j DROP',
        '-s 172.20.0.2/32 -d 10.210.2.0/24 -i br-blog -j DROP',
        '-d 10.210.2.0/24 -m conntrack --ctorigdst 10.210.1.0/24 -j DROP',
      ],
    )
  })
})

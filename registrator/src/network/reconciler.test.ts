import assert from 'node:assert/strict'
import { readNetworks } from 'registry/spanning-networks'
import { dockerState, emptyKernel, entry, host, inspected, routesOf, settings } from '../../test/network-host.ts'
import { ContainerObserver } from './containers/container-observer.ts'
import type { NetworkContext } from './context.ts'
import { projectPlanner } from './host-by-host/project-plan.ts'
import type { Command } from './network-plan.ts'
import { Reconciler } from './reconciler.ts'

describe('the reconciler of networks that span hosts', () => {
  const containersAt = (last: number) => [
    inspected('shop', 'web', { shop_default: `10.216.0.${last}` }),
    inspected('wiki', 'web', { wiki_default: `10.216.8.${last}` }),
  ]
  const routes = routesOf('10.216.0.0/21 br-shopdefault0', '10.216.8.0/21 br-wikidefault0')

  /** Commands for the bridge of wiki fail. @returns what the host announces */
  async function announced(routesAfterFailure: typeof routes) {
    const other = host(containersAt(130), {}, 2)
    await other.apply([], { routes }, true)
    const kernel = { ...emptyKernel, routes }
    const tools = {
      ...{
        state: async () => ({ ...kernel }),
        publicKey: async () => '1',
        read: async () => '',
        write: async () => {},
      },
      async execute({ program, input }: Command) {
        if (program !== 'ip' || !`${input}`.includes('br-wikidefault0')) return
        kernel.routes = routesAfterFailure
        throw new Error('Cannot find device')
      },
    }
    const observer = new ContainerObserver({
      projectPlanner,
      docker: { subscribe: async () => false, state: async () => dockerState(containersAt(2)) },
      ...{ tools, projects: [], dnsAddress: '172.17.0.1', slotsFile: '', onChange() {}, now: () => 0 },
    })
    const reconciler = new Reconciler({
      ...{ ...settings, tools, maySpan: true, log() {}, now: () => 0 },
      docker: { guests: async () => [], needsMasquerade: async () => false },
      containers: { observer, names: { serve() {} }, lease: { hold() {} }, probe: { run() {} } },
    } as unknown as NetworkContext)
    await reconciler.reconcile(() => ({ ...settings, own: entry(1), others: [other.entry()] }))
    const { parts = [], routed = [] } = readNetworks(reconciler.meta) ?? {}
    return { parts: parts.map(({ name }) => name).sort(), routed: routed.map((key) => key.split('@')[1]) }
  }

  it('keeps the other networks connected when Docker removes a bridge during a round', async () => {
    assert.deepEqual(await announced(routes.slice(0, 1)), { parts: ['shop_default'], routed: ['10.216.0.128/25'] })
  })

  it('acknowledges no route after another failure', async () => {
    assert.deepEqual(await announced(routes), { parts: ['shop_default', 'wiki_default'], routed: [] })
  })
})

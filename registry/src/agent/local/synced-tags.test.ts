/** Tags of a service with `enableTagOverride`, which this agent and other clients of the catalog may change. */
import assert from 'node:assert/strict'
import { mapDisk } from '../../../test/agent/map-disk.ts'
import { service } from '../../../test/store/samples.ts'
import type { Io } from '../../io/io.ts'
import { Random } from '../../io/random.ts'
import type { NodeDefinition, ServiceDefinition } from '../../model.ts'
import { type Command, encodeCommand } from '../../store/command.ts'
import { Store } from '../../store/store.ts'
import { AcceptedRegistrations } from './accepted-registrations.ts'
import { CatalogSync } from './catalog-sync.ts'
import { noDefinitions } from './definitions.ts'
import { LocalState } from './local-state.ts'

const node: NodeDefinition = {
  id: '11111111-1111-4111-8111-111111111111',
  name: 'host1',
  address: '10.0.0.1',
  datacenter: 'dc1',
  taggedAddresses: null,
  meta: null,
}
const pg = (tags: string[], changes: Partial<ServiceDefinition> = {}) =>
  service('pg', { tags, port: 5432, enableTagOverride: true, ...changes })
const defined = (tags: string[]) => ({ ...noDefinitions, services: [{ service: pg(tags), checks: [] }] })

/** An agent with its disk, and the catalog. */
class Host {
  readonly files = new Map<string, string>()
  readonly #store = new Store()
  readonly #io: Io
  #local: LocalState | undefined
  #sync: CatalogSync | undefined

  constructor() {
    const { files } = this
    const disk = mapDisk(files)
    const clock = { now: () => 0, wall: () => 0 }
    this.#io = { disk, clock, random: new Random(1), log: () => {} } as unknown as Io
  }

  async start(definitions = noDefinitions): Promise<void> {
    await this.#local?.flush()
    const local = await LocalState.open(this.#io, { definitions, isFresh: this.#local === undefined })
    this.#local = local
    this.#sync = new CatalogSync({
      node,
      server: false,
      local,
      syncedTags: local.syncedTags,
      view: async () => this.#store,
      write: async (command) => this.#write(command),
      now: () => 0,
      log: () => {},
      outputInterval: 0,
      accepted: new AcceptedRegistrations(this.#io),
      acl: { ownKey: () => '', accessorOf: () => '', digest: String },
    })
  }

  async register(service: ServiceDefinition): Promise<void> {
    await this.#local?.registerService(service, [], false)
  }

  async reload(tags: string[]): Promise<void> {
    await this.#local?.applyDefinitions(defined(tags))
  }

  async sync(): Promise<void> {
    await this.#sync?.run()
  }

  /** Another client writes the catalog. */
  change(tags: string[], changes: Partial<ServiceDefinition> = {}): void {
    this.#write({ type: 'catalog.register', node, service: pg(tags, changes), checks: [] })
  }

  get service() {
    return this.#store.instances('pg').value[0]?.service
  }

  #write(command: Command): void {
    const result = this.#store.apply(this.#store.index + 1, encodeCommand(command))
    assert.ok('value' in result, JSON.stringify(result))
  }
}

async function host(...definitions: Parameters<Host['start']>): Promise<Host> {
  const made = new Host()
  await made.start(...definitions)
  return made
}

describe('tags of a service with enableTagOverride', () => {
  it('are those of its last registration, or of a later change in the catalog', async () => {
    const steps = {
      replica: (host: Host) => host.register(pg(['replica'])),
      master: (host: Host) => host.register(pg(['master'])),
      catalog: async (host: Host) => host.change(['theirs']),
      sync: (host: Host) => host.sync(),
      restart: (host: Host) => host.start(),
    }
    type Step = keyof typeof steps
    const names = Object.keys(steps) as Step[]
    let orders: Step[][] = [['replica', 'sync']]
    for (let length = 0; length < 4; length++) orders = orders.flatMap((order) => names.map((name) => [...order, name]))
    for (const order of orders) {
      const there = await host()
      let [registered, catalog, isNew] = ['', '', false]
      for (const step of order) {
        await steps[step](there)
        if (step === 'catalog') catalog = 'theirs'
        else if (step === 'sync') {
          if (isNew) catalog = registered
          isNew = false
        } else if (step !== 'restart') {
          registered = step
          isNew = true
        }
      }
      await there.sync()
      const expected = isNew ? registered : catalog
      assert.deepEqual(there.service?.tags, [expected], order.join(', '))
      await there.sync()
      assert.deepEqual(there.service?.tags, [expected], `${order.join(', ')}, and once more`)
    }
  })

  it('can be changed in the catalog, unlike its other fields', async () => {
    const there = await host()
    await there.register(pg(['replica'], { meta: { a: 'b' }, weights: { passing: 3, warning: 1 } }))
    await there.sync()
    const { createIndex, modifyIndex, ...before } = there.service!
    there.change(['theirs'], {
      port: 1,
      meta: null,
      address: '10.9.9.9',
      taggedAddresses: { wan: { address: 'x', port: 1 } },
    })
    await there.sync()
    const { createIndex: _created, modifyIndex: _modified, ...after } = there.service!
    assert.deepEqual(after, { ...before, tags: ['theirs'] })
  })

  it('replace those in the catalog when the configuration changes them, at a reload and at a start', async () => {
    const there = await host(defined(['one']))
    await there.sync()
    there.change(['theirs'])
    await there.reload(['one'])
    await there.sync()
    assert.deepEqual(there.service?.tags, ['theirs'])
    await there.reload(['two'])
    await there.sync()
    assert.deepEqual(there.service?.tags, ['two'])
    there.change(['theirs'])
    await there.start(defined(['two']))
    await there.sync()
    assert.deepEqual(there.service?.tags, ['theirs'])
    await there.start(defined(['three']))
    await there.sync()
    assert.deepEqual(there.service?.tags, ['three'])
  })

  it('of the configuration replace those in the catalog when enableTagOverride is new', async () => {
    const there = await host({
      ...noDefinitions,
      services: [{ service: pg(['one'], { enableTagOverride: false }), checks: [] }],
    })
    await there.sync()
    await there.start(defined(['two']))
    await there.sync()
    assert.deepEqual(there.service?.tags, ['two'])
  })

  it('of the configuration replace those in the catalog after the data directory was lost', async () => {
    const there = new Host()
    there.change(['of former times'])
    await there.start(defined(['one']))
    await there.sync()
    assert.deepEqual(there.service?.tags, ['one'])
  })

  it('stay as they are in the catalog when the file of synced tags is missing', async () => {
    for (const kept of [undefined, 'broken']) {
      const there = await host()
      await there.register(pg(['replica']))
      await there.sync()
      there.change(['theirs'])
      await there.start()
      if (kept === undefined) there.files.delete('services/told-tags')
      else there.files.set('services/told-tags', kept)
      await there.start()
      await there.sync()
      assert.deepEqual(there.service?.tags, ['theirs'])
      await there.register(pg(['master']))
      await there.sync()
      assert.deepEqual(there.service?.tags, ['master'])
    }
  })
})

import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { SimulatedDisk } from '../../../test/sim/disk.ts'
import { service } from '../../../test/store/samples.ts'
import { notAnsweredYetOutput, startingOutput } from '../../api/container-meta.ts'
import { minimumFormat } from '../../format-versions.ts'
import { checkRegistration } from '../../http/json/registration.ts'
import type { Io, ProbeOutcome } from '../../io/io.ts'
import { Random } from '../../io/random.ts'
import type { CheckResult, Millis, NodeDefinition } from '../../model.ts'
import { type Command, dated, encodeCommand } from '../../store/command.ts'
import { Store } from '../../store/store.ts'
import { AcceptedRegistrations } from './accepted-registrations.ts'
import { CatalogSync, differences, identityConflict, type LocalNode } from './catalog-sync.ts'
import { LocalState } from './local-state.ts'

const node: NodeDefinition = {
  id: '11111111-1111-4111-8111-111111111111',
  name: 'host1',
  address: '10.0.0.1',
  datacenter: 'dc1',
  taggedAddresses: { lan: '10.0.0.1' },
  meta: { rack: 'r1' },
}
const web = service('web', { id: 'web1', tags: ['a'] })
const check: CheckResult = {
  id: 'service:web1',
  name: 'web up',
  status: 'passing',
  notes: '',
  output: 'fine',
  serviceId: 'web1',
  type: 'ttl',
  definition: {},
}
const here = (changes: Partial<LocalNode> = {}): LocalNode => ({
  node,
  server: false,
  services: [],
  checks: [],
  outputMayWait: () => false,
  matched: new WeakMap(),
  syncedTags: { differ: () => false, record: () => {} },
  ...changes,
})
function sync(store: Store, state: LocalNode): string[] {
  const steps = differences(state, store.node('host1').value)
  for (const { command } of steps) {
    const result = store.apply(store.index + 1, encodeCommand(command))
    assert.ok('value' in result, JSON.stringify(result))
  }
  assert.deepEqual(differences(state, store.node('host1').value), [], 'once is enough')
  return steps.map(({ logMessage }) => logMessage)
}

describe('anti-entropy', () => {
  it('registers the node, its services with their checks, and checks of the node; then nothing', () => {
    const store = new Store()
    const disk: CheckResult = { ...check, id: 'disk', serviceId: '' }
    const done = sync(store, here({ services: [web], checks: [check, disk] }))
    assert.deepEqual(done, ['Synced node info', "Synced service 'web1'", "Synced check 'disk'"])
    assert.equal(store.instances('web').value[0]?.checks.length, 2)
  })

  it('corrects rows that differ, and removes those that are not registered here', () => {
    const store = new Store()
    sync(store, here({ services: [web, { ...web, id: 'web2' }], checks: [check] }))
    const done = sync(store, here({ services: [{ ...web, port: 81 }], checks: [{ ...check, status: 'critical' }] }))
    assert.deepEqual(done, ["Synced service 'web1'", "Deregistered service 'web2'"])
    const [instance] = store.instances('web').value
    assert.equal(instance?.service.port, 81)
    assert.equal(instance?.checks[0]?.status, 'critical')
  })

  it('writes the newer fields that the rows of a stored cluster lack, once its level is raised', () => {
    const store = new Store()
    const services = [{ ...web, socketPath: '/run/web.sock' }]
    const state = { services, checks: [{ ...check, serviceId: '', interval: '10s' }] }
    sync(store, here({ services: [web], checks: [{ ...check, serviceId: '' }] }))
    store.apply(store.index + 1, encodeCommand({ type: 'level.set', level: minimumFormat }))
    const done = sync(store, here(state))
    assert.deepEqual(done, ["Synced service 'web1'", "Synced check 'service:web1'"])
    assert.deepEqual(sync(store, here({ ...state, services: [web] })), ["Synced service 'web1'"])
  })

  it('writes the node anew when its datacenter was renamed, and leaves its services alone', () => {
    const store = new Store()
    sync(store, here({ services: [web] }))
    assert.deepEqual(sync(store, here({ node: { ...node, datacenter: 'home' }, services: [web] })), [
      'Synced node info',
    ])
    assert.equal(store.instances('web').value[0]?.node.datacenter, 'home')
  })

  it('does not touch serfHealth, nor the consul service of a server', () => {
    const store = new Store()
    const consul = { ...web, id: 'consul', name: 'consul' }
    const serfHealth = { ...check, id: 'serfHealth', serviceId: '', type: '' }
    store.apply(1, encodeCommand({ type: 'catalog.register', node, service: consul, checks: [serfHealth] }))
    assert.deepEqual(sync(store, here({ server: true })), [])
    assert.deepEqual(sync(store, here()), ["Deregistered service 'consul'"])
  })

  it('never writes the rows of the leader, whatever is registered here', () => {
    const store = new Store()
    const consul = { ...web, id: 'consul', name: 'consul', port: 8300 }
    const serfHealth = { ...check, id: 'serfHealth', serviceId: '', type: '' }
    store.apply(1, encodeCommand({ type: 'catalog.register', node, service: consul, checks: [serfHealth] }))
    const ours = [{ ...serfHealth, type: 'ttl', status: 'critical' }]
    assert.deepEqual(sync(store, here({ server: true, services: [{ ...consul, port: 1 }], checks: ours })), [])
    assert.deepEqual(sync(store, here({ services: [{ ...consul, port: 1 }], checks: ours })), [
      "Synced service 'consul'",
    ])
  })

  it('writes nothing while a live agent has the same name or id', () => {
    const store = new Store()
    const serfHealth = { ...check, id: 'serfHealth', serviceId: '', type: '' }
    const report = (index: number, status: string) =>
      store.apply(index, encodeCommand({ type: 'catalog.register', node, checks: [{ ...serfHealth, status }] }))
    report(1, 'passing')
    assert.equal(identityConflict(node, store), undefined)
    const other = { ...node, id: '22222222-2222-4222-8222-222222222222' }
    matchSnapshot(identityConflict(other, store) ?? '')
    matchSnapshot(identityConflict({ ...node, name: 'host9' }, store) ?? '')
    report(2, 'critical')
    assert.equal(identityConflict(other, store), undefined)
    assert.equal(identityConflict({ ...node, name: 'host9' }, store), undefined)
  })

  it('keeps tags that were changed in the catalog if the service has enableTagOverride, and nothing else', () => {
    const store = new Store()
    const overridable = { ...web, enableTagOverride: true }
    sync(store, here({ services: [overridable] }))
    const changed = { ...overridable, tags: ['theirs'], port: 9 }
    store.apply(9, encodeCommand({ type: 'catalog.register', node, service: changed, checks: [] }))
    sync(store, here({ services: [overridable] }))
    const [instance] = store.instances('web').value
    assert.deepEqual(instance?.service.tags, ['theirs'])
    assert.equal(instance?.service.port, 80)
  })

  it('delays a change of output alone, but neither the first output nor a change of status', () => {
    const store = new Store()
    const there = () => store.node('host1').value
    sync(store, here({ services: [web], checks: [{ ...check, output: '' }] }))
    sync(store, here({ services: [web], checks: [check], outputMayWait: () => true }))
    assert.equal(there()?.checks[0]?.output, check.output)
    const waiting = here({ services: [web], checks: [{ ...check, output: 'still' }], outputMayWait: () => true })
    assert.deepEqual(differences(waiting, there()), [])
    const failing = { ...check, output: 'broken', status: 'critical' }
    assert.equal(differences({ ...waiting, checks: [failing] }, there()).length, 1)
  })

  it('does not delay the output with which a default check begins to count or ceases to, nor the end of a start', () => {
    const store = new Store()
    for (const output of [notAnsweredYetOutput, 'connected', notAnsweredYetOutput, startingOutput, 'refused']) {
      sync(store, here({ services: [web], checks: [{ ...check, output }], outputMayWait: () => true }))
      assert.equal(store.node('host1').value?.checks[0]?.output, output)
    }
  })

  it('treats null and {} as equal, or a node would be written again and again', () => {
    const store = new Store()
    sync(store, here({ node: { ...node, meta: {} } }))
    assert.deepEqual(differences(here({ node: { ...node, meta: null } }), store.node('host1').value), [])
  })
})

describe('the catalog while an agent restarts', () => {
  let disk = new SimulatedDisk(new Random(1)).open()
  let store = new Store()
  let now = 0
  let probed: ProbeOutcome = { status: 'passing', output: 'connected' }
  beforeEach(() => {
    disk = new SimulatedDisk(new Random(1)).open()
    store = new Store()
    write({ type: 'level.set', level: minimumFormat })
  })
  const write = (command: Command) => store.apply(store.index + 1, encodeCommand(dated(command, now)))

  /** A process of the agent, which reads from the disk what is registered. */
  async function start(log: Io['log'] = () => {}) {
    const io = {
      disk,
      clock: { now: () => now, wall: () => now },
      random: new Random(1),
      log: () => {},
      probe: async () => probed,
    } as Partial<Io> as Io
    const local = await LocalState.open(io)
    const sync = new CatalogSync({
      ...{ node, server: false, local, syncedTags: local.syncedTags, log, now: () => now, outputInterval: 0 },
      view: async () => store,
      write: async (command) => write(command),
      accepted: new AcceptedRegistrations(io),
      acl: { ownKey: () => '', accessorOf: () => '', digest: String },
    })
    const run = async (time: Millis) => {
      for (const end = now + time; now < end; now += 100) {
        local.tick(now)
        await new Promise((resolve) => setImmediate(resolve))
      }
      await sync.run()
    }
    return { local, sync, run }
  }
  const statuses = () => store.nodeChecks(node.name).value.map(({ id, status, output }) => `${id} ${status} ${output}`)

  it('says why the catalog changes: what the client said, or what the comparison found', async () => {
    const { local, run } = await start()
    const causes = () => [...store.clusterEvents().value].map(({ kind, cause }) => `${kind}: ${cause}`)
    const compare = async () => {
      await run(0)
      now += 600_000
    }
    await local.registerService(web, [], false, 'container web started')
    await compare()
    await local.registerService({ ...web, port: 81 }, [], false, 'container web started again')
    await compare()
    write({ type: 'catalog.deregister', node: node.name, serviceId: web.id, cause: 'by mistake' })
    write({ type: 'catalog.register', node, service: { ...web, id: 'other' }, checks: [] })
    now += 600_000
    await compare()
    await local.deregisterService(web.id, 'container web exited')
    await compare()
    assert.deepEqual(
      [...store.clusterEvents().value].map(({ kind }) => kind.replace('service-', '')),
      ['deregistered', 'deregistered', 'registered', 'registered', 'deregistered', 'changed', 'registered'],
    )
    matchSnapshot(causes())
  })

  it('keeps the status of each check until its first result, which comes soon', async () => {
    const checks = [
      checkRegistration({ ID: 'tcp', Name: 'tcp', TCP: 'x:1', Interval: '5m', FailuresBeforeCritical: 2 }),
      checkRegistration({ ID: 'alias', Name: 'alias', AliasService: 'web1' }),
    ].map((each) => ({ ...each, serviceId: each.id === 'tcp' ? 'web1' : '' }))
    const first = await start()
    await first.local.registerService(web, checks.slice(0, 1), false)
    await first.local.registerCheck(checks[1]!)
    await first.run(0)
    assert.deepEqual(statuses(), ['alias critical Aliased check "tcp" failing: ', 'tcp critical '])
    await first.run(300_000)
    const settled = ['alias passing All checks passing.', 'tcp passing connected']
    assert.deepEqual(statuses(), settled)

    const { index } = store
    const second = await start()
    second.local.tick(now)
    // A client may register it again before this agent has found the leader, with another definition.
    await second.local.registerCheck({ ...checks[0]!, notes: '', deregisterServiceAfter: 60_000 })
    await second.run(0)
    assert.deepEqual(statuses(), settled)
    assert.equal(store.index, index, 'nothing was written')
    assert.deepEqual(
      second.local.checks().map(({ result }) => result.status),
      ['passing', 'passing'],
    )

    // The service has ended meanwhile.
    probed = { status: 'critical', output: 'refused' }
    await second.run(5000)
    assert.deepEqual(statuses(), settled, 'one failure does not count')
    await second.run(300_000)
    assert.match(statuses()[1]!, /^tcp critical refused/)
    const third = await start()
    await third.run(0)
    assert.match(statuses()[1]!, /^tcp critical refused/)
    probed = { status: 'passing', output: 'connected' }
    await third.run(5000)
    assert.deepEqual(statuses(), settled)
  })
})

import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { SimulatedDisk } from '../../../test/sim/disk.ts'
import { service } from '../../../test/store/samples.ts'
import { AclNotFound, PermissionDenied } from '../../errors.ts'
import type { CheckDefinition } from '../../health/check-definition.ts'
import type { Io } from '../../io/io.ts'
import { Random } from '../../io/random.ts'
import type { NodeDefinition } from '../../model.ts'
import { type Command, encodeCommand } from '../../store/command.ts'
import { Store } from '../../store/store.ts'
import type { AgentTokenSecrets } from '../acl/agent-tokens.ts'
import { AcceptedRegistrations } from './accepted-registrations.ts'
import { CatalogSync } from './catalog-sync.ts'
import { type Definitions, noDefinitions } from './definitions.ts'
import { LocalState } from './local-state.ts'

const cipher = { sha256: (text: string) => `key of ${text}` } as Io['cipher']
const node: NodeDefinition = {
  id: '',
  name: 'n1',
  address: '10.0.0.1',
  datacenter: 'dc1',
  taggedAddresses: null,
  meta: null,
}
const disk: CheckDefinition = {
  ...{ id: 'disk', name: 'disk', notes: '', serviceId: '', initialStatus: 'passing', initialOutput: '' },
  ...{ how: { type: 'ttl', ttl: 1e9 }, deregisterServiceAfter: 0, outputMax: 100 },
} as unknown as CheckDefinition

describe('tokens of registrations', () => {
  const files = new SimulatedDisk(new Random(1))
  const store = new Store()
  /** The writes that were tried: what, and with which token. */
  const asked: string[] = []
  const logged: [string, Record<string, unknown> | undefined][] = []
  /** The refusal that each token gets. */
  let refusals: Record<string, 'denied' | 'gone'>

  async function start(own: AgentTokenSecrets = {}, definitions: Definitions = noDefinitions) {
    const log: Io['log'] = (level, _area, message, fields) => {
      if (level === 'warn') logged.push([message, fields])
    }
    const io = {
      disk: files.open(),
      clock: { now: () => 0, wall: () => 0 },
      random: new Random(1),
      log,
      cipher,
    } as Partial<Io>
    const local = await LocalState.open(io as Io, { definitions })
    const write = async (command: Command, token: string) => {
      const subject =
        command.type === 'catalog.deregister' ? `-${command.serviceId ?? command.checkId}` : subjectOf(command)
      asked.push(`${subject} ${token}`)
      if (refusals[token] === 'denied') throw new PermissionDenied()
      if (refusals[token] === 'gone') throw new AclNotFound()
      store.apply(store.index + 1, encodeCommand(command))
    }
    const sync = new CatalogSync({
      ...{ node, server: false, local, syncedTags: local.syncedTags, now: () => 0, log, outputInterval: 0 },
      accepted: new AcceptedRegistrations(io as Io),
      acl: {
        digest: String,
        ownKey: (kind) => own[kind === 'work' ? 'agent' : kind] ?? '',
        accessorOf: (key) => `accessor of ${key}`,
      },
      view: async () => store,
      write,
    })
    asked.splice(0)
    logged.splice(0)
    return { local, sync }
  }
  function subjectOf(command: Command): string {
    if (command.type !== 'catalog.register') return command.type
    return command.service?.id ?? command.checks[0]?.id ?? 'node'
  }
  beforeEach(() => {
    refusals = {}
  })

  it("a service is written with the token it was registered with, after a restart too, and the node with the agent's", async () => {
    const { local } = await start()
    await local.registerService(service('web'), [], false, '', 'w')
    await local.registerCheck(disk, 'c')
    await local.registerService(service('db'), [], false)
    const again = await start({ agent: 'a', default: 'd' })
    await again.sync.run()
    assert.deepEqual(asked.sort(), ['db d', 'disk c', 'node a', 'web w'])
    assert.equal(JSON.stringify([again.local.services(), again.local.checks()]).includes('"w"'), false)
  })

  it('one that is not allowed is logged, holds up no other, and is tried again', async () => {
    refusals = { x: 'denied' }
    const { local, sync } = await start({ agent: 'a', default: 'd' })
    await local.registerService(service('late'), [], false, '', 'x')
    await local.registerService(service('other'), [], false)
    await sync.run()
    assert.deepEqual(asked, ['late x', 'other d'])
    assert.partialDeepStrictEqual(logged, [
      ['Service registration blocked by ACLs', { service: 'late', accessorID: 'accessor of x' }],
    ])
    matchSnapshot(logged)
    refusals = {}
    await sync.run()
    assert.deepEqual(asked, ['late x', 'other d', 'late x'])
  })

  it("what was deregistered is removed with the agent's token when that of the registration is gone", async () => {
    refusals = { w: 'gone', d: 'denied' }
    const { local, sync } = await start({ agent: 'a', default: 'd' })
    await local.deregisterService('web')
    await sync.run()
    assert.deepEqual(asked, ['-web w', '-web a'])
    assert.deepEqual([store.instances('web').value, logged], [[], []])
    // Nobody remembers the token after a restart.
    await local.deregisterService('late')
    const again = await start({ agent: 'a', default: 'd' })
    await again.sync.run()
    assert.deepEqual(asked, ['-late d', '-late a'])
  })

  it("a check of the node goes on with the agent's token when its own is gone", async () => {
    const { local, sync } = await start({ agent: 'a' })
    await sync.run()
    refusals = { c: 'gone' }
    await local.updateTtl('disk', 'critical', 'full')
    await sync.run()
    assert.deepEqual(asked, ['disk c', 'disk a'])
  })

  it('the log says to register again what has a token that does not exist', async () => {
    refusals = { y: 'gone' }
    const { local, sync } = await start({ agent: 'a' })
    await local.registerService(service('new'), [], false, '', 'y')
    await sync.run()
    matchSnapshot(logged[0]?.[1]?.remedy)
    await local.deregisterService('new')
  })

  it('services of files have their own token, that for files, or the default one', async () => {
    const services = ['f1', 'f2'].map((name) => ({ service: service(name), checks: [] }))
    const tokens = { services: new Map([['f1', 'own']]), checks: new Map<string, string>() }
    const { sync } = await start({ default: 'd', files: 'f' }, { services, checks: [], tokens })
    await sync.run()
    assert.deepEqual(asked.sort(), ['f1 key of own', 'f2 f'])
  })
})

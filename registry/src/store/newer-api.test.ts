import assert from 'node:assert/strict'
import { aclToken, aclUuid, authMethod, bytesOf, check, EventLog, node, service } from '../../test/store/samples.ts'
import { readOnlyPolicyId } from '../acl/model.ts'
import type { Command } from './command.ts'
import { newerApiFormat } from './migrations/log-levels.ts'
import { Store } from './store.ts'

const ofService = { socketPath: '/run/s', ports: [{ name: 'http', port: 80, isDefault: true }] }
const registration: Command = {
  type: 'catalog.register',
  node: node('n1'),
  service: service('web', ofService),
  checks: [check('c', { interval: '10s' })],
}
const method = authMethod('ci')
const rule = {
  id: aclUuid(9),
  method: 'ci',
  description: '',
  selector: '',
  bindType: 'service',
  bindName: 'a',
  bindVariable: '',
}
const entry = { kind: 'service-defaults', name: 'web', json: '{"Protocol":"http"}' }
const rows = [
  { type: 'acl.method.set', method },
  { type: 'acl.rule.set', rule, create: true },
  { type: 'acl.token.set', token: aclToken(1, { authMethod: 'ci', name: 'job' }), create: true },
  { type: 'config.set', entry },
] as const

function filled() {
  const log = new EventLog(newerApiFormat)
  for (const command of [registration, ...rows]) assert.deepEqual(log.apply(command), { value: true })
  return log
}

describe('the level that stores what programs of newer Consuls write', () => {
  it('below it, newer fields change no byte of the state, as when the log was written', () => {
    const [given, plain] = [new EventLog(newerApiFormat - 1), new EventLog(newerApiFormat - 1)]
    given.apply(registration)
    given.apply(rows[2])
    plain.register(node('n1'), service('web'), check('c'))
    plain.apply({ type: 'acl.token.set', token: aclToken(1), create: true })
    assert.deepEqual(bytesOf(given.store.snapshot()), bytesOf(plain.store.snapshot()))
  })

  it('a state of the level before rises to it, and gets the policy that reads everything', () => {
    const log = new EventLog(newerApiFormat - 1)
    log.apply({ type: 'acl.token.set', token: aclToken(1), create: true })
    const store = new Store()
    store.restore(log.store.snapshot())
    assert.equal(store.acl.policy(readOnlyPolicyId), undefined)
    const raised = { type: 'level.set', level: newerApiFormat } as const
    store.apply(100, new Uint8Array(), raised)
    assert.equal(store.acl.policyByName('builtin/global-read-only')?.id, readOnlyPolicyId)
    assert.deepEqual([store.acl.index, store.acl.tokens().length], [100, 2])
  })

  it('replicas agree after the rise, whether or not they came from a snapshot since an archive was restored', () => {
    const log = new EventLog(newerApiFormat - 1)
    log.apply({ type: 'replacement.add', id: 'r', part: 0, rows: [], pairs: [] })
    log.apply({ type: 'replacement.take', id: 'r', parts: 1 })
    const copy = new Store()
    copy.restore(log.store.snapshot())
    for (const store of [log.store, copy])
      store.apply(100, new Uint8Array(), { type: 'level.set', level: newerApiFormat })
    assert.deepEqual(bytesOf(copy.snapshot()), bytesOf(log.store.snapshot()))
  })

  it('snapshots and restored archives have all of it', () => {
    const copy = new Store()
    copy.restore(filled().store.snapshot())
    const restored = new EventLog(newerApiFormat)
    restored.apply({ type: 'replacement.add', id: 'r', part: 0, rows: [...rows.toReversed(), registration], pairs: [] })
    assert.deepEqual(restored.apply({ type: 'replacement.take', id: 'r', parts: 1 }), { value: true })
    for (const store of [copy, restored.store]) {
      assert.partialDeepStrictEqual(store.node('n1').value, { services: [ofService], checks: [{ interval: '10s' }] })
      assert.partialDeepStrictEqual(
        [store.acl.authMethods(), store.acl.bindingRules(), store.configEntries().value],
        [[method], [rule], [entry]],
      )
      assert.equal(store.acl.token(aclToken(1).accessor)?.name, 'job')
      assert.ok(store.acl.policy(readOnlyPolicyId))
    }
  })

  it('an auth method takes its rules and tokens with it', () => {
    const log = filled()
    log.apply({ type: 'acl.token.set', token: aclToken(2), create: true })
    log.apply({ type: 'acl.method.delete', name: 'ci' })
    const { acl } = log.store
    assert.deepEqual([acl.bindingRules(), acl.token(aclToken(1).accessor), acl.tokens().length], [[], undefined, 2])
  })

  it('a configuration entry is set and deleted with check-and-set', () => {
    const log = filled()
    const { modifyIndex } = log.store.configEntry(entry.kind, entry.name).value!
    const results = [
      log.apply({ type: 'config.set', entry, cas: 0 }),
      log.apply({ type: 'config.set', entry: { ...entry, json: '{}' }, cas: 0 }),
      log.apply({ type: 'config.delete', ...entry, cas: modifyIndex + 1 }),
      log.apply({ type: 'config.delete', ...entry, cas: modifyIndex }),
    ]
    assert.deepEqual(results, [{ value: true }, { value: false }, { value: false }, { value: true }])
    assert.deepEqual(log.store.configEntries().value, [])
  })
})

import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import * as fc from 'fast-check'
import { anyCommand, Log, node, questions, sessionUuid, shown } from '../../../../test/store/samples.ts'
import type { Command } from '../../../store/command.ts'
import type { Store } from '../../../store/store.ts'
import { StateReader, statePieces } from './state-records.ts'

const digest = (text: string) => hash('sha256', text)

/** The state of `store`, restored into a new log. */
function restored(store: Store, cut = Number.POSITIVE_INFINITY): Log {
  const log = new Log()
  log.set('before', 'YQ==')
  const reader = new StateReader('dc1', digest)
  const parts = []
  for (const piece of statePieces(store.exportState(), digest)) {
    for (let at = 0; at < piece.length; at += cut) parts.push(...reader.add(piece.subarray(at, at + cut)))
  }
  parts.push(reader.finish())
  const commands: Command[] = parts.map((part, at) => ({ type: 'replacement.add', id: 'x', part: at, ...part }))
  for (const command of [...commands, { type: 'replacement.take' as const, id: 'x', parts: parts.length }]) {
    assert.deepEqual(log.apply(command), { value: true })
  }
  return log
}

const withoutStamps = (text: string) => text.replaceAll(/"(create|modify)Index":\d+/g, '""')

describe('the state in records of Consul', () => {
  it('is the same state when it is read again, whatever it went through, at one index', async () => {
    await fc.assert(
      fc.property(fc.array(anyCommand, { maxLength: 30 }), (commands) => {
        const log = new Log()
        for (const command of commands) log.apply(command)
        const again = restored(log.store)
        for (const { ask, topic } of questions) {
          // Records of Consul have no events, no network peers, and no access control that was never used. The cluster keeps its own.
          if (['clusterEvents', 'networkPeers', 'acl'].includes(topic.kind)) continue
          assert.equal(withoutStamps(shown(ask(again.store))), withoutStamps(shown(ask(log.store))))
          assert.equal(ask(again.store).index, again.last)
        }
      }),
    )
  })

  it('has the naming of containers, which is by image where an archive does not say', () => {
    for (const scheme of ['image', 'both', 'project'] as const) {
      const log = new Log()
      log.apply({ type: 'naming.set', scheme })
      assert.equal(restored(log.store).store.naming.scheme, scheme)
    }
  })

  it('has the setting for default checks', () => {
    for (const isOn of [true, false]) {
      const log = new Log()
      log.apply({ type: 'defaultChecks.set', isOn })
      assert.equal(restored(log.store).store.hasDefaultChecks, isOn)
    }
  })

  it('may be cut anywhere', () => {
    const log = new Log()
    log.register(node('n1', { meta: { __proto__: 'a' } as never }))
    log.begin({ ...sessionOf(0), lockDelay: 15e9 })
    log.set('long', Buffer.alloc(1000, 7).toString('base64'), { flags: '18446744073709551615' })
    log.lock('lock', sessionUuid(0))
    for (const cut of [1, 7, 100]) {
      const { store } = restored(log.store, cut)
      assert.equal(withoutStamps(shown(store.kvWithPrefix(''))), withoutStamps(shown(log.store.kvWithPrefix(''))))
      assert.deepEqual(store.session(sessionUuid(0)).value?.lockDelay, 15e9)
    }
  })
})

function sessionOf(number: number) {
  return {
    id: sessionUuid(number),
    name: '',
    node: 'n1',
    behavior: 'release' as const,
    ttl: '',
    lasts: 0,
    nodeChecks: [],
    serviceChecks: null,
    checks: null,
  }
}

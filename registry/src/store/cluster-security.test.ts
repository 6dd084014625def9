import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { Command } from './command.ts'
import { encodeCommand, Store } from './store.ts'

const authority = { certificate: 'PEM', privateKey: 'KEY' }
const joinToken = {
  id: '6d1c9a34-1c5e-4d1c-9a70-0d2ce7b1a001',
  hash: 'ab',
  role: 'server',
  expires: 1000,
  uses: 2,
} as const

describe('the protection of a cluster', () => {
  let store: Store
  let index: number
  const apply = (command: Command) => store.apply(++index, encodeCommand(command))

  beforeEach(() => {
    store = new Store()
    index = 0
    apply({ type: 'level.set', level: 4 })
  })

  it('begins once, and never goes back', () => {
    matchSnapshot(apply({ type: 'security.advance', stage: 2 }))
    const security = { stage: 1, target: 4, authority, gossipKey: 'k' } as const
    assert.deepEqual(apply({ type: 'security.begin', security }), { value: true })
    matchSnapshot(apply({ type: 'security.begin', security }))
    assert.deepEqual(apply({ type: 'security.advance', stage: 3 }), { value: true })
    assert.deepEqual(apply({ type: 'security.advance', stage: 2 }), { value: false })
    assert.equal(store.security.security?.stage, 3)
  })

  it('a join token lets in as many hosts as it says', () => {
    apply({ type: 'security.addJoinToken', joinToken })
    const use = () => apply({ type: 'security.useJoinToken', id: joinToken.id })
    assert.deepEqual([use(), use(), use()], [{ value: true }, { value: true }, { value: false }])
    assert.deepEqual(store.security.joinTokens, [])
  })

  it('is part of a snapshot', () => {
    apply({ type: 'security.begin', security: { stage: 1, target: 4, authority } })
    apply({ type: 'security.addJoinToken', joinToken })
    const restored = new Store()
    restored.restore(store.snapshot())
    assert.deepEqual(restored.security, store.security)
  })
})

import assert from 'node:assert/strict'
import { autopilotDefault } from '../model.ts'
import type { Command } from './command.ts'
import { namingFormat } from './migrations/log-levels.ts'
import { encodeCommand, Store } from './store.ts'

function storeAfter(...commands: Command[]): Store {
  const store = new Store()
  for (const command of commands) store.apply(store.index + 1, encodeCommand(command))
  return store
}

const raise: Command = { type: 'level.set', level: namingFormat }
const firstDuty: Command = { type: 'autopilot.set', configuration: autopilotDefault, initial: true }

function restored(store: Store, formatMax?: number): Store {
  const copy = new Store(formatMax)
  copy.restore(store.snapshot())
  return copy
}

describe('the naming of containers in the store', () => {
  it('is by project in a cluster that begins at its level, and stays by image in one that rises to it', () => {
    assert.equal(storeAfter(raise, firstDuty).naming.scheme, 'project')
    const former = restored(storeAfter({ type: 'level.set', level: namingFormat - 1 }, firstDuty), namingFormat - 1)
    const upgraded = restored(former)
    upgraded.apply(upgraded.index + 1, encodeCommand(raise))
    assert.equal(restored(upgraded).naming.scheme, 'image')
  })

  it('is in snapshots with the programs that asked for former names, each of them once', () => {
    const use = { node: 'host1', name: 'postgres', client: '172.17.0.2 by DNS' }
    const uses = [1, 2].map((askedAt): Command => ({ type: 'naming.use', ...use, askedAt }))
    const store = storeAfter(raise, { type: 'naming.set', scheme: 'both' }, ...uses)
    assert.deepEqual(restored(store).naming, { scheme: 'both', uses: [{ ...use, askedAt: 2 }] })
  })
})

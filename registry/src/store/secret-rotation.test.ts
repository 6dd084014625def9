import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import type { RotationPhase } from '../api/plugin/rotation.ts'
import { BadRequest, TooNew } from '../errors.ts'
import { type Command, decodeCommand } from './command.ts'
import { rotationFormat } from './secret-rotation.ts'
import { canHaveSecrets, commandWithoutSecrets } from './secrets.ts'
import { encodeCommand, Store } from './store.ts'

const sha256 = (text: string) => text
const one = { id: 'id-1', name: 'host1' }
const two = { id: 'id-2', name: 'host2' }
const next = { authority: { certificate: 'new CA', privateKey: 'secret new key' }, gossipKey: 'secret new gossip' }
const begin = (number: number): Command => ({ type: 'security.beginRotation', number, next, members: [one, two] })

describe("the rotation of a cluster's secrets in the state", () => {
  let store: Store
  const apply = (command: Command) => store.apply(store.index + 1, encodeCommand(command))
  const security = () => store.security.security ?? assert.fail('not secured')
  const advance = (number: number, ...phases: RotationPhase[]) =>
    phases.map((phase) => apply({ type: 'security.advanceRotation', number, phase }))
  const finish = (number: number) => advance(number, 'switching', 'switched', 'retiring', 'idle')
  const lostNames = () => security().lostServers?.map(({ name }) => name) ?? []

  // Release 0.9.0 wrote the file: a secured cluster with the CA "old CA" and one join token.
  beforeEach(() => {
    store = new Store()
    store.restore([readFileSync(new URL('../../test/data/snapshots/level-9.bin', import.meta.url))])
    assert.equal(store.level, 9)
    apply({ type: 'level.set', level: rotationFormat })
  })

  it('voids the join tokens at its beginning', () => {
    assert.equal(store.security.joinTokens.length, 1)
    apply(begin(1))
    assert.deepEqual(store.security.joinTokens, [])
  })

  it('issues with the old CA until it switches, and forgets the old CA when it retires', () => {
    apply(begin(1))
    assert.equal(security().authority.certificate, 'old CA')
    advance(1, 'switching')
    assert.deepEqual(security().authority, next.authority)
    assert.equal(security().gossipKey, next.gossipKey)
    assert.equal(security().rotation?.formerAuthority, 'old CA')
    advance(1, 'switched', 'retiring')
    assert.doesNotMatch(JSON.stringify(store.security), /old/)
  })

  it('ignores a command that is repeated, late or early', () => {
    apply(begin(1))
    const ignored = [apply(begin(1)), apply(begin(2)), ...advance(1, 'retiring'), ...advance(2, 'switching')]
    finish(1)
    ignored.push(apply(begin(1)), ...advance(1, 'switching'))
    assert.deepEqual(ignored, Array(6).fill({ value: false }))
  })

  it('remembers a lost server, also if the name joins again, until a later rotation has ended', () => {
    apply({ type: 'security.addServer', server: two })
    apply(begin(1))
    apply({ type: 'security.removeHost', id: two.id, isLost: true })
    assert.deepEqual(security().rotation?.members, [one])
    apply({ type: 'security.addServer', server: { ...two, id: 'id-3' } })
    finish(1)
    assert.deepEqual(lostNames(), ['host2'])
    apply(begin(2))
    advance(2, 'switching', 'switched', 'retiring')
    assert.deepEqual(lostNames(), ['host2'])
    advance(2, 'idle')
    assert.deepEqual(lostNames(), [])
  })

  it('counts neither a server that leaves nor a client agent as lost', () => {
    apply({ type: 'security.addServer', server: one })
    apply({ type: 'security.removeHost', id: one.id, isLost: false })
    apply({ type: 'security.removeHost', id: two.id, isLost: true })
    assert.deepEqual(lostNames(), [])
  })

  it('gives observers the same state from the log as from a snapshot, without a secret', () => {
    const observer = new Store()
    observer.restore(store.snapshotWithoutSecrets(sha256))
    const commands: Command[] = [
      { type: 'security.addServer', server: one },
      { type: 'security.removeHost', id: one.id, isLost: true },
      begin(1),
      { type: 'security.advanceRotation', number: 1, phase: 'switching', tokensSince: 7 },
    ]
    for (const command of commands) {
      apply(command)
      const data = encodeCommand(command)
      observer.apply(store.index, canHaveSecrets(data) ? commandWithoutSecrets(data, sha256) : data)
      const latecomer = new Store()
      latecomer.restore(store.snapshotWithoutSecrets(sha256))
      assert.deepEqual(latecomer.security, observer.security)
      assert.doesNotMatch(JSON.stringify(observer.security), /secret/)
    }
  })

  it('is part of a snapshot, which a build without its format refuses', () => {
    apply(begin(1))
    const copy = new Store()
    copy.restore(store.snapshot())
    assert.deepEqual(copy.security, store.security)
    assert.throws(() => new Store(rotationFormat - 1).restore(store.snapshot()), TooNew)
  })

  it('refuses malformed commands', () => {
    const malformed = [
      { ...begin(1), members: [{ id: 7 }] },
      { ...begin(1), next: { ...next, stage: 1 } },
      { type: 'security.advanceRotation', number: 1, phase: 'toString' },
      { type: 'security.removeHost', id: one.id },
    ]
    for (const command of malformed) assert.throws(() => decodeCommand(encodeCommand(command as Command)), BadRequest)
  })
})

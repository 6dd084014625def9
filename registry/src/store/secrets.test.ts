import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import * as fc from 'fast-check'
import { aclToken, anyLog, bytesOf, Log, preparedQuery } from '../../test/store/samples.ts'
import { secretHash } from '../acl/secret-hash.ts'
import { newestFormat } from '../format-versions.ts'
import { encodeCommand } from './command.ts'
import { canHaveSecrets, commandWithoutSecrets } from './secrets.ts'
import { Store } from './store.ts'

const sha256 = (text: string) => hash('sha256', text)
const hashOf = (secret: string) => secretHash(sha256, secret)

describe('a store without secrets', () => {
  it('goes on like that of a server, from the log or from a snapshot, and never has one', async () => {
    let sent = 0
    await fc.assert(
      fc.property(anyLog, fc.nat({ max: 60 }), (commands, joinsAt) => {
        const server = new Log()
        const observer = new Store()
        for (const [at, command] of commands.entries()) {
          const data = encodeCommand(command)
          const index = server.next++
          const result = server.store.apply(index, data)
          if (at < joinsAt) continue
          if (at === joinsAt) {
            observer.restore(server.store.snapshotWithoutSecrets(sha256))
            continue
          }
          const bare = canHaveSecrets(data) ? commandWithoutSecrets(data, sha256) : data
          if (bare !== data) sent++
          assert.equal(Buffer.from(bare).includes('secret '), false)
          assert.deepEqual(observer.apply(index, bare), result)
        }
        if (joinsAt >= commands.length) return
        const bytes = bytesOf(observer.snapshot())
        assert.equal(bytes.includes('secret '), false)
        assert.deepEqual(bytes, bytesOf(server.store.snapshotWithoutSecrets(sha256)))
      }),
      { numRuns: 300 },
    )
    assert.ok(sent > 0)
  })

  it('finds tokens by the hash of their secret, also the one that a query has captured', () => {
    const log = new Log()
    log.apply({ type: 'level.set', level: newestFormat })
    log.apply({ type: 'acl.token.set', token: aclToken(1, { hash: hashOf('secret 1') }), create: true })
    log.apply({ type: 'query.set', query: preparedQuery('q', { token: 'secret 1' }), create: true })
    const observer = new Store()
    observer.restore(log.store.snapshotWithoutSecrets(sha256))
    const [query] = observer.queries().value
    assert.equal(query?.token, '')
    const captured = observer.acl.tokenByHash(query?.tokenHash ?? '')
    assert.deepEqual([captured?.accessor, captured?.secret], [aclToken(1).accessor, undefined])
    assert.equal(log.store.queries().value[0]?.token, 'secret 1', 'the server has it')
  })

  it('is told of other commands without a look inside', () => {
    assert.equal(canHaveSecrets(encodeCommand({ type: 'kv.set', key: 'a', value: Buffer.alloc(0), flags: '0' })), false)
    assert.equal(canHaveSecrets(encodeCommand({ type: 'acl.token.delete', accessor: aclToken(1).accessor })), false)
    assert.equal(canHaveSecrets(encodeCommand({ type: 'acl.token.set', token: aclToken(1), create: true })), true)
  })
})

import assert from 'node:assert/strict'
import { aclToken, Log } from '../../../test/store/samples.ts'
import { newestFormat } from '../../format-versions.ts'
import { TokenExpiry } from './token-expiry.ts'

describe('the expiry of tokens', () => {
  it('is due at the time of the first one, and again if the command was lost', () => {
    const log = new Log()
    const { acl } = log.store
    const expiry = new TokenExpiry()
    log.apply({ type: 'level.set', level: newestFormat })
    assert.equal(expiry.isDue(1e12, acl), false, 'most tokens never expire')
    log.apply({ type: 'acl.token.set', token: aclToken(1, { expires: 5000 }), create: true })
    log.apply({ type: 'acl.token.set', token: aclToken(2, { expires: 3000 }), create: true })
    assert.deepEqual(
      [2999, 3000, 3100, 8000].map((wall) => expiry.isDue(wall, acl)),
      [false, true, false, true],
    )
    log.apply({ type: 'acl.token.expire', upTo: 8000 })
    assert.equal(acl.tokens().length, 1, 'the anonymous one')
    assert.equal(expiry.isDue(20_000, acl), false)
  })
})

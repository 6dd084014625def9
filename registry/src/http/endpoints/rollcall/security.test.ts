import assert from 'node:assert/strict'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { SingleNode } from '../../../../test/api/single-node.ts'
import { PermissionDenied } from '../../../errors.ts'

describe('hosts that want to join', () => {
  it('have to wait after a few wrong tokens, each address for itself', async () => {
    const node = new SingleNode()
    let asked = 0
    node.api.security.admit = async () => {
      asked++
      throw new PermissionDenied('this join token is not known')
    }
    const from = async (address: string) => {
      const body = '{"Secret":"x","Node":"n","PublicKey":"k"}'
      const { status, text } = await node.request('POST', '/v1/rollcall/security/join', body, {}, address)
      return `${status} ${text}`
    }
    const denied = '403 this join token is not known'
    for (let n = 0; n < 5; n++) assert.equal(await from('10.0.0.1'), denied)
    const limited = await from('10.0.0.1')
    assertMentions(limited, /^429 /, 10)
    matchSnapshot(limited)
    assert.equal(asked, 5)
    assert.equal(await from('10.0.0.2'), denied)
    node.now += 10_000
    assert.equal(await from('10.0.0.1'), denied)
    assert.match(await from('10.0.0.1'), /^429 /)
  })
})

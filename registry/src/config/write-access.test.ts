import assert from 'node:assert/strict'
import { SingleNode } from '../../test/api/single-node.ts'
import { writeAccessFilter } from './write-access.ts'

describe('allow_write_http_from', () => {
  it('lets clients of the networks write, and no others', async () => {
    const node = new SingleNode({ mayWrite: writeAccessFilter(['10.0.0.0/8']) })
    const put = async (from: string) => (await node.request('PUT', '/v1/kv/golden/x', 'v', {}, from)).status
    assert.deepEqual(await Promise.all(['10.1.2.3', '::ffff:10.1.2.3'].map(put)), [200, 200])
    assert.deepEqual(await Promise.all(['11.1.2.3', 'fe80::1%eth0'].map(put)), [403, 403])
  })
})

import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { PageReader } from '../../../test/web/page-reader.ts'

describe("the cluster's secrets", () => {
  it('are a problem after the loss of a server, until a rotation has ended', async () => {
    const reader = new PageReader()
    const { node } = reader
    const authority = { certificate: 'PEM' }
    node.apply({ type: 'security.begin', security: { stage: 5, target: 5, authority } })
    node.apply({ type: 'security.addServer', server: { id: 'id-3', name: 'host3' } })
    assert.deepEqual((await reader.open('')).problemIds, [])
    node.apply({ type: 'security.removeHost', id: 'id-3', isLost: true })
    matchSnapshot((await reader.open('')).lead)

    node.apply({ type: 'security.beginRotation', number: 1, next: { authority }, members: [] })
    assert.deepEqual((await reader.open('')).problemIds, ['lost-secrets', 'unfinished-rotation'])
    for (const phase of ['switching', 'switched', 'retiring', 'idle'] as const) {
      node.apply({ type: 'security.advanceRotation', number: 1, phase })
    }
    assert.deepEqual((await reader.open('')).problemIds, [])
  })
})

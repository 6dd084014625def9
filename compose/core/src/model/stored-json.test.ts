import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { mountsInLabels, mountsLabel } from './labels.ts'

describe('JSON in a label', () => {
  it('that a user has damaged is reported with the name of the label', () => {
    assert.throws(() => mountsInLabels({ [mountsLabel]: '[{},]' }), matchSnapshot)
  })

  it('is refused if it has another shape or a newer format', () => {
    assert.throws(() => mountsInLabels({ [mountsLabel]: '[{"path":1}]' }), /0\.path/)
    assert.throws(() => mountsInLabels({ [mountsLabel]: '{"format":2}' }), /format 2/)
  })
})

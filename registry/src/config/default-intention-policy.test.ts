import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { fakeHost } from '../../test/fake-host.ts'
import { configure } from './configure.ts'

describe('default_intention_policy', () => {
  it('is taken, with a warning for whatever may be thought to stop a connection', () => {
    const outcomes = ['allow', 'deny', 'Deny'].map((word) => {
      const configured = configure(['-data-dir=/d', `-hcl=default_intention_policy = "${word}"`], fakeHost({}), false)
      assert.ok('config' in configured)
      const { defaultIntentionPolicy, warnings } = configured.config
      return { policy: defaultIntentionPolicy, warnings }
    })
    assert.deepEqual(
      outcomes.map(({ policy, warnings }) => [policy, warnings.length]),
      [
        ['allow', 0],
        ['deny', 1],
        [undefined, 1],
      ],
    )
    matchSnapshot(outcomes.flatMap(({ warnings }) => warnings))
  })
})

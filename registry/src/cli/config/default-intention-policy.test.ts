import assert from 'node:assert/strict'
import { fakeHost } from '../../../test/fake-host.ts'
import { configure } from './configure.ts'

describe('default_intention_policy', () => {
  it('is taken, with a warning for whatever may be thought to stop a connection', () => {
    const outcomes = ['allow', 'deny', 'Deny'].map((word) => {
      const configured = configure(['-data-dir=/d', `-hcl=default_intention_policy = "${word}"`], fakeHost({}), false)
      assert.ok('config' in configured)
      const { defaultIntentionPolicy, warnings } = configured.config
      return [defaultIntentionPolicy, ...warnings.filter((each) => each.includes('intention'))]
    })
    assert.deepEqual(outcomes, [
      ['allow'],
      ['deny', 'default_intention_policy = "deny" stops no connection: there is no service mesh here'],
      [undefined, 'default_intention_policy has no effect: expected "allow" or "deny", received "Deny"'],
    ])
  })
})

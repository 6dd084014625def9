import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { perlSources } from './sources.ts'

describe('the Perl files', () => {
  for (const [name, source] of Object.entries(perlSources))
    it(`${name} compiles with strict variables`, () => {
      const { status, stderr } = spawnSync('perl', ['-c', '-Mstrict', '-e', source], { encoding: 'utf8' })
      assert.equal(status, 0, stderr)
    })
})

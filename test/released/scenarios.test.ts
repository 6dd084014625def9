/** Today's program gives the exit statuses, JSON and parsed lines that the previous release gave. `scenario-corrections.json` lists corrected results. */
import assert from 'node:assert/strict'
import { presentAgent } from '../../registry/test/processes/program.ts'
import { type Correction, lost } from './differences.ts'
import { previousRelease, recorded } from './releases.ts'
import { play } from './scenario.ts'
import listed from './scenario-corrections.json' with { type: 'json' }
import { scenarios } from './scenarios.ts'

const corrections: readonly Correction[] = listed

describe('commands and routes of the previous release', () => {
  for (const [name, scenario] of Object.entries(scenarios)) {
    it(`give the same results in the scenario "${name}"`, async () => {
      const results = await play(scenario, presentAgent)
      const differences = [...lost(recorded(previousRelease.commit, name) ?? {}, results, name)]
      const corrected = corrections.map(({ at }) => at).filter((at) => at.startsWith(`${name}/`))
      assert.deepEqual(
        differences.filter((difference) => !corrected.some((at) => difference.startsWith(at))),
        [],
      )
      assert.deepEqual(
        corrected.filter((at) => !differences.some((difference) => difference.startsWith(at))),
        [],
        'corrections that correct nothing',
      )
    })
  }
})

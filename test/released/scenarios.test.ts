/** Today's program gives the exit statuses, JSON and parsed lines that each release gave. `scenario-corrections.json` lists corrected results. */
import assert from 'node:assert/strict'
import { presentAgent } from '../../registry/test/processes/program.ts'
import { lost } from './differences.ts'
import { recorded, releases } from './releases.ts'
import { play } from './scenario.ts'
import corrections from './scenario-corrections.json' with { type: 'json' }
import { scenarios } from './scenarios.ts'

describe('commands and routes of the releases', () => {
  for (const [name, scenario] of Object.entries(scenarios)) {
    it(`give the same results in the scenario "${name}"`, async () => {
      const results = await play(scenario, presentAgent)
      const differences = releases.flatMap(({ commit }) => [
        ...lost(recorded(commit, name) ?? {}, results, `${commit}/${name}`),
      ])
      const corrected = corrections.map(({ at }) => at).filter((at) => at.split('/')[1] === name)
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

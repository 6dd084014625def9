import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { completed } from '../../../test/completed.ts'
import type { ProjectService } from './project-state.ts'
import { withFaults } from './service-faults.ts'

describe('the cause of a fault', () => {
  it('is the nearest failed dependency that has no cause itself, also with cycles', async () => {
    const service = fc.record({
      // A crash can follow from a dependency, but a lack of memory cannot.
      condition: fc.constantFrom('crashed', 'crashed', 'crashed', 'out-of-memory', 'running'),
      needs: fc.subarray([0, 1, 2, 3, 4, 5, 6, 7], { maxLength: 2 }),
    })
    await fc.assert(
      fc.property(fc.array(service, { minLength: 8, maxLength: 8 }), (project) => {
        const reached = project.map(({ condition, needs }) => {
          const all = new Set(condition === 'crashed' ? needs : [])
          for (const each of all) for (const next of project[each]!.needs) all.add(next)
          return [...all]
        })
        const candidates = reached.map((all, at) =>
          all.filter((each) => project[each]!.condition !== 'running' && !reached[each]!.includes(at)),
        )
        const services = project.map(({ condition, needs }, at) => ({
          name: String(at),
          dependencies: needs.map(String),
          dependents: [],
          containers: [{ condition, ports: [], urls: [], dependencies: [] }],
        }))
        assert.deepEqual(
          completed(withFaults(services as unknown as ProjectService[])).map(({ cause }) => cause?.name),
          candidates.map((all) => all.find((each) => candidates[each]!.length === 0)?.toString()),
        )
      }),
      { seed: 1, numRuns: 300 },
    )
  })
})

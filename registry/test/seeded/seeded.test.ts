/** `node test/soak/seeded.ts` runs the whole table. Here each bug must be found once, with seeds near one that finds it quickly. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { bugs, type Hunter } from './bugs.ts'
import { exploreWith, hunt, noBug } from './hunt.ts'
import { apply, Patches } from './patched.ts'

/** For each bug's number, a seed shortly before one that finds it. After other changes it may take some more seeds. */
const firstSeed: Readonly<Record<number, number>> = {
  1: 20,
  2: 43,
  3: 10_003,
  6: 20_035,
  7: 17,
  9: 10_045,
  10: 20_008,
  12: 40_088,
  13: 89,
  14: 76,
  15: 30_007,
  16: 20_021,
  17: 10_004,
  18: 30_006,
  19: 10_005,
  24: 10_001,
  25: 19,
  26: 26,
  27: 131,
  28: 389,
  29: 10_027,
  30: 7,
}
/** The limits for simulations of agents are far above what is needed; those of the others take ten seconds at most. */
const seedsMax = {
  cores: 1000,
  replicas: 200,
  agents: 60,
  upgrades: 200,
  sessions: 100,
  gossip: 50,
  scenarios: 1,
} as const
const explored = [2, 4, 5]

describe('seeded bugs', () => {
  const patches = new Patches()
  after(() => patches.end())

  for (const bug of bugs) {
    it(`${bug.name}: can be put into the code as it is now`, () => {
      for (const edit of bug.edits) {
        apply(readFileSync(new URL(`../../src/${edit.file}`, import.meta.url), 'utf8'), edit)
      }
    })
    const [hunter] = bug.hunters as [Hunter]
    it(`${bug.name}: the ${hunter} find it, and nothing in that seed without it`, async () => {
      const first = firstSeed[bug.number] ?? 1
      const { message, seeds } = await hunt(patches, bug, hunter, { first, seedsMax: seedsMax[hunter] })
      assert.notEqual(message, undefined)
      if (seeds > 3)
        console.log(`        bug ${bug.number} took ${seeds} seeds; its firstSeed could be ${first + seeds - 1}`)
      const control = await hunt(patches, noBug, hunter, { first: first + seeds - 1, seedsMax: 1 })
      assert.equal(control.message, undefined)
    })
    if (explored.includes(bug.number)) {
      it(`${bug.name}: the explorer finds it, and prints the path to it`, async () => {
        const { failure } = await exploreWith(patches, bug, 200_000)
        assert.ok(failure !== undefined && failure.trace.length > 4)
      })
    }
  }

  it('without a seeded bug, neither the explorer nor the scenarios report anything', async () => {
    const { bounds, tails } = bugs.find(({ number }) => number === 2) ?? {}
    assert.ok(bounds !== undefined && tails !== undefined)
    const { failure } = await exploreWith(patches, { ...noBug, bounds, tails }, 30_000)
    assert.equal(failure, undefined)
    const { message } = await hunt(patches, noBug, 'scenarios', { first: 1, seedsMax: 1 })
    assert.equal(message, undefined)
  })
})

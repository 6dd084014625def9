/** Our agents give the HTTP responses recorded from Consul 1.8.7; `npm run conformance -- http` prints all differences. */
import assert from 'node:assert/strict'
import { Agents } from './agents.ts'
import { type Profile, profiles } from './recordings.ts'
import { differences, type Result, replay } from './replay.ts'

describe('recorded from Consul 1.8.7', () => {
  const results: Result[] = []

  /** The differences that have no accepted reason. */
  async function failures(profile: Profile): Promise<string[]> {
    const agents = await Agents.start(profile)
    const failed: string[] = []
    try {
      await replay(agents.url, profile, differences, (result) => {
        results.push(result)
        const { id, difference, reason } = result
        if (difference !== undefined && reason === undefined) failed.push(`${id}: ${difference}`)
      })
    } finally {
      await agents.stop()
    }
    return failed
  }
  // They mostly wait, each for agents of its own.
  const replays = new Map<Profile, Promise<string[]>>()
  before(() => {
    for (const profile of profiles) {
      const replayed = failures(profile)
      // Its test says so.
      replayed.catch(() => {})
      replays.set(profile, replayed)
    }
  })

  for (const profile of profiles) {
    it(`${profile}: the same answers, but for those that have a reason`, async () => {
      assert.deepEqual(await replays.get(profile), [])
    })
  }

  it('at most one of fifty that matter has a reason to differ from every Consul', () => {
    const matter = results.filter(({ priority, later }) => priority !== 'P2' && !later)
    const differ = matter.filter(({ difference }) => difference !== undefined)
    assert.ok(matter.length > 750 && differ.length <= matter.length / 50, `${differ.length} of ${matter.length} differ`)
  })

  it('every reason is of a recording', () => {
    const ids = new Set(results.map(({ id }) => id))
    assert.deepEqual(
      differences.filter(({ id }) => !ids.has(id)),
      [],
    )
  })
})

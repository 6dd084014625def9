import assert from 'node:assert/strict'
import {
  hasEffort,
  partCount,
  plan,
  releasePlan,
  remainingParts,
  runsInCi,
  secondsOf,
  testFiles,
} from '../../scripts/test/plan.ts'
import { readTestCode } from '../../scripts/test/test-code.ts'

const unit = 'registry/src/lib/count.test.ts'
const seeded = 'registry/src/raft/random.test.ts'
const browser = 'registry/test/web/web.test.ts'
const peer = 'registry/test/peer/calls.test.ts'
const examples = 'test/examples/proxies.test.ts'

const sampleFiles = (texts: Record<string, string>) => testFiles(new Map(Object.entries(texts)))
const files = sampleFiles({
  [unit]: '',
  [seeded]: "import '../../test/seeds.ts'",
  'registry/test/seeds.ts': "import '../../test/effort.ts'",
  'test/effort.ts': '',
  [browser]: '',
  [peer]: '',
  [examples]: '',
})
const efforts = (planned: ReturnType<typeof plan>) =>
  Object.fromEntries(planned.map(({ file, effort }) => [file.path, effort]))

describe('the plan of a test run', () => {
  it('has the files of its tiers at quick effort, the longest first', () => {
    assert.deepEqual(efforts(plan(files, ['default'])), { [unit]: 'quick', [seeded]: 'quick' })
    assert.deepEqual(Object.keys(efforts(plan(files, ['default', 'ci']))), [browser, unit, seeded])
  })

  it('ends with the files that mostly wait, and then the files that run alone', () => {
    const alone = 'registry/test/processes/protection.test.ts'
    const waiting = 'registry/test/processes/leaving.test.ts'
    const all = sampleFiles({ [alone]: '', [waiting]: '', [peer]: '' })
    assert.deepEqual(
      plan(all, [], all).map(({ file }) => [file.path, file.sharing]),
      [
        [peer, 'shared'],
        [waiting, 'waiting'],
        [alone, 'alone'],
      ],
    )
  })

  it('runs each file once with --all, at full effort where that makes a difference', () => {
    const planned = plan(files, ['default'], files)
    assert.equal(planned.length, files.length)
    assert.deepEqual(efforts(planned), {
      ...{ [unit]: 'quick', [browser]: 'quick' },
      ...{ [seeded]: 'full', [peer]: 'full', [examples]: 'full' },
    })
  })

  describe('for a release', () => {
    const journey = 'test/docker/gate/journey.test.ts'
    const nat = 'test/docker/gate/nat.test.ts'
    const long = 'test/docker/long/jobs.test.ts'
    const dockerFiles = sampleFiles({
      [journey]: "import '../../effort.ts'",
      'test/effort.ts': '',
      [nat]: '',
      [long]: '',
    })
    const usual = {
      [unit]: 'quick',
      [seeded]: 'quick',
      [browser]: 'quick',
      [peer]: 'full',
      [examples]: 'full',
      [journey]: 'full',
      [nat]: 'full',
    }

    it('has CI at quick effort, the journey and the release tier at full effort, and no long test', () => {
      const planned = releasePlan([...files, ...dockerFiles], [])
      assert.deepEqual(efforts(planned), usual)
      assert.equal(planned.length, Object.keys(usual).length)
    })

    it('adds the long tests and the full efforts that have failed', () => {
      const failures = [long, seeded].map((path) => ({ outcome: 'failed', effort: 'full', path }) as const)
      const planned = releasePlan([...files, ...dockerFiles], failures)
      assert.deepEqual(efforts(planned), { ...usual, [long]: 'full', [seeded]: 'full' })
    })
  })

  it('cuts all that CI leaves out of this repository into parts of similar length', () => {
    const all = testFiles(readTestCode())
    const parts = remainingParts(all)
    assert.equal(parts.length, partCount)
    const paths = (some: typeof all) => some.map(({ path }) => path).sort()
    assert.deepEqual(paths(parts.flat()), paths(all.filter((file) => !runsInCi(file) || hasEffort(file))))
    const seconds = parts.map(secondsOf)
    assert.ok(Math.max(...seconds) < 1.25 * Math.min(...seconds), seconds.join())
  })
})

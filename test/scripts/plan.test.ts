import assert from 'node:assert/strict'
import { Inputs } from '../../scripts/test/inputs.ts'
import {
  hasEffort,
  partCount,
  plan,
  releasePlan,
  remainingParts,
  runsInCi,
  secondsOf,
  selectByChanges,
  testFiles,
} from '../../scripts/test/plan.ts'
import { readTree } from '../../scripts/test/repository.ts'
import { sampleInputs } from './sample-inputs.ts'

const unit = 'registry/src/lib/count.test.ts'
const seeded = 'registry/src/raft/random.test.ts'
const browser = 'registry/test/web/web.test.ts'
const peer = 'registry/test/peer/calls.test.ts'
const examples = 'test/examples/proxies.test.ts'

const inputs = sampleInputs({
  [unit]: '',
  [seeded]: "import '../../test/seeds.ts'; import './raft.ts'",
  'registry/test/seeds.ts': "import '../../test/effort.ts'",
  'test/effort.ts': '',
  'registry/src/raft/raft.ts': '',
  [browser]: "import './site.ts'",
  'registry/test/web/site.ts': "import '../../src/raft/raft.ts'; import '../../src/http/endpoints/kv.ts'",
  'registry/src/http/endpoints/kv.ts': '',
  [peer]: "import './consul.ts'",
  'registry/test/peer/consul.ts': "import '../web/site.ts'",
  [examples]: "read('compose/examples/caddy/Caddyfile')",
  'compose/examples/caddy/Caddyfile': '',
  'test/examples/__snapshots__/proxies.yml': '',
  'docs/development/recipes.md': '',
  'new-program/main.ts': '',
})
const files = testFiles(inputs)
const efforts = (planned: ReturnType<typeof plan>) =>
  Object.fromEntries(planned.map(({ file, effort }) => [file.path, effort]))
const selectedBy = (...paths: string[]) => selectByChanges(inputs, files, paths).files.map(({ path }) => path)

describe('the plan of a test run', () => {
  it('has the files of its tiers at quick effort, the longest first', () => {
    assert.deepEqual(efforts(plan(files, ['default'])), { [unit]: 'quick', [seeded]: 'quick' })
    assert.deepEqual(Object.keys(efforts(plan(files, ['default', 'ci']))), [browser, unit, seeded])
  })

  it('ends with the files that mostly wait, and then the files that run alone', () => {
    const alone = 'registry/test/processes/protection.test.ts'
    const waiting = 'registry/test/processes/leaving.test.ts'
    const all = testFiles(sampleInputs({ [alone]: '', [waiting]: '', [peer]: '' }))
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
    const dockerFiles = testFiles(sampleInputs({ [journey]: '', [nat]: '', [long]: '' }))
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
    const all = testFiles(new Inputs(readTree()))
    const parts = remainingParts(all)
    assert.equal(parts.length, partCount)
    const paths = (some: typeof all) => some.map(({ path }) => path).sort()
    assert.deepEqual(paths(parts.flat()), paths(all.filter((file) => !runsInCi(file) || hasEffort(file))))
    const seconds = parts.map(secondsOf)
    assert.ok(Math.max(...seconds) < 1.25 * Math.min(...seconds), seconds.join())
  })
})

describe('the tests that a change selects', () => {
  it('are the suites of a source file', () => {
    assert.deepEqual(selectedBy('registry/src/raft/raft.ts'), [seeded])
    assert.deepEqual(selectedBy('registry/src/http/endpoints/kv.ts', 'compose/examples/caddy/Caddyfile'), [
      peer,
      examples,
    ])
  })

  it('include the network for its definitions in the agent, and only hosts behind NAT for the choice of paths', () => {
    const suitesOf = (path: string) => [...selectByChanges(inputs, files, [path]).suites.keys()]
    assert.deepEqual(suitesOf('registry/src/api/spanning-networks.ts'), ['network', 'deploy'])
    assert.deepEqual(suitesOf('registrator/src/network/paths/lan.ts'), ['nat'])
  })

  it('are the changed test itself, also when only its snapshots changed', () => {
    assert.deepEqual(selectedBy(peer), [peer])
    assert.deepEqual(selectedBy('test/examples/__snapshots__/proxies.yml'), [examples])
  })

  it('are all tests that import a shared module, directly or not', () => {
    assert.deepEqual(selectedBy('registry/test/web/site.ts'), [browser, peer])
  })

  it('are none for a deleted test or a page for developers', () => {
    assert.deepEqual(selectedBy('test/docker/gone.test.ts', 'docs/development/recipes.md'), [])
  })

  it('are all for a path that no rule knows', () => {
    assert.deepEqual(selectByChanges(inputs, files, ['new-program/main.ts']).files, files)
  })
})

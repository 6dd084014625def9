import assert from 'node:assert/strict'
import { selectByChanges } from '../../scripts/test/changes.ts'
import { testFiles } from '../../scripts/test/plan.ts'
import { readTestCode } from '../../scripts/test/test-code.ts'

const consensus = 'registry/src/raft/random.test.ts'
const browser = 'registry/test/web/web.test.ts'
const peer = 'registry/test/peer/calls.test.ts'
const examples = 'test/examples/proxies.test.ts'
const jobs = 'test/docker/long/jobs.test.ts'

const code = {
  [consensus]: '',
  [browser]: "import { site } from './site.ts'",
  'registry/test/web/site.ts': '',
  [peer]: "import './consul.ts'",
  'registry/test/peer/consul.ts': "await import(\n  '../web/site.ts'\n)",
  [examples]: '',
  [jobs]: "import '../deploy/project.ts'",
  'test/docker/deploy/project.ts': '',
}
const files = testFiles(new Map(Object.entries(code)))
const selectedBy = (...paths: string[]) => selectByChanges(files, paths).files.map(({ path }) => path)

describe('the tests that a change selects', () => {
  it('are the suites of a source file, a script or an example', () => {
    assert.deepEqual(selectedBy('registry/src/raft/raft.ts'), [consensus])
    assert.deepEqual(selectedBy('registry/src/http/endpoints/kv.ts', 'compose/examples/caddy/Caddyfile'), [
      peer,
      examples,
    ])
    assert.deepEqual([...selectByChanges(files, ['scripts/join.sh']).suites], [['install', 'scripts/join.sh']])
  })

  it('include the network for its definitions in the agent, and only hosts behind NAT for the choice of paths', () => {
    const suitesOf = (path: string) => [...selectByChanges(files, [path]).suites.keys()]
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

  it('are the tests beside a fixture, or else the users of the nearest modules', () => {
    assert.deepEqual(selectedBy('registry/test/web/cases/page.html'), [browser])
    assert.deepEqual(selectedBy('test/docker/deploy/site/Dockerfile'), [jobs])
  })

  it('are none for a deleted test or a page for developers', () => {
    assert.deepEqual(
      selectedBy('test/examples/gone.test.ts', 'test/docker/deploy/README.md', 'docs/development/recipes.md'),
      [],
    )
  })

  it('include no Docker test for a fixture of the script tests, although a regular expression in waiting.ts names scripts/', () => {
    const selected = selectByChanges(testFiles(readTestCode()), ['test/scripts/clock.cjs']).files
    const paths = selected.map(({ path }) => path)
    assert.ok(paths.includes('test/scripts/upgrade.test.ts'))
    assert.deepEqual(
      paths.filter((path) => path.startsWith('test/docker/')),
      [],
    )
  })
})

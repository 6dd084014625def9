import assert from 'node:assert/strict'
import { Inputs } from '../../scripts/test/inputs.ts'
import { testFiles } from '../../scripts/test/plan.ts'
import { readTree, type Tree } from '../../scripts/test/repository.ts'
import { sampleInputs } from './sample-inputs.ts'

describe('the inputs of a test', () => {
  const test = 'test/a/a.test.ts'
  const other = 'test/b/b.test.ts'
  /** Asserts that the files are inputs of the first test alone. An unknown file would count for the other test too. */
  function assertFinds(text: string, files: Record<string, string>): void {
    const inputs = sampleInputs({ [test]: text, [other]: '', ...files })
    const paths = (some: string) => inputs.of(some).map(({ path }) => path)
    assert.deepEqual([paths(test), paths(other)], [[test, ...Object.keys(files)], [other]])
  }

  it('include all that it imports, directly or not', () => {
    assertFinds("import { a } from '../../app/a.ts'", {
      'app/a.ts': 'export * from "./b.ts"',
      'app/b.ts': "await import(\n  './c.ts'\n)",
      'app/c.ts': "import './d.cjs'",
      'app/d.cjs': "require('./e.json')",
      'app/e.json': '{}',
    })
  })

  it('include the modules that it imports from a package of the workspace', () => {
    const inputs = sampleInputs({
      [test]: "import 'app/client'",
      [other]: '',
      'app/package.json': '{"name": "app", "exports": {"./client": "./src/client.ts"}}',
      'app/src/client.ts': '',
    })
    const uses = (some: string) => inputs.of(some).some(({ path }) => path === 'app/src/client.ts')
    assert.deepEqual([uses(test), uses(other)], [true, false])
  })

  it('include the scripts that it starts, and all that they source or start', () => {
    assertFinds("spawn('bin/a.sh')", {
      'bin/a.sh': 'source "$(dirname "$0")/lib/b.sh"',
      'bin/lib/b.sh': 'node "$root"/app/{c,d}.ts',
      'app/c.ts': "import './e.ts'",
      'app/d.ts': '',
      'app/e.ts': '',
    })
  })

  it('include its snapshots, and the files of the directories that it names', () => {
    assertFinds("readdirSync(join(import.meta.dirname, 'cases'))", {
      'test/a/__snapshots__/a.yml': '',
      'test/a/cases/one.txt': '',
      'test/a/cases/more/two.txt': '',
    })
    assertFinds('env.PATH = import.meta.dirname', { 'test/a/docker': '' })
  })

  it('include a program whose directory and name are in different strings', () => {
    assertFinds("const folder = join(root, 'app'); spawn(join(folder, 'main.ts'))", {
      'app/main.ts': "import '../lib/a.ts'",
      'lib/a.ts': '',
    })
  })

  it('include a path inside a substitution', () => {
    assertFinds(`run(\`--import \${join(root, 'app/hook.ts')}\`)`, { 'app/hook.ts': '' })
  })

  it('include a file that no rule knows', () => {
    const inputs = sampleInputs({ [test]: '', 'new/file': '', 'docs/page.md': '' })
    assert.deepEqual(inputs.unknownPaths, ['new/file'])
    assert.deepEqual(
      inputs.of(test).map(({ path }) => path),
      [test, 'new/file'],
    )
  })
})

describe('an edit in this repository', () => {
  let tree: Tree
  let inputs: Inputs
  before(() => {
    tree = readTree()
    inputs = new Inputs(tree)
  })
  const usersOf = (edited: string): string[] => {
    assert.ok(tree.has(edited), `${edited} is gone`)
    return inputs.testPaths.filter((test) => inputs.of(test).some(({ path }) => path === edited))
  }
  const dockerTests = (paths: readonly string[]) => paths.filter((path) => path.startsWith('test/docker/'))

  it('of the changelog repeats types, lint and the Debian package, but no Docker test', () => {
    assert.deepEqual(dockerTests(usersOf('CHANGELOG.md')), [])
    assert.ok(usersOf('CHANGELOG.md').includes('test/packages/debian-package.test.ts'))
  })

  it('of the plugin repeats no test of the agent', () => {
    const agentTests = testFiles(inputs).filter(({ path }) => path.startsWith('registry/'))
    const usesPlugin = (test: string) => inputs.of(test).some(({ path }) => path.startsWith('compose/deploy/src/'))
    assert.deepEqual(agentTests.map(({ path }) => path).filter(usesPlugin), [])
  })

  it('of anything in the images repeats every Docker test', () => {
    const sources = [...tree.keys()].filter((path) =>
      /^(\w+|compose\/deploy)\/src\/(?!.*(\.test\.ts|__snap))/.test(path),
    )
    const others = [
      'compose/Dockerfile',
      'compose/image/init',
      '.dockerignore',
      'scripts/bundle.ts',
      'package-lock.json',
    ]
    for (const test of dockerTests(inputs.testPaths)) {
      const paths = new Set(inputs.of(test).map(({ path }) => path))
      assert.deepEqual(
        [...sources, ...others].filter((path) => !paths.has(path)),
        [],
        test,
      )
    }
  })

  const unitTest = 'registry/src/formats/hcl.test.ts'
  for (const [edited, ...users] of [
    ['scripts/host/write-file.sh', 'test/docker/long/join', 'test/scripts/leave', 'registry/test/processes/host-dns'],
    ['scripts/tools/routers.sh', 'test/docker/gate/nat'],
    ['compose/compose.yml', 'test/docker/long/upgrade', 'test/scripts/env-settings'],
    ['compose/redis/Dockerfile', 'test/docker/gate/demo'],
    ['test/docker/deploy/site/Dockerfile', 'test/docker/long/deploy'],
    ['test/released/f86eb943/images.tar.gz', 'test/docker/long/network-upgrade'],
    ['registry/test/data/golden-dns/acl.json', 'registry/test/api/dns-access', 'registry/test/conformance/dns'],
    ['docs/guides/logins.md', 'registry/test/processes/logins', 'test/docker/long/manual'],
    ['docs/guides/backups.md', 'test/docker/long/backups'],
    ['registry/src/raft/raft.ts', 'registry/test/processes/cluster', 'test/scripts/offline'],
    ['registry/src/web/style/style.css', 'registry/test/web/web'],
    ['registrator/src/main.ts', 'registrator/test/names', 'registry/test/doctor/doctor'],
  ] as const) {
    it(`of ${edited} repeats the files that use it`, () => {
      const repeated = usersOf(edited)
      assert.deepEqual(
        users.filter((user) => !repeated.includes(`${user}.test.ts`)),
        [],
      )
      assert.deepEqual([tree.has(unitTest), repeated.includes(unitTest)], [true, false])
    })
  }
})

/**
 * The results that `scripts/test.sh` records for a commit, in a small clone whose tests' outcomes depend on files that git ignores.
 * The clone has no package scripts, so that `scripts/release.sh` stops right after its check of the tests.
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { root } from '../architecture/source.ts'
import { assertMentions } from '../mentions.ts'

/** Two files of the default tier, of which `steady` has a full effort, one file of the release tier, and one long test. */
const paths = {
  steady: 'registry/src/steady.test.ts',
  flaky: 'registry/src/flaky.test.ts',
  gate: 'test/examples/gate.test.ts',
  long: 'test/long.test.ts',
}
const fails = 'throw new Error()'
const git = 'git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false'
const commit = `git add -A && ${git} commit -qm all --allow-empty`

describe('the recorded results of tests', () => {
  let folder: string
  let clone: string

  function write(path: string, text: string): void {
    mkdirSync(dirname(join(clone, path)), { recursive: true })
    writeFileSync(join(clone, path), text, { mode: 0o755 })
  }

  function shell(script: string) {
    const env = { PATH: `${clone}/bin:${process.env.PATH}`, NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE }
    return spawnSync('bash', ['-c', script], { cwd: clone, encoding: 'utf8', env })
  }

  /** @param actions code that the test of that name runs */
  function run(command: string, actions: Record<string, string> = {}) {
    write('.cache/ran', '')
    for (const name of Object.keys(paths)) write(`.cache/${name}`, actions[name] ?? '')
    const { status, stdout } = shell(`export RUNNER=$$; exec env ${command}`)
    return {
      hasPassed: status === 0,
      ran: readFileSync(join(clone, '.cache/ran'), 'utf8').match(/\w+/g)?.sort() ?? [],
      repeated: stdout.match(/\w+(?=\.test\.ts needed 2 attempts)/g) ?? [],
      allowsRelease: beginsRelease(),
    }
  }
  const runRelease = (actions?: Record<string, string>) => run('scripts/test.sh --release', actions)

  function beginsRelease(option = ''): boolean {
    shell(`rm -rf dist; scripts/release.sh ${option}`)
    return existsSync(join(clone, 'dist/release'))
  }

  /** The names of the tests that a selection would run. */
  function listed(selection = '--release'): string[] {
    const { status, stdout, stderr } = shell(`scripts/test.sh --list ${selection}`)
    assert.equal(status, 0, stderr)
    return stdout.match(/\w+(?=\.test\.ts$)|^CHECK/gm)?.sort() ?? []
  }

  before(function () {
    if (process.getuid?.() !== 0) this.skip()
  })

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall resumed '))
    clone = join(folder, 'clone')
    const support = ['tiers', 'effort', 'setup', 'snapshot', 'file-hooks', 'watchdog'].map((name) => `test/${name}.ts`)
    const scripts = ['test.sh', 'test', 'node.sh', 'release.sh', 'host/needs-linux.sh', 'host/progress.sh']
    for (const path of [
      ...scripts.map((name) => `scripts/${name}`),
      ...support,
      'test/known-failures.txt',
      '.gitattributes',
    ])
      cpSync(join(root, path), join(clone, path), { recursive: true })
    symlinkSync(join(root, 'node_modules'), join(clone, 'node_modules'))
    write(
      'scripts/test/requirements.sh',
      'deployment_tests=none; node_requirements() { :; }; program_requirements() { [[ ! -e .cache/lacks-program ]]; }',
    )
    for (const program of ['tsc', 'biome', 'shellcheck']) write(`bin/${program}`, '#!/bin/sh')
    for (const [name, path] of Object.entries(paths))
      write(
        path,
        `import fs from 'node:fs'
        ${name === 'steady' ? "import '../../test/effort.ts'" : ''}
        it('runs', function () { fs.appendFileSync('.cache/ran', '${name} '); return eval(fs.readFileSync('.cache/${name}', 'utf8')) })`,
      )
    write('package.json', '{"type": "module"}')
    write('.gitignore', '.cache/\ndist/\nbin/\nnode_modules\n')
    write('CHANGELOG.md', '')
    shell(`git init -q && ${commit}`)
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  const complete = { hasPassed: true, ran: ['flaky', 'gate', 'steady'], repeated: [], allowsRelease: true }
  const failure = { ...complete, hasPassed: false, allowsRelease: false }
  const nothingPassed = ['CHECK', 'flaky', 'gate', 'steady']

  it('repeat only the files that failed or crashed, and name them', () => {
    assert.deepEqual(runRelease({ flaky: fails, gate: 'process.exit(0)' }), failure)
    const repeated = ['gate', 'flaky']
    assert.deepEqual(runRelease(), { ...complete, ran: ['flaky', 'gate'], repeated })
    assert.deepEqual(runRelease(), { ...complete, ran: [], repeated })
  })

  it('continue with the file that was interrupted', () => {
    // With one slot, the other files have ended before the last file begins.
    const interrupt = { gate: 'process.kill(process.env.RUNNER); new Promise(() => {})' }
    assert.deepEqual(run('ROLLCALL_TEST_SLOTS=1 scripts/test.sh --release', interrupt), failure)
    assert.deepEqual(runRelease(), { ...complete, ran: ['gate'] })
  })

  it('count only for their commit, with a clean working tree', () => {
    assert.deepEqual(runRelease(), complete)
    for (const edit of ['echo >>CHANGELOG.md', 'touch untracked', 'chmod -x CHANGELOG.md', commit]) {
      assert.equal(shell(`git tag -f tested && ${edit}`).status, 0)
      assert.deepEqual(listed(), nothingPassed, edit)
      assert.equal(beginsRelease(), false, edit)
      shell('git reset -q --hard tested && git clean -fq')
    }
    assert.equal(beginsRelease(), true)
  })

  it('count whatever DOCKER_HOST is', () => {
    assert.deepEqual(run(`DOCKER_HOST='unix://${folder}/docker.sock' scripts/test.sh --release`), complete)
  })

  it('are not recorded with uncommitted changes, which --release refuses', () => {
    write('CHANGELOG.md', 'edit')
    const { status, stderr } = shell('scripts/test.sh --release')
    assert.equal(status, 2)
    assertMentions(stderr, 'CHANGELOG.md', 'commit')
    assert.equal(run('scripts/test.sh --all').hasPassed, true)
    write('CHANGELOG.md', '')
    assert.deepEqual(listed(), nothingPassed)
  })

  for (const [change, command] of Object.entries({
    'a file is edited and restored': 'echo edit >CHANGELOG.md && git checkout -q CHANGELOG.md',
    'a commit is made': commit,
  }))
    it(`are not recorded after ${change} during the run`, () => {
      shell('git tag tested')
      const action = { gate: `process.getBuiltinModule('child_process').execSync('${command}')` }
      assert.deepEqual(run('ROLLCALL_TEST_SLOTS=1 scripts/test.sh --release', action), failure)
      assert.ok(listed().includes('gate'))
      shell('git reset -q --hard tested')
      assert.deepEqual(listed(), ['gate'])
    })

  it('are ignored by --ci, and forgotten by --cold', () => {
    runRelease()
    assert.deepEqual(listed('--ci'), ['CHECK', 'flaky', 'steady'])
    assert.deepEqual(listed('--release --cold'), nothingPassed)
    assert.deepEqual(listed(), [])
    const interrupt = { gate: 'process.kill(process.env.RUNNER); new Promise(() => {})' }
    assert.deepEqual(run('ROLLCALL_TEST_SLOTS=1 scripts/test.sh --release --cold', interrupt), failure)
    assert.deepEqual(listed(), ['gate'])
  })

  it('have no pass from other selections, or from a run with --title', () => {
    for (const selection of ['--ci', paths.gate, `${paths.gate} --title runs`])
      assert.equal(run(`scripts/test.sh ${selection}`).hasPassed, true, selection)
    assert.deepEqual(listed(), nothingPassed)
  })

  it('allow a release after --all, which continues --release at full effort', () => {
    runRelease()
    assert.deepEqual(run('scripts/test.sh --all'), { ...complete, ran: ['long', 'steady'] })
    assert.deepEqual(run('scripts/test.sh --all --cold'), { ...complete, ran: ['flaky', 'gate', 'long', 'steady'] })
  })

  it('block a release after the failure of a long test, until --release has repeated that test', () => {
    runRelease()
    assert.deepEqual(run(`scripts/test.sh ${paths.long} --title runs`, { long: fails }), { ...failure, ran: ['long'] })
    assertMentions(shell('scripts/release.sh').stderr, paths.long, 'has failed')
    assert.deepEqual(run('scripts/test.sh --release --cold', { long: fails }).ran, ['flaky', 'gate', 'long', 'steady'])
    assert.deepEqual(runRelease(), { ...complete, ran: ['long'] })
    assertMentions(shell('scripts/release.sh').stderr, `${paths.long} needed 3 attempts`)
  })

  it('require full effort of a file that has failed at full effort', () => {
    run(`scripts/test.sh --full ${paths.steady}`, { steady: fails })
    const failsAtFullEffort = { steady: `if (process.env.ROLLCALL_TEST_EFFORT === 'full') ${fails}` }
    assert.deepEqual(runRelease(failsAtFullEffort), failure)
  })

  it('allow no release while test/known-failures.txt has an entry', () => {
    const entry = `${paths.long}: loses a row`
    shell(`echo '${entry}' >>test/known-failures.txt && ${commit}`)
    const { hasPassed, allowsRelease } = run('scripts/test.sh --all')
    assert.equal(hasPassed, true)
    assert.equal(allowsRelease, false)
    for (const command of ['scripts/release.sh', 'scripts/test.sh --release'])
      assertMentions(shell(command).stderr, 'test/known-failures.txt', entry)
  })

  it('allow no release with a list of known failures in another form', () => {
    const forms = {
      "printf '# list\\r#123 loses a row\\r' >": '#123 loses a row',
      "printf '# list' | iconv -t UTF-16 >": 'UTF-8',
      rm: 'missing',
    }
    for (const [command, fact] of Object.entries(forms)) {
      shell(`${command} test/known-failures.txt && ${commit}`)
      assertMentions(shell('scripts/release.sh').stderr, 'test/known-failures.txt', fact)
    }
  })

  it('have no pass while a program may be missing, because tests are then skipped', () => {
    const skips = { flaky: 'this.skip()', gate: 'this.skip()' }
    assert.equal(shell('scripts/test.sh --release --no-install').status, 2)
    run('scripts/test.sh --all --no-install', skips)
    write('.cache/lacks-program', '')
    assert.deepEqual(runRelease(skips), failure)
    assert.deepEqual(listed(), nothingPassed)
    rmSync(join(clone, '.cache/lacks-program'))
    assert.deepEqual(runRelease(skips), complete)
  })

  it('allow no release while lint fails', () => {
    write('bin/biome', '#!/bin/sh\nexit 1')
    assert.deepEqual(runRelease(), failure)
    assert.deepEqual(listed(), ['CHECK'])
  })

  it('are named by a release that lacks them, and not needed with --untested or --images', () => {
    const { status, stderr } = shell('scripts/release.sh')
    assert.equal(status, 1)
    assertMentions(stderr, paths.gate, 'types-and-lint', 'scripts/test.sh --release', '--untested')
    assert.deepEqual(['', '--untested', '--images'].map(beginsRelease), [false, true, true])
  })
})

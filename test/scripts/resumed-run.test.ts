/**
 * The recorded results of `scripts/test.sh`, in a small clone with three test files, whose outcomes depend on files that git ignores.
 * The clone has no package scripts, so that `scripts/release.sh` stops right after its check of the tests.
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { root } from '../architecture/source.ts'
import { assertMentions } from '../mentions.ts'

const paths = { steady: 'registry/src/steady.test.ts', flaky: 'registry/src/flaky.test.ts', long: 'test/long.test.ts' }
const uses: Record<string, string> = {
  steady: "import '../../test/effort.ts'; const cases = 'cases/data'",
  long: "const files = ['app/start.sh', 'app/Dockerfile', 'docs/page.md'], seed = process.env.SEED",
}
const git = 'git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false'
const commit = `git add -A && ${git} commit -qm all`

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
  const runAll = (actions?: Record<string, string>) => run('scripts/test.sh --all', actions)

  function beginsRelease(option = ''): boolean {
    shell(`rm -rf dist; scripts/release.sh ${option}`)
    return existsSync(join(clone, 'dist/release'))
  }

  /** The names of the tests that a selection would run. */
  function listed(selection = '--all', variables = ''): string[] {
    const { status, stdout, stderr } = shell(`${variables} scripts/test.sh --list ${selection}`)
    assert.equal(status, 0, stderr)
    return stdout.match(/\w+(?=\.test\.ts$)|^CHECK/gm)?.sort() ?? []
  }

  before(function () {
    if (process.getuid?.() !== 0) this.skip()
  })

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall resumed '))
    clone = join(folder, 'clone')
    const support = ['tiers', 'inputs', 'effort', 'setup', 'snapshot', 'file-hooks', 'watchdog'].map(
      (name) => `test/${name}.ts`,
    )
    const scripts = ['test.sh', 'test', 'node.sh', 'release.sh', 'host/needs-linux.sh', 'host/progress.sh']
    for (const path of [...scripts.map((name) => `scripts/${name}`), ...support, '.gitattributes'])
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
        ${uses[name] ?? ''}
        it('runs', function () { fs.appendFileSync('.cache/ran', '${name} '); return eval(fs.readFileSync('.cache/${name}', 'utf8')) })`,
      )
    write('package.json', '{"type": "module"}')
    write('.gitignore', '.cache/\ndist/\nbin/\nnode_modules\n')
    write('app/start.sh', 'source app/part.sh')
    for (const path of ['app/part.sh', 'app/Dockerfile', 'cases/data/one', 'docs/page.md', 'CHANGELOG.md'])
      write(path, '')
    shell(`git init -q && ${commit}`)
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  const everything = { hasPassed: true, ran: ['flaky', 'long', 'steady'], repeated: [], allowsRelease: true }
  const failure = { ...everything, hasPassed: false, allowsRelease: false }

  it('repeat only the files that failed or crashed, and name them', () => {
    assert.deepEqual(runAll({ flaky: 'throw new Error()', long: 'process.exit(0)' }), failure)
    assert.deepEqual(runAll(), { ...everything, ran: ['flaky', 'long'], repeated: ['flaky', 'long'] })
    assert.deepEqual(runAll(), { ...everything, ran: [], repeated: ['flaky', 'long'] })
  })

  it('continue with the file that was interrupted', () => {
    // With one slot, the other files have ended before the last file begins.
    const interrupt = { long: 'process.kill(process.env.RUNNER); new Promise(() => {})' }
    assert.deepEqual(run('ROLLCALL_TEST_SLOTS=1 scripts/test.sh --all', interrupt), failure)
    assert.deepEqual(runAll(), { ...everything, ran: ['long'] })
  })

  it('repeat the files that use an edited script, Dockerfile, fixture or page', () => {
    assert.deepEqual(runAll(), everything)
    for (const [edit, ...repeated] of [
      ['echo >>CHANGELOG.md'],
      ['echo >>app/part.sh', 'long'],
      ['chmod -x app/start.sh', 'long'],
      ['echo >>app/Dockerfile', 'long'],
      ['echo >>docs/page.md', 'long'],
      ['echo >>cases/data/one', 'steady'],
      ['touch cases/data/two', 'steady'],
      ['rm cases/data/one', 'steady'],
      ['echo >>test/setup.ts', 'flaky', 'long', 'steady'],
      ['touch "unknown file"', 'flaky', 'long', 'steady'],
    ] as const) {
      shell(`cp -a app cases docs test CHANGELOG.md .cache && ${edit}`)
      assert.deepEqual([listed(), listed('--changed')], Array(2).fill(['CHECK', ...repeated]), edit)
      assert.equal(beginsRelease(), false, edit)
      shell('git clean -fq && cp -a .cache/{app,cases,docs,test,CHANGELOG.md} .')
    }
    assert.deepEqual([listed(), listed('--all', 'SEED=1'), beginsRelease()], [[], ['long'], true])
  })

  it('are ignored by --cold and --ci, and a failure then cancels the pass', () => {
    runAll()
    assert.deepEqual(listed('--ci'), ['CHECK', 'flaky', 'steady'])
    assert.deepEqual(run('scripts/test.sh --all --cold', { long: 'throw new Error()' }), failure)
    assert.deepEqual(listed(), ['long'])
  })

  it('leave out a file whose input changed during the run, even if the input was restored', () => {
    const edit = 'fs.writeFileSync("app/part.sh", "edit"); fs.writeFileSync("app/part.sh", "")'
    assert.deepEqual(run(`scripts/test.sh ${paths.long} ${paths.flaky}`, { flaky: edit }).ran, ['flaky', 'long'])
    assert.deepEqual(listed(), ['CHECK', 'long', 'steady'])
  })

  it('add up from named files, suites and --smoke, but only at full effort', () => {
    run('scripts/test.sh --smoke')
    assert.deepEqual([listed(), listed('--changed')], [['long', 'steady'], []])
    assert.equal(run('scripts/test.sh --suite agents').allowsRelease, false)
    assert.equal(run(`scripts/test.sh ${paths.long}`).allowsRelease, true)
  })

  it('leave out a run with --title or --update-snapshots', () => {
    for (const option of ['--title runs', '--update-snapshots']) {
      assert.deepEqual(run(`scripts/test.sh ${paths.long} ${option}`), {
        ...everything,
        ran: ['long'],
        allowsRelease: false,
      })
    }
    assert.ok(listed().includes('long'))
  })

  it('count a file with a skipped test only if no program can be missing', () => {
    const skips = { flaky: 'this.skip()', long: 'this.skip()' }
    run(`scripts/test.sh ${paths.long}`, skips)
    write('.cache/lacks-program', '')
    runAll(skips)
    assert.deepEqual(listed(), ['flaky', 'long'])
    rmSync(join(clone, '.cache/lacks-program'))
    assert.deepEqual(runAll(skips), { ...everything, ran: ['flaky', 'long'] })
  })

  it('allow no release while lint fails', () => {
    write('bin/biome', '#!/bin/sh\nexit 1')
    assert.deepEqual(runAll(), failure)
    assert.deepEqual(listed(), ['CHECK'])
  })

  it('allow a release after a commit', () => {
    write('CHANGELOG.md', 'release')
    runAll()
    assert.equal(shell(commit).status, 0)
    assert.equal(beginsRelease(), true)
  })

  describe('that are saved in git', () => {
    const fails = { long: 'throw new Error()' }
    const runLong = `scripts/test.sh ${paths.long}`

    function mustRun(script: string) {
      const { status, stdout, stderr } = shell(script)
      assert.equal(status, 0, stdout + stderr)
      return stdout
    }
    const save = (variables = '') =>
      mustRun(`${variables} node scripts/test/save-results.ts && ${commit} --allow-empty`)
    const pull = (from: string) => mustRun(`${git} pull -q --no-rebase --no-edit "${from}"`)

    /** Continues in a new clone. @returns the previous clone */
    function cloneAgain() {
      const previous = clone
      mustRun('git clone -q . "$PWD+" && cp -a bin node_modules "$PWD+"')
      clone += '+'
      return previous
    }

    it('add up over several clones, and allow a release', () => {
      run(runLong)
      save()
      cloneAgain()
      assert.deepEqual(runAll(), { ...everything, ran: ['flaky', 'steady'] })
      save()
      cloneAgain()
      assert.deepEqual([listed(), beginsRelease()], [[], true])
    })

    it('keep each failure once', () => {
      runAll(fails)
      assertMentions(save(), '3 of the 4')
      assert.deepEqual(runAll(), { ...everything, ran: ['long'], repeated: ['long'] })
    })

    for (const isPassSaved of [false, true])
      it(`cancel ${isPassSaved ? 'a saved' : 'an unsaved'} pass with a later failure in another clone`, () => {
        const first = cloneAgain()
        runAll()
        if (isPassSaved) save()
        const second = clone
        clone = first
        run(runLong, fails)
        save()
        clone = second
        pull(first)
        assert.deepEqual([listed(), beginsRelease()], [['long'], false])
      })

    it('are cancelled by a failure on a machine whose clock is behind', () => {
      runAll()
      save()
      mustRun(`sed -i -E 's/ [0-9]{4}-/ 2999-/' test/saved-results.txt && ${commit}`)
      cloneAgain()
      assert.deepEqual(listed(), [])
      assert.equal(run(runLong, fails).allowsRelease, false)
    })

    it('count only for their inputs and variables, and survive a save with others', () => {
      runAll()
      save()
      cloneAgain()
      write('app/part.sh', 'edit')
      assert.deepEqual([listed(), beginsRelease()], [['CHECK', 'long'], false])
      assertMentions(save('NODE_OPTIONS=--no-warnings'), '0 of the 4')
      write('app/part.sh', '')
      assert.deepEqual([listed(), beginsRelease()], [[], true])
    })
  })

  it('are named by a release that lacks them, and not needed with --untested or --images', () => {
    const { status, stderr } = shell('scripts/release.sh')
    assert.equal(status, 1)
    assertMentions(stderr, paths.long, 'types-and-lint', 'scripts/test.sh --all', '--untested')
    assert.deepEqual(['', '--untested', '--images'].map(beginsRelease), [false, true, true])
  })
})

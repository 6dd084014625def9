/** scripts/test.sh and its mocha hooks, on test files in a temporary folder. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { root } from '../architecture/source.ts'
import { assertMentions, mentions } from '../mentions.ts'

describe('scripts/test.sh', () => {
  let folder: string
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-runner-'))
    writeFileSync(join(folder, 'package.json'), '{"type": "module"}')
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  function run(command: string, words: string[], more = {}) {
    const outer = Object.entries(process.env).filter(([name]) => !/^(CI|ROLLCALL_.*|MOCHA_.*)$/.test(name))
    const env = { ...Object.fromEntries(outer), ...more }
    const { status, stdout, stderr } = spawnSync(command, words, { cwd: root, encoding: 'utf8', env })
    return { status, stdout, stderr, lastLine: stdout.trimEnd().split('\n').at(-1) }
  }
  const test = (...words: string[]) => run('scripts/test.sh', ['--no-install', ...words])
  function write(name: string, code: string): string {
    const path = join(folder, `${name}.test.ts`)
    writeFileSync(path, `import { matchSnapshot } from '${join(root, 'test/snapshot.ts')}'\n${code}`)
    return path
  }

  it('refuses bad options with status 2, and names the value', () => {
    const errors = [
      [['--fast'], '--fast'],
      [['--ci', '--all'], '--all'],
      [['--suite'], '--suite'],
      [['--suite', 'netwrok'], 'netwrok'],
      [['--part', 'x1'], 'x1'],
      [['--part', '0'], '"0"'],
      [['--part', '10'], '"10"'],
      [['--ci', '--part', '1'], '--part'],
      [['--release', '--update-snapshots'], '--update-snapshots'],
      [['--changed', '--since', 'no-such-commit'], 'no-such-commit'],
      [['--all', '--update-snapshots'], '--update-snapshots'],
      [['--ci', '--cold'], '--cold'],
      [['missing.test.ts'], 'missing.test.ts'],
    ] as const
    for (const [words, value] of errors) {
      const { status, stderr } = test('--list', ...words)
      assert.equal(status, 2, words.join(' '))
      assertMentions(stderr, value)
    }
  })

  describe('selects', () => {
    const kinds = (...words: string[]) => new Set(test('--list', ...words).stdout.match(/^\w+ (quick|full)|^CHECK/gm))

    it('the default tier, the CI tier, types and lint with --ci', () => {
      assert.deepEqual(kinds('--ci'), new Set(['default quick', 'ci quick', 'CHECK']))
    })

    it('nothing that CI runs with --part', () => {
      const selected = kinds('--part', '4')
      assert.ok(selected.has('long full'))
      assert.deepEqual(
        [...selected].filter((kind) => !kind.endsWith(' full')),
        [],
      )
    })
  })

  it('runs two jobs on two slots, and no other job beside a job that takes both', () => {
    // The first two jobs can end only together.
    const script = `source scripts/test/queue.sh; cd "$1"; mkfifo pipe
      job() { echo "begin $1"; eval "$2"; echo "end $1"; }
      enqueue 1 job pair 'echo >pipe'; enqueue 1 job pair 'read <pipe'
      enqueue 2 job alone 'node -e 0'; enqueue 1 job last :; wait_for_slots 2`
    assert.equal(
      run('bash', ['-c', script, '_', folder], { ROLLCALL_TEST_SLOTS: '2' }).stdout.replaceAll('\n', ','),
      'begin pair,begin pair,end pair,end pair,begin alone,end alone,begin last,end last,',
    )
  })

  it('lets a running job keep its core when the slots are split', () => {
    const script = `source scripts/test/queue.sh
      enqueue 1 true; wait; split_slots; echo "$free_slots"; end_all_jobs; echo "$free_slots of $slot_count"`
    assert.equal(run('bash', ['-c', script], { ROLLCALL_TEST_SLOTS: '2' }).stdout, '2\n4 of 4\n')
  })

  it('fails for a changed message until --update-snapshots has accepted it', () => {
    const snapshots = join(folder, '__snapshots__/words.yml')
    const file = write('words', "it('greets', () => { matchSnapshot('hello') })")
    assert.equal(test(file).lastLine, '0 passed, 1 failed')
    assert.equal(existsSync(snapshots), false)
    assert.equal(test('--update-snapshots', file).status, 0)
    assert.equal(readFileSync(snapshots, 'utf8'), 'greets:\n  - hello\n')

    write('words', "it('greets', () => { matchSnapshot('good morning') })")
    const changed = test(file)
    assert.deepEqual([changed.status, changed.lastLine], [1, '0 passed, 1 failed'])
    assertMentions(changed.stdout, 'hello', 'good morning', 'scripts/test.sh --update-snapshots')

    // An assertion that was removed must not go unnoticed.
    write('words', "it('greets', () => {})")
    assert.equal(test(file).status, 1)
    write('words', "it('has another title', () => {})")
    assert.equal(test(file).status, 1)
    assert.equal(test('--update-snapshots', file).status, 0)
    assert.equal(existsSync(snapshots), false)
  })

  it('fails a test that never ends or blocks its process, and runs the other files', () => {
    const files = [
      write('waits', "it('waits', () => new Promise(() => {}))"),
      write('blocks', "it('blocks', () => { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0) })"),
      write('passes', "it('passes', () => {})"),
    ]
    const script = `source scripts/test/mocha.sh; run_mocha quick 5 90 --parallel --jobs 2 "$@"; cat "$journal" "$counts"; rm "$journal" "$counts"`
    const { stdout, lastLine } = run('bash', ['-c', script, '_', ...files])
    assert.equal(lastLine, '1 2 0', stdout)
    const failures = stdout.split('\n').filter((line) => line.startsWith('FAILED'))
    for (const name of ['waits', 'blocks']) {
      assert.ok(
        failures.some((line) => mentions(line, `${name}.test.ts`, new RegExp(`['"]${name}['"]`))),
        stdout,
      )
    }
  })
})

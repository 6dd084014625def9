/** `scripts/test.sh --all` in a small clone with three test files, whose outcomes depend on files that git ignores. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { root } from '../architecture/source.ts'

const paths = { steady: 'registry/src/steady.test.ts', flaky: 'registry/src/flaky.test.ts', long: 'test/long.test.ts' }

describe('a resumed run of all tests', () => {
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
  function runAll(actions: Record<string, string> = {}) {
    write('.cache/ran', '')
    for (const name of Object.keys(paths)) write(`.cache/${name}`, actions[name] ?? '')
    const { status, stdout } = shell('RUNNER=$$ exec scripts/test.sh --all')
    return {
      hasPassed: status === 0,
      ran: readFileSync(join(clone, '.cache/ran'), 'utf8').match(/\w+/g)?.sort() ?? [],
      repeated: stdout.match(/\w+(?=\.test\.ts needed 2 attempts)/g) ?? [],
      allowsRelease: shell('source scripts/test/release-stamp.sh && has_release_stamp').status === 0,
    }
  }

  before(function () {
    if (process.getuid?.() !== 0) this.skip()
  })

  beforeEach(() => {
    clone = mkdtempSync(join(tmpdir(), 'rollcall resumed '))
    const support = ['tiers', 'setup', 'snapshot', 'file-hooks', 'watchdog'].map((name) => `test/${name}.ts`)
    for (const path of ['scripts/test.sh', 'scripts/test', 'scripts/host/needs-linux.sh', ...support])
      cpSync(join(root, path), join(clone, path), { recursive: true })
    symlinkSync(join(root, 'node_modules'), join(clone, 'node_modules'))
    write(
      'scripts/test/requirements.sh',
      'deployment_tests=none; node_requirements() { :; }; program_requirements() { :; }',
    )
    for (const program of ['tsc', 'biome', 'shellcheck']) write(`bin/${program}`, '#!/bin/sh')
    for (const folder of ['registrator', 'compose/deploy', 'distributed_app', 'distributed_client'])
      mkdirSync(join(clone, folder), { recursive: true })
    for (const [name, path] of Object.entries(paths))
      write(
        path,
        `import fs from 'node:fs'
        it('runs', () => { fs.appendFileSync('.cache/ran', '${name} '); return eval(fs.readFileSync('.cache/${name}', 'utf8')) })`,
      )
    write('package.json', '{"type": "module"}')
    write('.gitignore', '.cache/\n')
    shell('git init -q')
  })
  afterEach(() => rmSync(clone, { recursive: true }))

  const everything = { hasPassed: true, ran: ['flaky', 'long', 'steady'], repeated: [], allowsRelease: true }
  const failure = { ...everything, hasPassed: false, allowsRelease: false }

  it('repeats only the files that failed or crashed, names them, and starts again after an edit', () => {
    assert.deepEqual(runAll({ flaky: 'throw new Error()', long: 'process.exit(0)' }), failure)
    assert.deepEqual(runAll(), { ...everything, ran: ['flaky', 'long'], repeated: ['flaky', 'long'] })
    write('edit', '')
    assert.deepEqual(runAll(), everything)
  })

  it('continues with the file that was interrupted', () => {
    assert.deepEqual(runAll({ long: 'process.kill(process.env.RUNNER); new Promise(() => {})' }), failure)
    assert.deepEqual(runAll(), { ...everything, ran: ['long'] })
  })

  it('does not count a file that ran while the tree changed', () => {
    assert.deepEqual(runAll({ long: 'fs.writeFileSync("edit", "")' }), { ...everything, allowsRelease: false })
    rmSync(join(clone, 'edit'))
    assert.deepEqual(runAll(), { ...everything, ran: ['long'] })
  })
})

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'

const root = join(import.meta.dirname, '../..')

/** Runs mocha on a test that leaves a server open. */
function runLeavingOpen(folder: string, name: string, body: string) {
  const file = join(folder, `${name}.test.cjs`)
  writeFileSync(
    file,
    `it('leaves a server', () => { require('node:http').createServer().listen(0, '127.0.0.1'); ${body} })`,
  )
  return run(folder, name, file)
}

function run(folder: string, name: string, ...files: string[]) {
  const counts = join(folder, name)
  const journal = join(folder, `${name}.journal`)
  writeFileSync(journal, '')
  const words = [
    join(root, 'node_modules/mocha/bin/mocha.js'),
    '--no-config',
    '--reporter',
    join(root, 'scripts/test/counting-reporter.cjs'),
    ...files,
  ]
  const env = { ...process.env, ROLLCALL_COUNTS: counts, ROLLCALL_TEST_FILES: journal, ROLLCALL_FAILED_FILES: '' }
  return new Promise<{ code: unknown; output: string; counts: string; journal: string }>((resolve) =>
    execFile(process.execPath, words, { env }, (error, output) => {
      const [counted, said] = [counts, journal].map((path) => readFileSync(path, 'utf8')) as [string, string]
      resolve({ code: error?.code ?? 0, output, counts: counted, journal: said })
    }),
  )
}

describe('the reporter of all tests', () => {
  it('counts and names each file that could not be run', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'rollcall-reporter-'))
    try {
      const files = ['one', 'two'].map((name) => join(folder, `${name}.test.cjs`))
      for (const file of files) writeFileSync(file, "require('./nosuch.cjs')")
      const { counts, journal } = await run(folder, 'counts', '--parallel', '--jobs', '2', ...files)
      assert.equal(counts, '0 2 0 complete\n')
      const lines = journal.trim().split('\n')
      for (const at of [1, 3]) assert.match(lines[at] ?? '', /^ {2}because: .*nosuch\.cjs/)
      assert.deepEqual(
        lines.filter((_, at) => at % 2 === 0).sort(),
        files.map((file) => `FAILED; alone: scripts/test.sh ${relative(process.cwd(), file)}`),
      )
    } finally {
      rmSync(folder, { recursive: true })
    }
  })

  it('ends a run whose tests left something open, and counts that as a failure where none explains it', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'rollcall-reporter-'))
    try {
      const [passed, failed] = await Promise.all([
        runLeavingOpen(folder, 'passed', ''),
        runLeavingOpen(folder, 'failed', 'throw new Error("no")'),
      ])
      assert.deepEqual([passed.code, passed.counts], [1, '1 1 0 complete\n'])
      assert.match(passed.output, /FAILED: the tests left this open: .*TCPServer/)
      assert.deepEqual([failed.code, failed.counts], [1, '0 1 0 complete\n'])
      assert.match(failed.output, /the tests left this open: .*TCPServer/)
    } finally {
      rmSync(folder, { recursive: true })
    }
  })
})

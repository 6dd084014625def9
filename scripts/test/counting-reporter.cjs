/**
 * mocha's spec reporter, which also keeps the counts in the file that $ROLLCALL_COUNTS names, as `passed failed skipped`, with
 * `complete` behind them at the end, and appends to the file that $ROLLCALL_TEST_FILES names the command that runs each failed test alone, and its error.
 * $ROLLCALL_FAILED_FILES gets the path of each failure's test file, or an empty line if the file is unknown.
 * A mocha reporter has to be a CommonJS class.
 *
 * mocha waits for whatever the tests left open. After a failure that is usual, and must not keep the result back; without one it
 * is a mistake in a test, and counts as a failure.
 */
const { ChildProcess } = require('node:child_process')
const { appendFileSync, writeFileSync } = require('node:fs')
const { relative } = require('node:path')
const { stripVTControlCharacters } = require('node:util')
const { reporters } = require('mocha')

const file = process.env.ROLLCALL_COUNTS
const journal = process.env.ROLLCALL_TEST_FILES
const failedFiles = process.env.ROLLCALL_FAILED_FILES
const leftOpenMillisMax = 10_000
const gistLengthMax = 400

module.exports = class Counting extends reporters.Spec {
  constructor(runner, options) {
    super(runner, options)
    let end = ''
    const write = (failures = this.stats.failures) => {
      if (file) writeFileSync(file, `${this.stats.passes} ${failures} ${this.stats.pending}${end}\n`)
    }
    const failed = new Set()
    runner.on('fail', (test, error) => {
      const command = commandOf(test, error)
      if (journal && !failed.has(command)) appendFileSync(journal, `FAILED; alone: ${command}\n  because: ${gist(error)}\n`)
      failed.add(command)
      if (failedFiles) appendFileSync(failedFiles, `${pathOf(test, error)}\n`)
      // mocha tells it at the end, which is long after, and never comes in a run that is cut off.
      console.log(`${error?.message}`.split('\n', 40).join('\n').replace(/^/gm, '        '))
      // If several files could not be run, mocha reports the first before the end, and the others after it.
      if (end !== '') write()
    })
    runner.on('suite end', () => write())
    runner.once('end', () => {
      end = ' complete'
      write()
      setTimeout(() => {
        if (failed.size === 0) write(1)
        if (failed.size === 0 && failedFiles) appendFileSync(failedFiles, '\n')
        endWithLeftovers(failed.size > 0)
      }, leftOpenMillisMax).unref()
    })
  }
}

/** One line, since some systems of CI show only the end of a run. */
function gist(error) {
  return stripVTControlCharacters(`${error?.message}`).replace(/\s+/g, ' ').slice(0, gistLengthMax)
}

/** Called only when something keeps the process alive. */
function endWithLeftovers(hasFailures) {
  console.log(`${hasFailures ? '' : 'FAILED: '}the tests left this open: ${process.getActiveResourcesInfo().join(', ')}`)
  for (const handle of process._getActiveHandles()) if (handle instanceof ChildProcess) handle.kill('SIGKILL')
  // mocha sets its own, the number of failures, when the process ends.
  process.once('exit', () => {
    process.exitCode = 1
  })
  process.exit()
}

/** A hook fails for all tests beside it. A failure of a whole file has no test; its error names the file. */
function commandOf(test, error) {
  const title = test.type === 'hook' ? test.parent.fullTitle() : test.type === 'test' ? test.fullTitle() : ''
  const quoted = title === '' ? '' : ` --title '${title.replaceAll("'", "'\\''")}'`
  const effort = process.env.ROLLCALL_TEST_EFFORT === 'full' ? '--full ' : ''
  return `scripts/test.sh ${effort}${pathOf(test, error)}${quoted}`
}

function pathOf(test, error) {
  return relative(process.cwd(), test.file ?? error?.file ?? '')
}

/**
 * Hooks of mocha around each test file, for runs of several files side by side (`--parallel`). They append to the file in
 * $ROLLCALL_TEST_FILES:
 *
 *   began PATH                     so that a run that has to be ended can name the files that did not end
 *   took PATH SECONDS PROCESSOR    seconds on the clock, and of processor time with that of all processes that were waited for;
 *                                  Docker engines are not
 *
 * A file that leaves processes behind fails: they would take time from the others, and outlive the run. A test that blocks the
 * event loop for more than $ROLLCALL_TEST_SECONDS ends its file with a failure.
 */
import { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, readFileSync } from 'node:fs'
import { relative } from 'node:path'
import { startWatchdog } from './watchdog.ts'

const endMillisMax = 10_000
const journal = process.env.ROLLCALL_TEST_FILES
const limitSeconds = Number(process.env.ROLLCALL_TEST_SECONDS ?? Number.POSITIVE_INFINITY)
const tellWatchdog = startWatchdog({ limitSeconds, journal })
let began = 0
let processorSeconds = 0

export const mochaHooks = {
  beforeAll(this: Mocha.Context) {
    // The setting of scripts/test/mocha.sh is for this process, and not for the programs under test.
    delete process.env.GLIBC_TUNABLES
    began = performance.now()
    write('began', pathOf(this))
    tellWatchdog(`a hook of ${pathOf(this)}`)
  },

  beforeEach(this: Mocha.Context) {
    tellWatchdog(`"${this.currentTest?.fullTitle()}" of ${relative(process.cwd(), this.currentTest?.file ?? '')}`)
  },

  async afterAll(this: Mocha.Context) {
    tellWatchdog('a file that was loading')
    const used = processorSecondsUsed() - processorSeconds
    processorSeconds += used
    write('took', pathOf(this), ((performance.now() - began) / 1000).toFixed(1), used.toFixed(1))
    const killed: string[] = []
    const timer = setTimeout(() => {
      for (const child of childProcesses()) {
        killed.push(child.spawnargs.join(' '))
        child.kill('SIGKILL')
      }
    }, endMillisMax)
    await Promise.all(childProcesses().map((child) => once(child, 'exit')))
    clearTimeout(timer)
    if (killed.length === 0) return
    const file = pathOf(this)
    throw Object.assign(new Error(`the tests of ${file} left processes running: ${killed.join(', ')}`), { file })
  },
}

function write(...words: string[]): void {
  if (journal !== undefined) appendFileSync(journal, `${words.join(' ')}\n`)
}

function pathOf({ test }: Mocha.Context): string {
  const root = test?.parent
  return relative(process.cwd(), (root?.suites[0] ?? root?.tests[0])?.file ?? '')
}

/** Processor seconds of this process and of all that it has waited for. */
function processorSecondsUsed(): number {
  const text = readFileSync('/proc/self/stat', 'utf8')
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
  // utime, stime, cutime and cstime, in hundredths of a second.
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks) / 100, 0)
}

/** The child processes that have not ended. */
function childProcesses(): ChildProcess[] {
  const { _getActiveHandles } = process as unknown as { _getActiveHandles(): unknown[] }
  const children = _getActiveHandles().filter((handle) => handle instanceof ChildProcess)
  return children.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null)
}

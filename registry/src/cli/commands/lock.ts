/** `lock`: runs a program while it holds a lock or a slot of a semaphore. */
import { acquire, type HeldLock } from '../../client/lock.ts'
import { durationFlag, interruptSignal, timing } from '../../client/node/command-timing.ts'
import { datacenterFlag, staleFlag } from '../../client/node/connection-flags.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { timerDelay } from '../../io/timer-delay.ts'
import type { Millis } from '../../model.ts'
import { Child } from '../child-process.ts'
import { defineCommand, type InvocationWith, WrongUsage } from '../command.ts'

const releaseWithin: Millis = 10_000

const lockFlags = [
  stringFlag('n', 'int', 'Maximum number of concurrent lock holders. Default: 1.', { default: '1' }),
  stringFlag('name', 'value', 'Name of the session. Default: generated from the command and the prefix.'),
  stringFlag('timeout', 'duration', 'How long to wait for the lock, such as 30s. Default: no timeout.', {
    default: '0',
  }),
  stringFlag('try', 'duration', 'Old name of -timeout.', { default: '0' }),
  stringFlag(
    'monitor-retry',
    'int',
    'How many consecutive failed requests to the agent to retry, one second apart, before the lock is considered lost. Default: 3.',
    { default: '3' },
  ),
  booleanFlag('child-exit-code', 'Exit with status 2 if the child process fails.'),
  booleanFlag('pass-stdin', 'Pass standard input to the child process.'),
  booleanFlag('shell', 'Run the command in a shell ($SHELL or /bin/sh). Default: true.', { default: true }),
  datacenterFlag,
  booleanFlag('verbose', 'Print progress messages.'),
]

export const lock = defineCommand({
  usage: 'lock [options] PREFIX CHILD…',
  help: `Acquires the lock PREFIX/.lock, runs CHILD, and releases the lock when the child process exits. If the lock is
lost first, the child and all its descendants receive SIGTERM, followed by SIGKILL after 5 seconds. If the agent is
down, the command keeps waiting for the lock.

    $ registry lock backup ./backup.sh
    $ registry lock -n=3 -timeout=1m workers ./work.sh

A lock does not guarantee that only one child runs at a time. A child can still be running after another process has
acquired the lock: for example, if the child was paused (a suspended machine, a slow disk), if it cannot be stopped, or
if "registry lock" was killed with SIGKILL.

If that could cause damage, use CONSUL_LOCK_INDEX as a fencing token. The number increases with each new holder. Send it
with every write, and make the receiving system reject numbers lower than the highest it has seen. See
docs/guides/locks.md.

Exits with status 0 if the child ran, and 1 if it did not run or the lock was lost. With -child-exit-code, exits with
status 2 if the child failed.`,
  errorPrefix: 'Lock acquisition failed',
  idleFlags: [staleFlag],
  flags: lockFlags,
  async run(call) {
    const { client, flags, args, out, err } = call
    const [prefix = '', ...argv] = args
    if (prefix === '' || argv.length === 0) throw new WrongUsage('Key prefix and child command must be specified')
    const read = settings(call)
    if (typeof read === 'string') {
      err(read)
      return 1
    }
    const { limit, retries, timeout } = read
    const say = flags.verbose ? out : () => {}
    const interrupted = interruptSignal()
    const waits = timeout === undefined ? [] : [AbortSignal.timeout(timerDelay(timeout))]
    const signal = AbortSignal.any([interrupted, ...waits])
    const path = prefix.replace(/^\/|\/$/g, '')
    say(
      limit === 1
        ? `Setting up lock at path: ${path}/.lock`
        : `Setting up semaphore (limit ${limit}) at prefix: ${path}`,
    )
    say('Attempting lock acquisition')
    let hasWarned = false
    const onFailure = ({ message }: Error) => {
      if (!hasWarned) err(`Still waiting for the lock: ${message}`)
      hasWarned = true
    }
    let held: HeldLock
    try {
      const name = flags.name || `Consul lock for '${argv.join(' ')}' at '${path}'`
      held = await acquire(client, { prefix: path, limit, name, retries, signal, timing, onFailure })
    } catch (error) {
      if (!signal.aborted) throw error
      err('Shutdown triggered or timeout during lock acquisition')
      return 1
    }
    const code = await whileHeld(held, argv, call, { say, interrupted })
    try {
      say(
        (await Promise.race([held.release(), releaseTimeout()])) ? 'Cleanup succeeded' : 'Cleanup aborted, lock in use',
      )
    } catch (error) {
      err(`Lock release failed: ${(error as Error).message}; the lock will be released when its session expires`)
      return 1
    }
    return code
  },
})

/** Timeout for releasing the lock at an agent that does not respond. */
async function releaseTimeout(): Promise<never> {
  await timing.pause(releaseWithin)
  throw new Error(`the agent did not respond within ${releaseWithin / 1000}s`)
}

interface LockOutput {
  say: (line: string) => void
  interrupted: AbortSignal
}

async function whileHeld(
  { fencingToken, lost }: HeldLock,
  args: readonly string[],
  { flags, err }: InvocationWith<typeof lockFlags>,
  { say, interrupted }: LockOutput,
): Promise<number> {
  say('Starting handler')
  try {
    const child = new Child(args, {
      shell: flags.shell,
      environment: { CONSUL_LOCK_HELD: 'true', CONSUL_LOCK_INDEX: String(fencingToken) },
      input: flags['pass-stdin'] ? 'inherited' : undefined,
    })
    const ended = child.ended.then((failure) => ({ failure }))
    const shutdown = new Promise<string>((resolve) => {
      const stop = () => resolve('Shutdown triggered, killing child')
      if (interrupted.aborted) stop()
      else interrupted.addEventListener('abort', stop)
    })
    const losing = lost.then((reason) => `Lock lost, killing child: ${reason}`)
    const first = await Promise.race([ended, shutdown, losing])
    if (typeof first === 'string') {
      if (interrupted.aborted) say(first)
      else err(first)
      say(`Terminating child pid ${child.pid}`)
      await child.end(() => err('Child did not exit after grace period of 5s, killing it and its descendants'))
      say('Child terminated')
      return interrupted.aborted ? 0 : 1
    }
    if (first.failure !== undefined) err(`Error running handler: ${first.failure}`)
    say('Child terminated, releasing lock')
    return first.failure !== undefined && flags['child-exit-code'] ? 2 : 0
  } catch (error) {
    err(`Error starting handler: ${(error as Error).message}`)
    return 1
  }
}

interface Settings {
  limit: number
  retries: number
  /** How long to wait for the lock; undefined: for ever. */
  timeout: Millis | undefined
}

/** @returns an error message for invalid flags */
function settings({ flags, isGiven }: InvocationWith<typeof lockFlags>): Settings | string {
  const whole = (text: string) => (/^-?\d+$/.test(text) ? Number(text) : Number.NaN)
  const limit = whole(flags.n)
  const retries = whole(flags['monitor-retry'])
  if (Number.isNaN(limit)) return `-n: expected a whole number, received "${flags.n}"`
  if (Number.isNaN(retries)) return `-monitor-retry: expected a whole number, received "${flags['monitor-retry']}"`
  if (limit < 1) return 'Lock holder limit must be positive'
  if (retries < 0) return "Number for 'monitor-retry' must be >= 0"
  const timeout = durationFlag(flags, isGiven('timeout') ? 'timeout' : 'try')
  return typeof timeout === 'string' ? timeout : { limit, retries, timeout: timeout === 0 ? undefined : timeout }
}

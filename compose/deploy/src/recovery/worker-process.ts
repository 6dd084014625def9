/** Runs the worker as a child process, and carries the calls to it. Calls may overlap, and begin in their order. */
import { fork } from 'node:child_process'
import { messageOf } from '../model/errors.ts'
import type { RecoveryWorker } from './worker.ts'

export type CallWorker = <N extends keyof RecoveryWorker>(
  name: N,
  ...args: Parameters<RecoveryWorker[N]>
) => Promise<Awaited<ReturnType<RecoveryWorker[N]>>>

interface Request {
  id: number
  name: keyof RecoveryWorker
  args: unknown[]
}

interface Reply {
  id: number
  result?: unknown
  error?: string
}

interface WorkerProcess {
  /** Never settles if the worker ends first. */
  call: CallWorker
  /** Resolves with the signal or the exit status. */
  ended: Promise<string>
  stop(): Promise<unknown>
}

/** @param args make this program call `serveWorker` */
export function startWorker(args: readonly string[]): WorkerProcess {
  const child = fork(process.argv[1] as string, args)
  const pending = new Map<number, (reply: Reply) => void>()
  let lastId = 0
  child.on('message', (reply: Reply) => {
    pending.get(reply.id)?.(reply)
    pending.delete(reply.id)
  })
  const ended = new Promise<string>((resolve) => {
    child.on('exit', (status, signal) => resolve(signal ?? `status ${status}`))
    child.on('error', (error) => resolve(messageOf(error)))
  })
  const call: CallWorker = (name, ...args) =>
    new Promise((resolve, reject) => {
      pending.set(++lastId, ({ result, error }) =>
        error === undefined ? resolve(result as never) : reject(new Error(error)),
      )
      child.send({ id: lastId, name, args } satisfies Request, () => {})
    })
  const stop = (): Promise<unknown> => {
    child.kill()
    return ended
  }
  return { call, ended, stop }
}

/** Resolves when the parent process has ended. */
export function serveWorker(worker: RecoveryWorker): Promise<void> {
  process.on('message', async ({ id, name, args }: Request) => {
    const answer = async (): Promise<Reply> => ({ id, result: await Reflect.apply(worker[name], worker, args) })
    process.send?.(await answer().catch((error) => ({ id, error: messageOf(error) })))
  })
  return new Promise((resolve) => process.on('disconnect', resolve))
}

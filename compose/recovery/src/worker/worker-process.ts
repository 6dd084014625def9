/** Runs the worker as a child process, and carries the calls to it. Calls may overlap, and begin in their order. */

import { fork } from 'node:child_process'
import { messageOf } from 'rollcall-core/model/errors'
import { type Call, type CallRequest, dispatch, type Reply, resultOf } from 'rollcall-core/protocol/calls'
import type { RecoveryWorker } from './worker.ts'

export type CallWorker = Call<RecoveryWorker>

interface WorkerProcess {
  /** Never settles if the worker ends first. */
  call: CallWorker
  /** Resolves with the signal or the exit status. */
  ended: Promise<string>
  stop(): Promise<unknown>
}

/**
 * The main process saves memory at the cost of time. With its options, the worker would collect its heap in full after every 10 MB of
 * buffers, and would compile and collect during the pauses.
 */
const workerOptions = [
  '--no-optimize-for-size',
  '--max-semi-space-size=8',
  '--concurrent-sparkplug',
  '--concurrent-recompilation',
]

/** @param args make this program call `serveWorker` */
export function startWorker(args: readonly string[]): WorkerProcess {
  const child = fork(process.argv[1] as string, args, { execArgv: [...process.execArgv, ...workerOptions] })
  const pending = new Map<number, (reply: Reply) => void>()
  let lastId = 0
  child.on('message', ([id, reply]: [number, Reply]) => {
    pending.get(id)?.(reply)
    pending.delete(id)
  })
  const ended = new Promise<string>((resolve) => {
    child.on('exit', (status, signal) => resolve(signal ?? `status ${status}`))
    child.on('error', (error) => resolve(messageOf(error)))
  })
  const call: CallWorker = (name, ...args) =>
    new Promise<Reply>((resolve) => {
      pending.set(++lastId, resolve)
      child.send([lastId, [name, ...args]], () => {})
    }).then((reply) => resultOf(reply))
  const stop = (): Promise<unknown> => {
    child.kill()
    return ended
  }
  return { call, ended, stop }
}

/** Resolves when the parent process has ended. */
export function serveWorker(worker: RecoveryWorker): Promise<void> {
  process.on('message', async ([id, request]: [number, CallRequest]) =>
    process.send?.([id, await dispatch(worker, request)]),
  )
  return new Promise((resolve) => process.on('disconnect', resolve))
}

/**
 * Treats a part of this process as a process of its own, which can stop at any file operation. The operations are the real ones. After the
 * stop, each of them fails, so no error handler of the product can clean up. A program that has started already runs to its end.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import childProcess from 'node:child_process'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { ProgramPool } from 'rollcall-recovery/system/program-pool'

export interface FileOperation {
  /** Of a function in `node:fs` or `node:child_process`, without `Sync`. A request to a running program counts as `spawn`. */
  name: string
  args: unknown[]
  /** False if the operation only reads. */
  isChange: boolean
}

const reading = ['stat', 'lstat', 'fstat', 'readdir', 'opendir', 'readlink', 'read', 'open', 'exists', 'readFile']
const allocating = ['write', 'writeFile', 'mkdir', 'link', 'symlink', 'rename', 'copyFile']
const changing = [...allocating, 'unlink', 'rmdir', 'rm', 'ftruncate', 'lchown', 'chmod', 'fsync', 'fdatasync']
const current = new AsyncLocalStorage<WatchedProcess | undefined>()

export class WatchedProcess {
  isStopped = false
  /** Whether each operation that needs space fails. */
  isDiskFull = false
  /** Runs before each operation, outside of the process. */
  onOperation: (operation: FileOperation) => void = () => {}

  /** Like `onOperation`, but for an observer that outlasts the faults. */
  watcher: (operation: FileOperation) => void = () => {}

  readonly descriptors = new Set<number>()

  /** Closes the files that the process has left open. Call when its work has ended. */
  release(): void {
    for (const descriptor of [...this.descriptors]) this.run(() => fs.closeSync(descriptor))
  }

  run<T>(work: () => T): T {
    return current.run(this, work)
  }
}

/** Runs work of the test while a watched process is calling. */
export const outsideOfProcesses = (work: () => void): void => current.run(undefined, work)

/** The absolute paths among the arguments. Resolves a path that begins with a descriptor. */
export function pathsOf({ name, args }: FileOperation): string[] {
  const candidates = name.startsWith('write') || name === 'read' ? args.slice(0, 1) : args.flat()
  return candidates
    .flatMap((each) => (typeof each === 'string' || Buffer.isBuffer(each) ? `${each}` : []))
    .filter((path) => path.startsWith('/'))
    .map((path) => path.replace(/^\/proc\/\d+\/fd\/\d+/, (descriptor) => fs.readlinkSync(descriptor)))
}

/** @returns a function that ends the watching */
export function watchFileOperations(): () => void {
  const undoings = [
    followDescriptors(),
    hidePooledStarts(),
    watch(ProgramPool.prototype, 'ask', 'spawn', true),
    ...[...reading, ...changing].map((name) => watch(fs, `${name}Sync`, name, !reading.includes(name))),
    watch(fs, 'fdatasync', 'fdatasync', true),
    watch(fs.promises, 'open', 'open', true),
    watch(fs.promises, 'copyFile', 'copyFile', true),
    watch(childProcess, 'spawn', 'spawn', true),
    watch(childProcess, 'execFileSync', 'execFile', true),
  ]
  syncBuiltinESMExports()
  return () => {
    for (const undo of undoings.reverse()) undo()
    syncBuiltinESMExports()
  }
}

function followDescriptors(): () => void {
  const { openSync, closeSync } = fs
  fs.openSync = (...args) => {
    const descriptor = openSync(...args)
    current.getStore()?.descriptors.add(descriptor)
    return descriptor
  }
  fs.closeSync = (descriptor) => {
    current.getStore()?.descriptors.delete(descriptor)
    closeSync(descriptor)
  }
  return () => void Object.assign(fs, { openSync, closeSync })
}

/** Whether a request starts a program depends on earlier tests, and must not change the operations of a seed. */
function hidePooledStarts(): () => void {
  const { ask } = ProgramPool.prototype
  ProgramPool.prototype.ask = function (...args) {
    return current.run(undefined, () => ask.apply(this, args))
  }
  return () => void Object.assign(ProgramPool.prototype, { ask })
}

function watch(module: object, key: string, name: string, isChange: boolean): () => void {
  const original = Reflect.get(module, key)
  Reflect.set(module, key, function (this: unknown, ...args: unknown[]) {
    const real = original.bind(this)
    const caller = current.getStore()
    if (caller === undefined) return real(...args)
    const wasHealthy = !caller.isStopped && !caller.isDiskFull
    const operation = { name, args, isChange }
    if (!caller.isStopped)
      outsideOfProcesses(() => {
        caller.watcher(operation)
        caller.onOperation(operation)
      })
    if (!caller.isStopped && !(caller.isDiskFull && allocating.includes(name))) return real(...args)
    const [file, bytes] = args
    if (wasHealthy && name === 'writeFile' && Buffer.isBuffer(bytes))
      current.run(undefined, () => real(file, bytes.subarray(0, bytes.length >> 1)))
    if (caller.isStopped) throw new Error('the process has stopped')
    // To create a directory that exists needs no space.
    if (name === 'mkdir' && fs.existsSync(file as string)) return real(...args)
    throw Object.assign(new Error(`ENOSPC: no space left on device, ${name}`), { code: 'ENOSPC' })
  })
  return () => Reflect.set(module, key, original)
}

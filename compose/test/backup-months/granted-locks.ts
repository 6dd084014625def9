/** Replaces the program `flock`, whose processes would take much of the simulation's time, and would make the order of events vary. */
import childProcess from 'node:child_process'
import { EventEmitter } from 'node:events'
import { syncBuiltinESMExports } from 'node:module'

/** @returns a function that brings the real locks back */
export function grantAllLocks(): () => void {
  const { spawn } = childProcess
  const use = (replacement: unknown): void => {
    Object.assign(childProcess, { spawn: replacement })
    syncBuiltinESMExports()
  }
  use((program: string, ...args: unknown[]) => {
    if (program !== 'flock') return Reflect.apply(spawn, childProcess, [program, ...args])
    const child = new EventEmitter()
    queueMicrotask(() => child.emit('exit', 0))
    return child
  })
  return () => use(spawn)
}

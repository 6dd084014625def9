/**
 * Finds the files that containers have mapped as shared memory. A mapping for reading counts too, because `mprotect` can make that
 * mapping writable. Misses the host's programs.
 */
import fs from 'node:fs'
import { isTurnOver, nextTurn } from '../system/turns.ts'
import { processesIn, threadsOf, unlessEnded, type Writers } from '../trees/direct-writes.ts'
import { kernelDeviceOf } from './trace-instance.ts'

/** A container may end between Docker's answer and the reading. */
const attempts = 3

/** @param device the kernel's number @returns undefined if the processes of a container cannot be read */
export async function findMappedInodes({ root, find }: Writers, device: number): Promise<Set<number> | undefined> {
  for (let attempt = 0; attempt < attempts; attempt++) {
    const running = (await find()).filter(({ State }) => State.Pid)
    const inodes = new Set<number>()
    try {
      for (const { State } of running) await addMappedInodes(`${root}/proc/${State.Pid}/root/proc`, device, inodes)
      return inodes
    } catch {}
  }
  return undefined
}

async function addMappedInodes(proc: string, device: number, inodes: Set<number>): Promise<void> {
  for (const process of processesIn(proc)) {
    if (isTurnOver()) await nextTurn()
    for (const [, major = '', minor = '', inode] of mapsOf(process).matchAll(/^\S+ ...s \S+ (\w+):(\w+) (\d+)/gm))
      if (kernelDeviceOf(Number.parseInt(major, 16), Number.parseInt(minor, 16)) === device) inodes.add(Number(inode))
  }
}

/** The threads share their memory, but a thread that has exited shows none. */
function mapsOf(process: string): string {
  for (const thread of threadsOf(process)) {
    const maps = unlessEnded(() => fs.readFileSync(`${thread}/maps`, 'latin1'))
    if (maps) return maps
  }
  return ''
}

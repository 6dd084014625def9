/**
 * Finds the files that containers have opened for direct writes (O_DIRECT). Only such a write can go on after its system call has returned.
 *
 * Reads each container's own /proc, because AppArmor hides the descriptors of the host's processes. Never touches the target of a
 * descriptor, which may lie on a share that hangs. Misses the host's programs, and a program that closes a file with writes in flight.
 */

import fs from 'node:fs'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import { suggestsDirectWrites } from '../system/pending-writes.ts'
import { isTurnOver, nextTurn } from '../system/turns.ts'
import type { ListedEntry } from './tree.ts'

/** The containers that can write to some data. */
export interface Writers {
  /** Where the host's root directory is mounted. */
  root: string
  /** Asks Docker. Includes stopped containers. */
  find(): Promise<readonly ContainerDetails[]>
}

type MayWriteDirectly = (file: Pick<ListedEntry, 'inode' | 'size'>) => boolean

const { O_DIRECT, O_WRONLY, O_RDWR } = fs.constants
const procType = 0x9fa0

/** Compares only the numbers of the inodes, because /proc names no device. A false alarm costs one more wait. */
export async function findDirectWrites({ root, find }: Writers): Promise<MayWriteDirectly> {
  const running = (await find()).filter(({ State }) => State.Pid)
  const numbers = new Set<string>()
  let isComplete = true
  for (const { State } of running)
    await addDirectInodes(`${root}/proc/${State.Pid}/root/proc`, numbers).catch(() => {
      isComplete = false
    })
  return ({ inode, size }) => numbers.has(inode.replace(/.* /, '')) || (!isComplete && suggestsDirectWrites(size))
}

/** @throws if the processes cannot be read */
async function addDirectInodes(proc: string, numbers: Set<string>): Promise<void> {
  for (const description of processesIn(proc).values().flatMap(descriptionsOf)) {
    if (isTurnOver()) await nextTurn()
    const text = unlessEnded(() => fs.readFileSync(description, 'latin1')) ?? ''
    const flags = Number.parseInt(/^flags:\s*(\d+)/m.exec(text)?.[1] ?? '0', 8)
    if ((flags & O_DIRECT) === 0 || (flags & (O_WRONLY | O_RDWR)) === 0) continue
    const number = /^ino:\s*(\d+)/m.exec(text)?.[1]
    if (number === undefined) throw new Error('Linux before 5.14 does not name the inode of a descriptor')
    numbers.add(number)
  }
}

/** The threads share their descriptors, but a thread that has exited shows none. */
function descriptionsOf(process: string): string[] {
  for (const thread of threadsOf(process)) {
    const directory = `${thread}/fdinfo`
    const names = unlessEnded(() => fs.readdirSync(directory)) ?? []
    if (names.length > 0) return names.map((name) => `${directory}/${name}`)
  }
  return []
}

/** @returns a directory for each process @throws if the processes cannot be read */
export function processesIn(proc: string): string[] {
  if (fs.statfsSync(proc).type !== procType) throw new Error(`${proc} does not list processes`)
  return fs.readdirSync(proc).flatMap((name) => (/^\d+$/.test(name) ? `${proc}/${name}` : []))
}

/** @returns a directory for each thread */
export const threadsOf = (process: string): string[] =>
  (unlessEnded(() => fs.readdirSync(`${process}/task`)) ?? []).map((thread) => `${process}/task/${thread}`)

export function unlessEnded<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined
    throw error
  }
}

/** Runs `concurrent-writer.py` in the container's cgroup. A call blocks while that cgroup is frozen. */
import type { Millis } from 'registry/model'
import type { ContainerCgroup } from '../mirrors/container-cgroup.ts'
import { PythonProcess } from '../mirrors/python-process.ts'

/** The names of functions in `concurrent-writer.py`. */
export const cachedOperations = [
  'write',
  'write_archive',
  'burst',
  'append',
  'write_and_drop',
  'write_with_ring',
  'send_file',
  'copy_range',
  'store',
  'store_twice',
  'store_briefly',
  'load_and_store',
  'read_into_mapping',
  'allocate',
  'punch',
  'zero',
  'collapse',
  'insert',
  'truncate',
  'grow',
  'move_extents',
  'flush',
  'evict',
  'recreate',
  'move_table',
  'exchange_tables',
  'exchange_directories',
  'link_table',
  'change_files',
  'rename_files',
  'change_metadata',
  'change_attributes',
] as const
export const directOperations = [
  'write_directly',
  'write_with_aio',
  'write_directly_with_ring',
  'read_directly_into_mapping',
] as const
export type Operation = (typeof cachedOperations | typeof directOperations)[number]

/** In bytes, of the largest files in the trees of small files. */
const largeSize = 700_000

export class ConcurrentWriter {
  /** The file that lists the writes in flight. */
  readonly queueList: string
  readonly #process: PythonProcess

  /** @param base gets the pipes @param disk gets the data */
  constructor(base: string, disk: string, seed: number, cgroup: ContainerCgroup) {
    this.queueList = `${base}/queued-writes`
    const args = [`${seed}`, `${largeSize}`, disk, this.queueList]
    this.#process = new PythonProcess('../tracking/concurrent-writer.py', args, base, cgroup.wrapper)
  }

  get pid(): number {
    return this.#process.pid
  }

  /** Waits for the writes in flight, performs each operation once, and goes on with these operations in the background. */
  begin(operations: readonly Operation[], rest: Millis): void {
    this.#process.call('choose', operations, rest / 1000)
    this.perform(operations)
  }

  /** Afterwards, nothing changes and no write is in flight. */
  halt(): void {
    this.begin([], 10)
  }

  /** Takes further steps at once. */
  advance(steps: number): void {
    this.#process.call('advance', steps)
  }

  perform(operations: readonly Operation[]): void {
    this.#process.call('perform', operations)
  }

  /** Writes this often to a file that has no mirror. */
  flood(writes: number): void {
    this.#process.call('flood', writes)
  }

  close(): Promise<void> {
    return this.#process.close()
  }
}

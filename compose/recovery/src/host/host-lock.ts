/** Lets the helpers of different projects take turns with the plans and the recovery process of their host. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import type { RecoveryFiles } from './recovery-files.ts'

/** The lock belongs to the open file, so it outlasts `flock`, and ends if this process is killed. */
export async function withHostLock<T>(files: RecoveryFiles, work: () => Promise<T>, name = 'lock'): Promise<T> {
  const descriptor = openSync(`${files.folder()}/${name}`, 'a', 0o600)
  try {
    const [status] = await once(spawn('flock', ['0'], { stdio: [descriptor, 'ignore', 'inherit'] }), 'exit')
    if (status !== 0) throw new Error(`cannot lock the plans of this host: flock exited with status ${status}`)
    return await work()
  } finally {
    closeSync(descriptor)
  }
}

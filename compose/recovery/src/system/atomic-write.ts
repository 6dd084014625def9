/** Writes a file that only root can read. After a crash, the file has either its old or its new content. Several processes may write at once. */
import { randomBytes } from 'node:crypto'
import fs from 'node:fs/promises'
import { dirname } from 'node:path'

interface Disk {
  mkdir(path: string, options: { recursive: true; mode?: number }): unknown
  writeFile(path: string, content: string, options: { mode: number; flush: boolean }): unknown
  rename(from: string, to: string): unknown
  flush(path: string): unknown
}

/** For a thread that must not wait for the disk. */
export async function writeAtomically(directory: string, path: string, content: string): Promise<void> {
  const flush = (each: string): Promise<void> =>
    fs.open(each).then((handle) => handle.sync().finally(() => handle.close()))
  const { temporary, steps } = planWrite({ ...fs, flush }, directory, path, content)
  try {
    for (const step of steps) await step()
  } finally {
    await fs.rm(temporary, { force: true })
  }
}

/** The caller removes `temporary`, also after a failure. @param directory a private directory in the directory of all projects */
export function planWrite(
  disk: Disk,
  directory: string,
  path: string,
  content: string,
): { temporary: string; steps: (() => unknown)[] } {
  const file = `${directory}/${path}`
  const temporary = `${file}.${randomBytes(4).toString('hex')}`
  const steps = [
    // Containers with remapped users pass through the directory of all projects.
    () => disk.mkdir(dirname(directory), { recursive: true }),
    () => disk.mkdir(dirname(file), { recursive: true, mode: 0o700 }),
    () => disk.writeFile(temporary, content, { mode: 0o600, flush: true }),
    () => disk.rename(temporary, file),
    ...[dirname(file), directory, dirname(directory)].map((each) => () => disk.flush(each)),
  ]
  return { temporary, steps }
}

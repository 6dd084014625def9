/**
 * Quarantine for damaged files: `raft/damaged/N/`, with N counting up. Files are renamed and never removed, because
 * what can still be read of them may one day be the only copy. The program never reads them again.
 */
import type { Disk } from '../io/io.ts'
import { commitFilePath } from './commit-file.ts'

export const walFolder = 'raft/wal'
export const snapshotFolder = 'raft/snapshots'
const damagedFolder = 'raft/damaged'

/** Durable when this resolves. Returns the files' new folder. */
export async function quarantine(disk: Disk, files: readonly string[], parent = damagedFolder): Promise<string> {
  const numbers = (await disk.list(parent)).map(Number).filter(Number.isInteger)
  const folder = `${parent}/${Math.max(0, ...numbers) + 1}`
  for (const file of files) await disk.rename(file, `${folder}/${nameOf(file)}`)
  if (files.length > 0) await disk.syncFolder(folder)
  for (const from of new Set(files.map(folderOf))) await disk.syncFolder(from)
  return folder
}

/**
 * Quarantines the whole log, so that the next start finds none. Used for a server that comes back under another id.
 * Under its old id the others would rely on entries that it acknowledged and on votes that it no longer remembers.
 */
export async function quarantineLog(disk: Disk, parent = damagedFolder): Promise<string> {
  const files: string[] = []
  for (const folder of [snapshotFolder, walFolder]) {
    for (const name of await disk.list(folder)) files.push(`${folder}/${name}`)
  }
  // The commit index belongs to the old log. With a new one it would look as if entries were lost.
  if ((await disk.read(commitFilePath)) !== undefined) files.push(commitFilePath)
  return quarantine(disk, files, parent)
}

/**
 * Makes the removal of quarantined files durable, even if the quarantine itself was interrupted. Otherwise a power
 * failure could bring a file of the old log back among those of the new one.
 */
export async function syncLogFolders(disk: Disk): Promise<void> {
  for (const folder of [walFolder, snapshotFolder, 'raft']) {
    await disk.syncFolder(folder).catch((error: NodeJS.ErrnoException) => {
      // Before the first start the folders do not exist.
      if (error.code !== 'ENOENT') throw error
    })
  }
}

function nameOf(file: string): string {
  return file.slice(file.lastIndexOf('/') + 1)
}

function folderOf(file: string): string {
  return file.slice(0, file.lastIndexOf('/'))
}

/** A disk for small files of text that are written whole, kept in a map that the test reads and changes. For crashes see `sim/disk.ts`. */
import type { Disk } from '../../src/io/io.ts'

export function mapDisk(files: Map<string, string>): Disk {
  const disk: Partial<Disk> = {
    list: async (folder) =>
      [...files.keys()].flatMap((file) => (file.startsWith(`${folder}/`) ? [file.slice(folder.length + 1)] : [])),
    read: async (file) => (files.has(file) ? new TextEncoder().encode(files.get(file)) : undefined),
    write: async (file, _at, chunks) => void files.set(file, new TextDecoder().decode(chunks[0])),
    sync: async () => {},
    syncFolder: async () => {},
    rename: async (from, to) => {
      files.set(to, files.get(from) as string)
      files.delete(from)
    },
    remove: async (file) => void files.delete(file),
  }
  return disk as Disk
}

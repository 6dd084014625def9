/** Measures a repository without a process. A repository has few, large files. */
import fs from 'node:fs'
import { setImmediate as nextTurn } from 'node:timers/promises'

const filesPerTurn = 2000

/** Counts everything, because a sender can also store files that restic ignores. Files may vanish meanwhile. 0 for a missing directory. */
export async function directorySize(top: string): Promise<number> {
  const paths = [top]
  let size = 0
  for (let count = 1; paths.length > 0; count++) {
    const path = paths.pop() as string
    const file = (path === top ? fs.statSync : fs.lstatSync)(path, { throwIfNoEntry: false })
    size += Math.max(file?.size ?? 0, (file?.blocks ?? 0) * 512)
    if (file?.isDirectory()) for (const name of entriesOf(path)) paths.push(`${path}/${name}`)
    if (count % filesPerTurn === 0) await nextTurn()
  }
  return size
}

/** Empty for a missing directory. */
export function entriesOf(directory: string): string[] {
  try {
    return fs.readdirSync(directory)
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) return []
    throw error
  }
}

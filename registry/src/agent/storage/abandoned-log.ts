/**
 * Sets the log of an abandoned cluster aside (`servers/cluster-merge.ts`), before the replica opens. The server is a new one from then
 * on, as if its disk were empty. Nothing reads these files again; an operator can.
 */
import type { Io } from '../../io/io.ts'
import { quarantineLog } from '../../replica/quarantine.ts'
import type { NodeFile } from './node-file.ts'

const abandonedFolder = 'raft/abandoned'
/** How many folders of abandoned logs are kept. A crash may spread the files of one log over two. */
const foldersKept = 2

/** Does nothing unless the log was abandoned. A crash anywhere in it is made good by the next start. */
export async function setAbandonedLogAside({ disk, log }: Pick<Io, 'disk' | 'log'>, nodeFile: NodeFile): Promise<void> {
  if (!nodeFile.isLogAbandoned) return
  const folder = await quarantineLog(disk, abandonedFolder)
  await nodeFile.beginAnew()
  log('info', 'raft', `moved the old cluster's Raft log to ${folder} in the data directory`)
  const numbers = (await disk.list(abandonedFolder)).map(Number).sort((one, other) => other - one)
  for (const number of numbers.slice(foldersKept)) {
    const old = `${abandonedFolder}/${number}`
    for (const file of await disk.list(old)) await disk.remove(`${old}/${file}`)
  }
}

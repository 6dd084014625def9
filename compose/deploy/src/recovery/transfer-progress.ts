/** How far the uploads and downloads of this process are. restic's own reports would hide a silent server, so the kernel counts the bytes. */
import type { ChildProcess } from 'node:child_process'
import { ioCountsOf } from './silence.ts'

const transfers = new Map<number, { isUpload: boolean; place: string }>()

/** @param command restic's arguments @param place the title of the repository */
export function trackTransfer(child: ChildProcess, command: readonly string[], place: string): void {
  const { pid } = child
  const verb = command.find((word) => !word.startsWith('-'))
  if (pid === undefined || (verb !== 'backup' && verb !== 'restore')) return
  transfers.set(pid, { isUpload: verb === 'backup', place })
  child.once('exit', () => transfers.delete(pid))
}

/** Empty without a transfer. */
export function transferProgress(): string {
  const texts = [...transfers].flatMap(([pid, { isUpload, place }]) => {
    try {
      const { read, written } = ioCountsOf(pid)
      return isUpload ? `${Math.round(read / 1e6)} MB read for ${place}` : `${Math.round(written / 1e6)} MB written`
    } catch {
      return []
    }
  })
  return texts.join(', ')
}

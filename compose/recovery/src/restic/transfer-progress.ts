/** How far the uploads and downloads of this process are. restic's own reports would hide a silent server, so the kernel counts the bytes. */
import type { ChildProcess } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { ioCountsOf } from './silence.ts'

/** Process IDs, by restic's command. */
const running = { backup: new Set<number>(), restore: new Set<number>() }
let sentBeforeUploads = 0

/** @param command restic's arguments */
export function trackTransfer(child: ChildProcess, command: readonly string[]): void {
  const { pid } = child
  const verb = command.find((word) => !word.startsWith('-'))
  if (pid === undefined || (verb !== 'backup' && verb !== 'restore')) return
  if (running.backup.size === 0) sentBeforeUploads = sentBytes()
  running[verb].add(pid)
  child.once('exit', () => running[verb].delete(pid))
}

/** Empty without a transfer. */
export function transferProgress(): string {
  const [download] = running.restore
  if (running.backup.size > 0) return `${Math.round((sentBytes() - sentBeforeUploads) / 1e6)} MB sent`
  try {
    return download ? `${Math.round(ioCountsOf(download).written / 1e6)} MB written` : ''
  } catch {
    return ''
  }
}

/** By this container. The counts of an upload's own process would include its temporary files. */
function sentBytes(): number {
  const interfaces = readFileSync('/proc/self/net/dev', 'utf8').matchAll(/:\s*(?:\d+\s+){8}(\d+)/g)
  return [...interfaces].reduce((sum, [, bytes]) => sum + Number(bytes), 0)
}

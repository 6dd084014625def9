/** Writes fetched files on this machine. The files get their name only when they are complete. */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { dirname } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'

/** Calls `write` with a temporary directory next to the destination, and then removes that directory. */
export async function withPartialDirectory(
  destination: string,
  write: (partial: string) => Promise<void>,
): Promise<void> {
  let partial: string | undefined
  try {
    fs.mkdirSync(dirname(destination), { recursive: true })
    partial = fs.mkdtempSync(`${dirname(destination)}/rollcall-partial-`)
    await write(partial)
  } catch (error) {
    throw error instanceof PluginError ? error : new Refusal(`cannot write to ${destination}: ${messageOf(error)}`)
  } finally {
    if (partial && fs.existsSync(partial)) removeTree(partial)
  }
}

export async function extractArchive(chunks: AsyncIterable<Buffer>, directory: string): Promise<void> {
  const tar = spawn('tar', ['-x', '--numeric-owner', '-f', '-'], {
    cwd: directory,
    stdio: ['pipe', 'inherit', 'inherit'],
  })
  const [sent, [status]] = await Promise.all([pipeline(chunks, tar.stdin).catch((error) => error), once(tar, 'close')])
  if (sent || status !== 0) throw sent instanceof PluginError ? sent : new Error('tar has failed')
}

export function removeTree(path: string): void {
  // Only root can empty a directory without write permission. chmod would follow a link that it gets as its operand.
  if (fs.lstatSync(path).isDirectory()) execFileSync('chmod', ['-R', 'u+rwX', path])
  fs.rmSync(path, { recursive: true })
}

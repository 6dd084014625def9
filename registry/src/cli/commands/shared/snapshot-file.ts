/** The FILE argument of the snapshot commands, and its bytes. */
import { type FileHandle, open } from 'node:fs/promises'
import type { Readable } from 'node:stream'
import { tooManyArguments, WrongUsage } from '../../command.ts'

/** @throws WrongUsage */
export function fileArgument(args: readonly string[]): string {
  if (args.length > 1) tooManyArguments({ args }, '1')
  if (!args[0]) throw new WrongUsage('Missing FILE argument')
  return args[0]
}

export async function openSnapshot(file: string, err: (line: string) => void): Promise<Readable | undefined> {
  if (file === '-') {
    if (!process.stdin.isTTY) return process.stdin
    err('Error opening snapshot file: standard input is a terminal; to read a file named "-", use ./-')
    return undefined
  }
  try {
    const handle = await open(file)
    const wrong = (await handle.stat()).isFile() ? otherKind(file, await beginning(handle)) : undefined
    if (wrong !== undefined) {
      await handle.close()
      throw wrong
    }
    return handle.createReadStream()
  } catch (error) {
    err(`Error opening snapshot file: ${(error as Error).message}`)
    return undefined
  }
}

/** An error for kinds of files that are mistaken for snapshots, recognized by their first bytes. */
function otherKind(file: string, start: string): Error | undefined {
  if (start.startsWith('\xff\xfe')) {
    return new Error(
      `${file} was corrupted by conversion to UTF-16, as happens with PowerShell's ">"; take a new snapshot with "snapshot save FILE" instead of redirecting the output`,
    )
  }
  if (start.startsWith('PK'))
    return new Error(`${file} is a zip archive; extract it and specify the snapshot file inside`)
  if (start.startsWith('meta.json\0')) return new Error(`${file} has been decompressed; compress it again with gzip`)
  if (/^\s*[[{]\s*["{]/.test(start))
    return new Error(`${file} is JSON, not a snapshot; to load the output of "kv export", use "kv import"`)
  return undefined
}

/** The first bytes, a character each, without moving the file position. */
async function beginning(file: FileHandle): Promise<string> {
  const { buffer, bytesRead } = await file.read(Buffer.alloc(16), 0, 16, 0)
  return buffer.toString('latin1', 0, bytesRead)
}

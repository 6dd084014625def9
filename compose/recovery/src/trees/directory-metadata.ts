/** Gives directories that only this process can reach the metadata of their originals. */
import fs from 'node:fs'
import { type SystemCall, systemCalls } from './system-calls.ts'
import type { Metadata } from './tree.ts'
import { nativePath } from './walk.ts'

type Permissions = Pick<Metadata, 'mode' | 'uid' | 'gid'>

const nanosecondsPerSecond = 1_000_000_000n

export function createDirectory(path: string, permissions: Permissions): void {
  fs.mkdirSync(path, 0o700)
  setPermissions(path, permissions)
}

/** Leaves out the extended attributes that the file system refuses. Paths are strings of bytes. */
export async function setMetadata(directories: readonly { path: string; metadata: Metadata }[]): Promise<void> {
  const calls: SystemCall[] = []
  for (const { path, metadata } of directories) {
    setPermissions(nativePath(path), metadata)
    const mtime = BigInt(metadata.mtime)
    const nanoseconds = ((mtime % nanosecondsPerSecond) + nanosecondsPerSecond) % nanosecondsPerSecond
    const seconds = (mtime - nanoseconds) / nanosecondsPerSecond
    calls.push(['offer', path, `${seconds}`, `${nanoseconds}`, metadata.attributes])
  }
  await systemCalls(calls)
}

function setPermissions(path: string | Buffer, { mode, uid, gid }: Permissions): void {
  fs.chownSync(path, uid, gid)
  fs.chmodSync(path, mode & 0o7777)
}

/** The programs of the previous release, so that tests can run them beside today's. */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { previousRelease, recordedFile } from './releases.ts'

/** The path of the previous release's agent, as a module for Node. The first call unpacks it into `.cache`. */
export function previousAgent(): string {
  const { commit } = previousRelease
  const cache = join(import.meta.dirname, '../../.cache/released')
  const folder = join(cache, commit)
  if (!existsSync(folder)) {
    mkdirSync(cache, { recursive: true })
    // Test files run side by side: the others wait for the first.
    const unpack = '[ -d "$0" ] || { mkdir -p "$0.part" && tar -xzf "$1" -C "$0.part" dist && mv "$0.part" "$0"; }'
    execFileSync('flock', [join(cache, 'lock'), 'sh', '-c', unpack, folder, recordedFile(commit, 'images.tar.gz')])
  }
  return join(folder, 'dist/registry.mjs')
}

/** The interface of `store/store.ts` in the previous release. */
export interface PreviousStore {
  Store: new () => {
    apply(index: number, data: Uint8Array): unknown
    snapshot(): Iterable<Uint8Array>
    restore(chunks: Iterable<Uint8Array>): void
  }
  encodeCommand(command: object, from: unknown, level: number): Uint8Array
  decodeCommand(data: Uint8Array): object
}

/** The replicated state of the previous release. */
export async function previousStore(): Promise<PreviousStore> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'rollcall-released-'))
  const path = join(folder.path, 'store.mjs')
  writeFileSync(path, gunzipSync(readFileSync(recordedFile(previousRelease.commit, 'store.mjs.gz'))))
  return await import(path)
}

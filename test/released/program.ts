/** The programs of a released commit, so that tests can run them beside today's. */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { recordedFile } from './releases.ts'

/** Unpacks the agent of a released commit into a folder of its own, and returns its path. */
export function releasedAgent(commit: string): string {
  // The images of the first release were recorded without the agent.
  if (existsSync(recordedFile(commit, 'registry.mjs.gz'))) return unpacked(commit, 'registry.mjs')
  const folder = temporaryFolder()
  const archive = recordedFile(commit, 'images.tar.gz')
  execFileSync('tar', [
    '-xzf',
    archive,
    '-C',
    folder,
    '--strip-components=1',
    'dist/registry.mjs',
    'dist/registry-parts',
  ])
  return join(folder, 'registry.mjs')
}

/** The interface that `store/store.ts` has both in a released commit and today. */
export interface ReleasedStore {
  Store: new () => {
    apply(index: number, data: Uint8Array): unknown
    snapshot(): Iterable<Uint8Array>
    restore(chunks: Iterable<Uint8Array>): void
  }
  encodeCommand(command: object, from: undefined, level: number): Uint8Array
  decodeCommand(data: Uint8Array): object
}

/** The replicated state of a released commit. */
export async function releasedStore(commit: string): Promise<ReleasedStore> {
  const path = unpacked(commit, 'store.mjs')
  try {
    return await import(path)
  } finally {
    rmSync(dirname(path), { recursive: true })
  }
}

const temporaryFolder = (): string => mkdtempSync(join(tmpdir(), 'rollcall-released-'))

function unpacked(commit: string, name: string): string {
  const path = join(temporaryFolder(), name)
  writeFileSync(path, gunzipSync(readFileSync(recordedFile(commit, `${name}.gz`))))
  return path
}

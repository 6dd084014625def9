/**
 * Programs of a released commit as one file each, so that tests can run them beside today's: `COMMIT/registry.mjs.gz` is the agent,
 * and `COMMIT/store.mjs.gz` the replicated state alone, to be imported.
 */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'

// CommonJS packages inside an ES module still need `require`.
const banner =
  "import { createRequire as __createRequire } from 'node:module'; const require = __createRequire(import.meta.url)"

/** Bundles a source file of this checkout's `registry`, with all that it imports. */
export async function bundled(source: 'cli/main.ts' | 'store/store.ts'): Promise<Uint8Array> {
  const { build } = await import('esbuild')
  const { outputFiles } = await build({
    entryPoints: [join(import.meta.dirname, '../../registry/src', source)],
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node22',
    minify: true,
    keepNames: true,
    legalComments: 'eof',
    banner: { js: banner },
    write: false,
  })
  return gzipSync(outputFiles[0]!.contents, { level: 9 })
}

/** Unpacks the agent of a released commit into a folder of its own, and returns its path. */
export function releasedAgent(commit: string): string {
  return unpacked('registry.mjs', readFileSync(new URL(`${commit}/registry.mjs.gz`, import.meta.url)))
}

/** The interface that `store/store.ts` has both in a released commit and today. */
export interface ReleasedStore {
  Store: new () => {
    apply(index: number, data: Uint8Array): unknown
    snapshot(): Iterable<Uint8Array>
    restore(chunks: Iterable<Uint8Array>): void
  }
  encodeCommand(command: object): Uint8Array
  decodeCommand(data: Uint8Array): object
}

export function releasedStore(commit: string): Promise<ReleasedStore> {
  return import(unpacked('store.mjs', readFileSync(new URL(`${commit}/store.mjs.gz`, import.meta.url))))
}

function unpacked(name: string, program: Uint8Array): string {
  const path = join(mkdtempSync(join(tmpdir(), 'rollcall-released-')), name)
  writeFileSync(path, gunzipSync(program))
  return path
}

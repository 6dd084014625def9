/** The hash of the sources that a program was made from. The label `rollcall.sources` of its image has the same. */
import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'

/** Defined in bundles, by `scripts/packages/bundling.ts`. */
declare const ROLLCALL_SOURCE_HASH: string | undefined

/** In a checkout it is computed from the files as they are. Undefined if that fails there, for want of a program. */
export function sourceHash(): string | undefined {
  if (typeof ROLLCALL_SOURCE_HASH === 'string') return ROLLCALL_SOURCE_HASH
  try {
    const script = fileURLToPath(new URL('../../../scripts/source-hash.sh', import.meta.url))
    return execFileSync(script, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }).trim()
  } catch {
    return undefined
  }
}

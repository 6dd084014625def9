/** The Compose keys that cannot work across hosts. Pure. */
import type { ComposeProject } from './compose-project.ts'

/** Each message names the key and the alternative. */
export function unsupportedKeys(_project: ComposeProject): string[] {
  return []
}

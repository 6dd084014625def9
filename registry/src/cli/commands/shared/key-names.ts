/** Which names a key may have. */
import { parsePath } from '../../../http/request-target.ts'

/** An error message if the text is no valid key. */
export function keyError(key: string): string | undefined {
  if (key.startsWith('/')) return `Invalid key. Key must not begin with a '/': ${key}`
  if (key === '') return 'Invalid key. Expected a name, received ""'
  return key.isWellFormed() ? undefined : `Invalid key. Expected valid Unicode: ${JSON.stringify(key)}`
}

/** Whether the path of a request can name the key. Transactions accept others, too, so exports may contain them. */
export function isAddressable(key: string): boolean {
  return parsePath(`/v1/kv/${encodeURIComponent(key)}`).kind === 'path'
}

/** Which names a key may have. */

/** An error message if the text is no valid key. */
export function keyError(key: string): string | undefined {
  if (key.startsWith('/')) return `Invalid key. Key must not begin with a '/': ${key}`
  if (key === '') return 'Invalid key. Expected a name, received ""'
  return key.isWellFormed() ? undefined : `Invalid key. Expected valid Unicode: ${JSON.stringify(key)}`
}

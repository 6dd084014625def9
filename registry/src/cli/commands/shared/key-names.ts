/** Which names a key may have. */

/** An error message if the text is no valid key. @param isExported the key may come from an export, so a leading slash is no mistake */
export function keyError(key: string, isExported: boolean): string | undefined {
  if (!isExported && key.startsWith('/')) return `Invalid key. Key must not begin with a '/': ${key}`
  if (key === '') return 'Invalid key. Expected a name, received ""'
  return key.isWellFormed() ? undefined : `Invalid key. Expected valid Unicode: ${JSON.stringify(key)}`
}

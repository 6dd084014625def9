/** Where the library keeps a photo. */
import { hash } from 'node:crypto'

/** `hashed` has two levels of 256 directories, and `flat` has all files in one directory. */
export type Layout = 'hashed' | 'flat'

export function photoPath(top: string, layout: Layout, id: number): string {
  if (layout === 'flat') return `${top}/${id}.jpg`
  const digits = hash('md5', `${id}`)
  return `${top}/${digits.slice(0, 2)}/${digits.slice(2, 4)}/${id}.jpg`
}

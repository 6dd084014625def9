/** Paths that hold one byte per character, because a file name need not be UTF-8. */

export const toBytes = (path: string): string => Buffer.from(path).toString('latin1')
export const toBuffer = (bytes: string): Buffer => Buffer.from(bytes, 'latin1')

export const parentOf = (path: string): string => path.slice(0, Math.max(path.lastIndexOf('/'), 0))
export const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1)
export const isWithin = (path: string, directory: string): boolean => `${path}/`.startsWith(`${directory}/`)

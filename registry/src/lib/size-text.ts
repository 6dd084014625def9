const sizes = [
  [1e12, 'TB'],
  [1e9, 'GB'],
  [1e6, 'MB'],
  [1e3, 'kB'],
] as const

/** A size in decimal units, as disks are sold: `1.2 GB`, `350 MB`, `0 kB`. */
export const sizeText = (bytes: number): string => roundedSize(bytes, Math.floor)

/** Rounded up, so that the room which a message asks for is enough. */
export const neededSizeText = (bytes: number): string => roundedSize(bytes, Math.ceil)

function roundedSize(bytes: number, round: (number: number) => number): string {
  const [unit, name] = sizes.find(([unit]) => bytes >= unit) ?? sizes[3]
  const number = bytes / unit
  return `${number < 10 ? round(bytes / (unit / 10)) / 10 : round(number)} ${name}`
}

/** A size in binary units, as Docker reads and shows memory limits: `512 MiB`, `3.8 GiB`. */
export function memoryText(bytes: number): string {
  const [number, unit] = bytes < 2 ** 30 ? [bytes / 2 ** 20, 'MiB'] : [bytes / 2 ** 30, 'GiB']
  return `${Number(number.toFixed(number < 10 ? 1 : 0))} ${unit}`
}

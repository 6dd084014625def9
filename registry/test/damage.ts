/** Damages real bytes as accidents and attackers do: bits, octets and whole pieces land where they do not belong. */
import type { Random } from '../src/io/random.ts'

/** Numbers at which lengths and counts begin to mean something else. */
const edges = [0, 1, 2, 63, 64, 127, 128, 129, 200, 254, 255]

/** A copy with one to three changes. */
export function damaged(message: Uint8Array, random: Random): Uint8Array {
  // `slice` of a Buffer is no copy.
  const bytes = Uint8Array.from(message)
  for (let change = random.between(1, 3); change > 0 && bytes.length > 0; change--) {
    const place = random.between(0, bytes.length - 1)
    const length = random.between(1, Math.min(20, bytes.length - place))
    switch (random.between(0, 3)) {
      case 0:
        bytes[place] = random.pick(edges) as number
        break
      case 1:
        bytes[place] = (bytes[place] as number) ^ (1 << random.between(0, 7))
        break
      case 2:
        bytes[place] = random.word() & 255
        break
      default:
        // A piece is copied over the bytes that follow it.
        bytes.copyWithin(Math.min(place + length, bytes.length - 1), place, place + length)
    }
  }
  return bytes
}

export function noise(length: number, random: Random): Uint8Array {
  const bytes = new Uint8Array(length)
  for (let place = 0; place < length; place++) bytes[place] = random.word() & 255
  return bytes
}

/** Where a file's bytes lie on the disk. All ranges are in bytes. */
import { systemCalls } from './system-calls.ts'
import { pathOfDescriptor } from './walk.ts'

type ByteRange = [start: number, end: number]

interface Extent {
  start: number
  end: number
  /** The position on the disk, minus the position in the file. */
  shift: number
  flags: number
}

/** From linux/fiemap.h. Any other flag means that the position is unknown, or is not that of the plain bytes. */
const flag = { last: 0x1, unwritten: 0x800, shared: 0x2000 }

/** The ranges that `fallocate` has reserved, and in which the disk has no data yet. The page cache may have data there. */
export async function reservedRanges(file: number, range: ByteRange, signal?: AbortSignal): Promise<ByteRange[]> {
  const extents = await extentsOf(file, range, signal)
  return extents.filter(({ flags }) => flags & flag.unwritten).map(({ start, end }) => [start, end])
}

/** The ranges in which two flushed files use the same blocks of the disk, in ascending order. No two ranges touch. */
export async function sharedRanges(one: number, other: number, size: number): Promise<ByteRange[]> {
  const isPlain = ({ flags }: Extent): boolean => (flags & ~(flag.last | flag.shared | flag.unwritten)) === 0
  const first = (await extentsOf(one, [0, size])).filter(isPlain).values()
  const second = (await extentsOf(other, [0, size])).filter(isPlain).values()
  const ranges: ByteRange[] = []
  let left = first.next().value
  let right = second.next().value
  while (left && right) {
    const start = Math.max(left.start, right.start)
    const end = Math.min(left.end, right.end)
    const last = ranges.at(-1)
    const isSame = left.shift === right.shift && (left.flags & flag.unwritten) === (right.flags & flag.unwritten)
    if (start < end && isSame) {
      if (last?.[1] === start) last[1] = end
      else ranges.push([start, end])
    }
    if (left.end <= right.end) left = first.next().value
    else right = second.next().value
  }
  return ranges
}

/** Empty if the file system does not tell. */
async function extentsOf(file: number, [from, to]: ByteRange, signal?: AbortSignal): Promise<Extent[]> {
  const [text = ''] = await systemCalls([['extents', pathOfDescriptor(file), from, to]], signal)
  return Array.from(text.matchAll(/(\d+) (\d+) (\d+) (\d+)/g), ([, start, position, length, flags]) => ({
    start: Number(start),
    end: Number(start) + Number(length),
    shift: Number(position) - Number(start),
    flags: Number(flags),
  }))
}

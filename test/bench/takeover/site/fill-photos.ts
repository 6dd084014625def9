/**
 * Creates the photos 1 to COUNT, with the sizes of their rows in fill-postgres.sh.
 *
 *   node fill-photos.ts DIRECTORY LAYOUT COUNT
 */
import { randomBytes, randomInt } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { type Layout, photoPath } from './photo-paths.ts'

const [top, layout, count] = process.argv.slice(2) as [string, Layout, string]
const noise = randomBytes(64e6)
const ids = Array.from({ length: Number(count) }, (_, index) => index + 1)

for (const [directory, own] of Map.groupBy(ids, (id) => dirname(photoPath(top, layout, id)))) {
  mkdirSync(directory, { recursive: true })
  for (const id of own) {
    const size = 1000 + (id % 3000)
    const start = randomInt(noise.length - size)
    writeFileSync(photoPath(top, layout, id), noise.subarray(start, start + size))
  }
}

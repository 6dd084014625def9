/**
 * Reads the table `photos` as CSV from the standard input, and prints a `PhotoCheck`. The first photos have no checksum.
 *
 *   node check-photos.ts DIRECTORY LAYOUT
 */
import { hash } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { text } from 'node:stream/consumers'
import { type Layout, photoPath } from './photo-paths.ts'

export interface PhotoCheck {
  rows: number
  faults: { id: number; storedAt: number; kind: 'missing' | 'truncated' | 'different' }[]
}

const [top, layout] = process.argv.slice(2) as [string, Layout]
const lines = (await text(process.stdin)).match(/.+/g) ?? []
const check: PhotoCheck = { rows: lines.length, faults: [] }

for (const line of lines) {
  const [id, size, storedAt, checksum] = line.split(',')
  const row = { id: Number(id), storedAt: Number(storedAt) }
  const path = photoPath(top, layout, row.id)
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats === undefined) check.faults.push({ ...row, kind: 'missing' })
  else if (stats.size < Number(size)) check.faults.push({ ...row, kind: 'truncated' })
  else if (checksum && hash('md5', readFileSync(path)) !== checksum) check.faults.push({ ...row, kind: 'different' })
}
console.log(JSON.stringify(check))

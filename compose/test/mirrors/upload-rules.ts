/** What the copy of write-once data must have. These rules follow the manual, and use no code of the product. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import type { Millis } from 'registry/model'
import type { DataMode } from 'rollcall-core/model/data-modes'
import type { Photo } from './upload-application.ts'

/** One call of the sender, whether it has succeeded or not, or one backup. */
export interface RoundRecord {
  start: Millis
  end: Millis
  /** By the mounted path. */
  modes: Readonly<Record<string, DataMode>>
  /** A confirmed round that began at this time has examined every file. -1 before the first such round. */
  examinedAt: Millis
  /** The paths that have existed at some time of the round, with their tops. */
  paths: Set<string>
  /** The photos that were deleted, and whose path another file has taken before the end of the round. */
  replaced: Set<Photo>
  /** The listings of the mounted paths, by time. Only the last listing has write-once data, and only if the mirror must equal it. */
  listings: Map<Millis, Record<string, string[]>>
}

/** Two uploads can begin with the same few bytes. */
const uniqueSizeMin = 100

/** @param copy the directory that has the photo's top @param at the moment of the rows */
export function assertHasFile(copy: string, photo: Photo, round: RoundRecord, at: Millis): void {
  const { top, path, file, finishedAt, removedAt = Infinity } = photo
  // No pass can have seen the whole file.
  if (finishedAt >= round.start && removedAt <= round.end) return
  const row = `the row of ${top}${path} at time ${at}`
  assert.ok(fs.existsSync(copy + path), `${row} names a missing file`)
  const content = fs.readFileSync(copy + path)
  // An edit or a new use of the path breaks the promise of write-once data, so the mirror may have either version.
  const isEdited = file.writtenAt > at || (file.lateEditAt ?? -1) > round.examinedAt
  const isEditUnseen = file.writtenAt >= round.start && removedAt <= round.end
  if (isEdited || isEditUnseen || round.replaced.has(photo)) return
  assert.ok(content.length >= file.content.length, `${row} names a truncated file`)
  assert.ok(content.equals(file.content), `${row} names a file with other content`)
}

/** Even where a file may be missing, incomplete or newer, its row must not name an earlier file of that path. @param photos all, in their order */
export function assertHasNoOlderFile(copy: string, photo: Photo, photos: readonly Photo[], at: Millis): void {
  const { top, path } = photo
  if (!fs.existsSync(copy + path)) return
  const content = fs.readFileSync(copy + path)
  const uses = photos.filter((each) => each.top === top && each.path === path)
  const lastMatch = uses.findLastIndex(({ file }) => file.content.subarray(0, content.length).equals(content))
  const isOlder = content.length >= uniqueSizeMin && lastMatch >= 0 && lastMatch < uses.indexOf(photo)
  assert.ok(!isOlder, `the row of ${top}${path} at time ${at} names the file of an earlier row`)
}

export function assertHasNoDeletedFile(copy: string, top: string, round: RoundRecord): void {
  for (const path of pathsIn(copy))
    assert.ok(round.paths.has(top + path), `the copy has ${top}${path}, which was deleted before time ${round.start}`)
}

/** Each path begins with a slash. */
export const pathsIn = (directory: string): string[] =>
  fs.readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((path) => `/${path}`)

/**
 * An application that keeps files in several directories, and their names in a database. It finishes a file before it adds the row, and
 * deletes the row before the file. Each step is one action of one request, so a round can fall between any two actions.
 */
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { dirname } from 'node:path'
import type { Millis } from 'registry/model'
import type { Random } from '../../../registry/src/io/random.ts'

/** The content behind one or more names. */
interface StoredFile {
  content: Buffer
  writtenAt: Millis
  /** The last edit that came after a minute without a change. */
  lateEditAt?: Millis
  isEdited?: boolean
}

/** One use of a path. A later use of the same path is another photo. */
export interface Photo {
  /** As the hosts' containers mount it. */
  top: string
  /** Begins with a slash. */
  path: string
  file: StoredFile
  /** Since when the path has the whole file. */
  finishedAt: Millis
  removedAt?: Millis
}

/** Yields what each action has done. */
type Request = Generator<string, void>

/** After this time without a change, an edit is late. */
export const revisitTime: Millis = 60_000
/** The longest time between two writes of an upload. */
const stallMax: Millis = 58_000
/** Few names, so that they are often used again. */
const names = ['a', 'b', 'c', 'd', 'e', 'f', 'two words', 'caf\u00e9']
const folders = ['', '/1', '/2', '/1/1', '/1/2', '/2/1/1']
const albums = ['/album1', '/album2', '/album3', '/1/album']
const chunkSizes = [0, 1, 100, 100, 5000, 5000, 270_000]

export class UploadApplication {
  /** A row is an index in this list. */
  readonly photos: Photo[] = []
  /** Gets each path before the application creates or writes it, with its top. */
  onPath: (path: string) => void = () => {}
  readonly #root: string
  readonly #database: string
  readonly #tops: readonly string[]
  readonly #random: Random
  readonly #clock: () => Millis
  readonly #rows = new Set<Photo>()
  /** The paths that a request is working on, with their tops. */
  readonly #reserved = new Set<string>()
  /** With the time of the last action. */
  readonly #requests = new Map<Request, Millis>()
  #chunks = 0

  /** @param database the path of a file. Like `tops`, it is below `root` */
  constructor(root: string, database: string, tops: readonly string[], random: Random, clock: () => Millis) {
    this.#root = root
    this.#database = database
    this.#tops = tops
    this.#random = random
    this.#clock = clock
    this.#saveRows()
  }

  /** Begins or continues a request. @returns what has happened */
  step(): string[] {
    const random = this.#random
    const pending = [...this.#requests.keys()]
    // The older requests are slow.
    const request = random.chance(0.15) ? random.pick(pending) : pending.at(-1)
    return this.#advance(request && (pending.length > 8 || random.chance(0.75)) ? request : this.#newRequest())
  }

  /** Deletes a row and its file without a delay. */
  deleteAtOnce(photo?: Photo): string[] {
    return [...this.#delete(photo)]
  }

  /** @param place begins with the root */
  rowAt(place: string | undefined): Photo | undefined {
    return [...this.#rows].find(({ top, path }) => this.#root + top + path === place)
  }

  /** Adds a file and its row without a delay. */
  uploadAtOnce(): string[] {
    return [...this.#upload()]
  }

  /** Begins an upload under its final name, so that its directory does not change again. */
  beginUpload(top: string): string[] {
    const path = this.#anyPath()
    return this.#advance(this.#upload(top, path, [path]))
  }

  /** Gives the name of a row to a new file and a new row, without a delay. */
  replaceAtOnce(): string[] {
    const photo = this.#random.pick([...this.#rows])
    return photo ? [...this.#delete(photo), ...this.#upload(photo.top, photo.path)] : []
  }

  /** Adds a directory of large files and their rows. */
  importLibrary(top: string, sizes: readonly number[]): string[] {
    const photos = sizes.map((size, number) => {
      const path = `/library/${number}`
      const content = randomBytes(size)
      fs.writeFileSync(this.#withParent(top + path), content)
      return this.#newPhoto(top, path, { content, writtenAt: this.#clock() })
    })
    return [this.#addRows(photos)]
  }

  deleteLibrary(): string[] {
    return [...this.#rows].filter(({ path }) => path.startsWith('/library/')).flatMap((row) => this.deleteAtOnce(row))
  }

  editAtOnce(): string[] {
    return [...this.#edit()]
  }

  rewriteRows(): string[] {
    this.#saveRows()
    return ['rewrite the rows']
  }

  finishRequests(): string[] {
    const requests = [...this.#requests.keys()]
    this.#requests.clear()
    return requests.flatMap((request) => [...request])
  }

  /** Call before the clock advances, by at most half a minute, so that no upload stalls for a minute. */
  continueUploads(advance: Millis): string[] {
    const due = [...this.#requests].filter(([, lastAt]) => this.#clock() + advance - lastAt > stallMax)
    return due.flatMap(([request]) => this.#advance(request))
  }

  #advance(request: Request): string[] {
    const { done, value } = request.next()
    if (done) this.#requests.delete(request)
    else this.#requests.set(request, this.#clock())
    return done ? [] : [value]
  }

  #newRequest(): Request {
    const uploads = [this.#upload, this.#upload, this.#upload, this.#upload, this.#uploadAlbum, this.#link]
    const others = [this.#delete, this.#delete, this.#moveAlbum, this.#edit]
    return (this.#random.pick([...uploads, ...others]) as () => Request).call(this)
  }

  *#upload(
    top = this.#pick(this.#tops),
    path = this.#anyPath(),
    firstPaths = [path, path, `${path}.part`, `/incoming/${this.#pick(names)}`],
  ): Request {
    const firstPath = this.#pick(firstPaths)
    if (!this.#reserve(top, [path, firstPath], 'new')) return
    const file = yield* this.#write(top + firstPath)
    if (firstPath !== path) this.#rename(top + firstPath, top + path)
    const photo = this.#newPhoto(top, path, file)
    yield `finish ${top}${path}`
    this.#release(top, [path, firstPath])
    yield this.#addRows([photo])
  }

  /** Fills a directory under a temporary name. */
  *#uploadAlbum(): Request {
    const top = this.#pick(this.#tops)
    const album = this.#pick(albums)
    const draft = `${album}.draft`
    if (!this.#reserve(top, [album, draft], 'new')) return
    const files = new Map<string, StoredFile>()
    for (const name of ['/a', '/inner/b']) files.set(name, yield* this.#write(top + draft + name))
    this.#rename(top + draft, top + album)
    const photos = [...files].map(([name, file]) => this.#newPhoto(top, album + name, file))
    yield `finish ${top}${album}`
    this.#release(top, [album, draft])
    yield this.#addRows(photos)
  }

  *#link(): Request {
    const existing = this.#random.pick([...this.#rows])
    const path = this.#anyPath()
    if (!existing || !this.#reserve(existing.top, [path], 'new')) return
    const { top, file } = existing
    fs.linkSync(this.#root + top + existing.path, this.#withParent(top + path))
    const photo = this.#newPhoto(top, path, file)
    yield `link ${top}${path} to ${existing.path}`
    this.#release(top, [path])
    yield this.#addRows([photo])
  }

  *#delete(chosen?: Photo): Request {
    const rows = [...this.#rows]
    const photo = chosen ?? (this.#random.chance(0.3) ? rows.at(-1) : this.#random.pick(rows))
    if (!photo || !this.#reserve(photo.top, [photo.path], 'existing')) return
    const { top, path } = photo
    yield this.#deleteRows([photo])
    fs.unlinkSync(this.#root + top + path)
    photo.removedAt = this.#clock()
    this.#release(top, [path])
    for (let folder = dirname(path); folder !== '/' && this.#isEmpty(top + folder); folder = dirname(folder))
      fs.rmdirSync(this.#root + top + folder)
    yield `remove ${top}${path}`
  }

  /** Renames a directory, and then gives its files new rows, or removes it. */
  *#moveAlbum(): Request {
    const { top = '', path = '' } = this.#random.pick([...this.#rows].filter((row) => row.path.includes('album'))) ?? {}
    const from = albums.find((album) => path.startsWith(`${album}/`))
    const to = this.#pick(albums)
    if (!from || this.#exists(top + to) || !this.#reserve(top, [from, to], 'existing')) return
    const before = [...this.#rows].filter((row) => row.top === top && row.path.startsWith(`${from}/`))
    yield this.#deleteRows(before)
    this.#rename(top + from, top + to)
    for (const photo of before) photo.removedAt = this.#clock()
    const after = before.map(({ path, file }) => this.#newPhoto(top, to + path.slice(from.length), file))
    yield `rename ${top}${from} to ${to}`
    const isKept = this.#random.chance(0.6)
    if (!isKept) fs.rmSync(this.#root + top + to, { recursive: true })
    this.#release(top, [from, to])
    yield isKept ? this.#addRows(after) : `remove ${top}${to}`
  }

  /** Breaks the promise of write-once data. Changes no directory. */
  *#edit(): Request {
    const photo = this.#random.pick([...this.#rows])
    if (!photo) return
    const { top, path, file } = photo
    const place = this.#root + top + path
    const keepsTime = this.#random.chance(0.5)
    const patch = this.#newChunk(this.#pick([1, 100]))
    const position = this.#random.between(0, file.content.length)
    const { atime, mtime } = fs.statSync(place)
    file.content = Buffer.concat([
      file.content.subarray(0, position),
      patch,
      file.content.subarray(position + patch.length),
    ])
    fs.writeFileSync(place, file.content, { flag: 'r+' })
    if (keepsTime) fs.utimesSync(place, atime, mtime)
    const isLate = this.#clock() - file.writtenAt >= revisitTime
    if (isLate || file.lateEditAt !== undefined) file.lateEditAt = this.#clock()
    file.writtenAt = this.#clock()
    file.isEdited = true
    yield `edit ${top}${path}${isLate ? ' late' : ''}${keepsTime ? ' with the old mtime' : ''}`
  }

  /** Ends with a write, and without a `yield`. */
  *#write(path: string): Generator<string, StoredFile> {
    const chunks: Buffer[] = []
    for (let remaining = this.#pick([1, 1, 2, 3, 6]); ;) {
      // An empty write would not count as a change.
      const chunk = this.#newChunk(Math.max(this.#pick(chunkSizes), Math.min(1, chunks.length)))
      chunks.push(chunk)
      fs.appendFileSync(this.#withParent(path), chunk)
      if (--remaining === 0) {
        // An edit can restore a whole second exactly. Equal times also tempt a pass to mistake one file for another.
        fs.utimesSync(this.#root + path, 0, 1e9)
        return { content: Buffer.concat(chunks), writtenAt: this.#clock() }
      }
      yield `write ${path}`
    }
  }

  #newChunk(size: number): Buffer {
    return Buffer.alloc(size, `${String.fromCharCode(33 + (++this.#chunks % 90))}${this.#chunks} `)
  }

  #newPhoto(top: string, path: string, file: StoredFile): Photo {
    const photo = { top, path, file, finishedAt: this.#clock() }
    this.photos.push(photo)
    return photo
  }

  #addRows(photos: readonly Photo[]): string {
    for (const photo of photos) this.#rows.add(photo)
    this.#saveRows()
    return `add the row of ${photos.map(({ top, path }) => top + path)}`
  }

  #deleteRows(photos: readonly Photo[]): string {
    for (const photo of photos) this.#rows.delete(photo)
    this.#saveRows()
    return `delete the row of ${photos.map(({ top, path }) => top + path)}`
  }

  #saveRows(): void {
    const rows = [...this.#rows].map((photo) => this.photos.indexOf(photo))
    fs.writeFileSync(this.#withParent(this.#database), JSON.stringify(rows))
  }

  /** @returns false if another request has a path, or if a new path exists */
  #reserve(top: string, paths: readonly string[], kind: 'new' | 'existing'): boolean {
    const wanted = paths.map((path) => top + path)
    const overlaps = (one: string, other: string): boolean => `${one}/`.startsWith(`${other}/`)
    const isTaken = (path: string): boolean =>
      [...this.#reserved].some((other) => overlaps(path, other) || overlaps(other, path))
    if (wanted.some((path) => isTaken(path) || (kind === 'new' && this.#exists(path)))) return false
    for (const path of wanted) this.#reserved.add(path)
    return true
  }

  #release(top: string, paths: readonly string[]): void {
    for (const path of paths) this.#reserved.delete(top + path)
  }

  #rename(from: string, to: string): void {
    fs.renameSync(this.#root + from, this.#withParent(to))
  }

  /** Creates the directory of the path. @returns the path below the root */
  #withParent(path: string): string {
    for (let each = path; each !== '/'; each = dirname(each)) this.onPath(each)
    fs.mkdirSync(dirname(this.#root + path), { recursive: true })
    return this.#root + path
  }

  #exists(path: string): boolean {
    return fs.existsSync(this.#root + path)
  }

  #isEmpty(path: string): boolean {
    return fs.readdirSync(this.#root + path).length === 0
  }

  #anyPath(): string {
    return `${this.#pick(folders)}/${this.#pick(names)}`
  }

  #pick<T>(items: readonly T[]): T {
    return this.#random.pick(items) as T
  }
}

/** The photos that have a row in a copy of the database. */
export function rowsIn(database: string, photos: readonly Photo[]): Photo[] {
  return JSON.parse(fs.readFileSync(database, 'utf8')).map((index: number) => photos[index])
}

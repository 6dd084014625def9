/**
 * The revisions of a project on one host, which only root can read. `services/` has each `ServiceRevision`, and `files/` has the content of
 * the mounted files. Each file is named after its SHA-256, so revisions share what has not changed.
 */

import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import fs from 'node:fs'
import { dirname } from 'node:path'
import { isWithin, toBytes } from 'rollcall-core/files/byte-paths'
import { resolveBelow } from 'rollcall-core/files/examine'
import { contentOf, listFiles } from 'rollcall-core/files/local-files'
import { isProjectName } from 'rollcall-core/model/host-paths'
import type { ManifestEntry } from 'rollcall-core/model/moves/move-record'
import type { Contents, KeptMount } from 'rollcall-core/model/revision'
import { contentsOf, keptMountSizeMax, revisionsDirectory } from 'rollcall-core/model/revision'
import type { Channel } from 'rollcall-core/protocol/channel'
import { Manifest } from '../files/manifest.ts'
import { hashOf } from '../files/tree.ts'
import { flushPaths } from '../moves/renames.ts'
import { contentAt } from '../moves/survey.ts'

type KeptFiles = NonNullable<KeptMount['files']>

/** For more files, flushing the whole file system is faster. */
const separateFlushesMax = 50

export const revisionOperations = (channel: Channel, root: string) => {
  const open = (project: string): RevisionDirectory => new RevisionDirectory(root, project)
  return {
    keepMount: (project: string, source: string, manifest: ManifestEntry) => open(project).keepMount(source, manifest),
    writeRevision: (project: string, text: string) => open(project).write(text),
    readRevision: (project: string, hash: string) => open(project).read(hash),
    /** The contents that are missing or damaged. */
    lackedContents: (project: string, contents: Contents) => open(project).lacked(contents),
    sendContents: (project: string, contents: Contents) => open(project).send(channel, contents),
    receiveContents: (project: string, contents: Contents) => open(project).receive(channel, contents),
    pruneRevisions: (project: string, keptHashes: readonly string[]) => open(project).prune(keptHashes),
  }
}

/** Stores the file or directory at the host's path `source` among the contents of the project's revisions, whatever its size. */
export async function keepDownloadedMount(root: string, project: string, source: string): Promise<KeptFiles> {
  const { existing, rest } = resolveBelow(root, source)
  if (rest.length > 0) throw new Error(`cannot store ${source}, which does not exist`)
  return new RevisionDirectory(root, project).keepFiles(existing, 'mount')
}

class RevisionDirectory {
  readonly #root: string
  readonly #path: string

  constructor(root: string, project: string) {
    if (!isProjectName(project)) throw new Error(`invalid project name ${JSON.stringify(project)}`)
    const { existing, rest } = resolveBelow(root, `${revisionsDirectory}/${project}`)
    this.#root = root
    this.#path = [root + existing, ...rest].join('/')
  }

  /** Stores the content of a mount, without what containers may have written. Null if the mount is too large. */
  async keepMount(source: string, { file, path: top }: ManifestEntry): Promise<KeptMount['files'] | null> {
    const { existing, rest } = resolveBelow(this.#root, source)
    if (rest.length > 0) return []
    if (contentAt(this.#root + existing).bytes > keptMountSizeMax) return null
    const manifest = new Manifest(
      this.#root + resolveBelow(this.#root, dirname(file)).existing + file.replace(/.*\//, '/'),
    )
    return this.keepFiles(existing, top, manifest)
  }

  /** @param existing a path of the host without links @param top its path in the manifest */
  async keepFiles(existing: string, top: string, manifest?: Manifest): Promise<KeptFiles> {
    const mount = { path: top, source: toBytes(this.#root + existing), isData: false, isProject: false }
    const files: KeptFiles = []
    const written: string[] = []
    for (const [path, entry] of await listFiles([mount], { uid: 0, gid: 0 }, new Map())) {
      if (!isWithin(path, top) || manifest?.dataMounts.some((data) => isWithin(path, data.path))) continue
      const { type, content, size, mode, uid, gid, modifiedAt } = entry
      const isTracked = manifest?.copies.get(path)?.isTracked
      files.push([path.slice(top.length), { type, content, size, mode, uid, gid, modifiedAt, isTracked }])
      if (type === 'file' && !this.#has(content))
        written.push(await this.#store(content, contentOf(mount.source + path.slice(top.length), size)))
    }
    this.#flush(written)
    return files.sort(([a], [b]) => (a < b ? -1 : 1))
  }

  write(text: string): void {
    const file = `${this.#path}/services/${createHash('sha256').update(text).digest('hex')}.json`
    this.#create('services')
    fs.writeFileSync(`${file}.new`, text, { mode: 0o600, flush: true })
    fs.renameSync(`${file}.new`, file)
    this.#flush([dirname(file), this.#path, dirname(this.#path), dirname(dirname(this.#path))])
  }

  read(hash: string): string | null {
    const file = `${this.#path}/services/${hash}.json`
    return /^[0-9a-f]{64}$/.test(hash) && fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : null
  }

  lacked(contents: Contents): Contents {
    return contents.filter(([hash]) => !this.#has(hash))
  }

  /** No frame spans two contents. */
  async send(channel: Channel, contents: Contents): Promise<void> {
    for (const [hash, size] of contents)
      for await (const chunk of contentOf(toBytes(this.#fileOf(hash)), size)) await channel.sendFrame(chunk)
  }

  async receive(channel: Channel, contents: Contents): Promise<void> {
    async function* chunksOf(size: number): AsyncIterable<Buffer> {
      for (let left = size; left > 0;) {
        const frameSize = await channel.receive<number>()
        yield* channel.bytes(frameSize)
        left -= frameSize
      }
    }
    const written: string[] = []
    for (const [hash, size] of contents) written.push(await this.#store(hash, chunksOf(size)))
    this.#flush(written)
  }

  prune(keptHashes: readonly string[]): void {
    if (keptHashes.length === 0) fs.rmSync(this.#path, { recursive: true, force: true })
    this.#removeOthers(
      'services',
      keptHashes.map((hash) => `${this.#path}/services/${hash}.json`),
    )
    let contents: Contents
    try {
      contents = keptHashes.flatMap((hash) => contentsOf(JSON.parse(this.read(hash) ?? '')))
    } catch {
      // An unreadable revision may need any file.
      return
    }
    this.#removeOthers(
      'files',
      contents.map(([hash]) => this.#fileOf(hash)),
    )
  }

  #removeOthers(folder: string, keptFiles: readonly string[]): void {
    const directory = `${this.#path}/${folder}`
    const kept = new Set(keptFiles)
    for (const name of fs.existsSync(directory) ? fs.readdirSync(directory) : [])
      if (!kept.has(`${directory}/${name}`)) fs.rmSync(`${directory}/${name}`)
  }

  #fileOf(hash: string): string {
    return `${this.#path}/files/${Buffer.from(hash, 'base64').toString('hex')}`
  }

  #has(hash: string): boolean {
    return fs.existsSync(this.#fileOf(hash)) && hashOf(this.#fileOf(hash)) === hash
  }

  /** @returns the file, which is not flushed yet */
  async #store(hash: string, chunks: AsyncIterable<Buffer>): Promise<string> {
    const file = this.#fileOf(hash)
    this.#create('files')
    await fs.promises.writeFile(`${file}.new`, chunks, { mode: 0o600 })
    if (hashOf(`${file}.new`) !== hash) throw new Error('a file has changed while it was being stored in the revision')
    fs.renameSync(`${file}.new`, file)
    return file
  }

  #create(folder: string): void {
    // Containers with remapped users pass through the directory of all projects.
    fs.mkdirSync(dirname(dirname(this.#path)), { recursive: true })
    fs.mkdirSync(`${this.#path}/${folder}`, { recursive: true, mode: 0o700 })
  }

  #flush(paths: readonly string[]): void {
    if (paths.length > separateFlushesMax) execFileSync('sync', ['--file-system', this.#path])
    else flushPaths(...paths, ...paths.slice(0, 1).map((path) => dirname(path)))
  }
}

/**
 * The files and directories of one self-test. A container may be able to write to the place, so nothing follows a name: the files have no
 * names, and each directory is reached through its descriptor.
 */
import fs from 'node:fs'
import { type FileHandle, mkdir, open } from 'node:fs/promises'
import { removePaths } from '../system/programs.ts'
import { blockSize } from '../trees/block-sums.ts'
import { pathOf } from './perl-calls.ts'
import { O_TMPFILE } from './tracked-disk.ts'

export interface ScratchEntry {
  handle: FileHandle
  path: string
  inode: number
}

const { O_CREAT, O_DIRECTORY, O_EXCL, O_NOFOLLOW, O_RDWR } = fs.constants

export class ScratchSpace implements AsyncDisposable {
  readonly inodes = new Set<number>()
  readonly #path: string
  readonly #top: FileHandle
  readonly #handles: FileHandle[] = []
  readonly #removeAtExit = (): void => fs.rmSync(this.#path, { recursive: true, force: true })
  #directories = 0

  /** Replaces what a killed process has left at the path. */
  static async create(path: string): Promise<ScratchSpace> {
    if (fs.existsSync(path)) await removePaths([path])
    await mkdir(path, 0o700)
    return new ScratchSpace(path, await open(path, O_DIRECTORY | O_NOFOLLOW))
  }

  private constructor(path: string, top: FileHandle) {
    this.#path = path
    this.#top = top
    process.on('exit', this.#removeAtExit)
  }

  /** The file's pages are dirty. */
  async file(blocks: number): Promise<ScratchEntry> {
    const file = await this.#open(pathOf(this.#top), O_TMPFILE | O_RDWR)
    await file.handle.writeFile(Buffer.alloc(blocks * blockSize, '.'))
    return file
  }

  /** An empty file. @param path in a directory of this space */
  namedFile(path: string): Promise<ScratchEntry> {
    return this.#open(path, O_CREAT | O_EXCL | O_RDWR)
  }

  /** @param path in a directory of this space */
  async directory(path = `${pathOf(this.#top)}/${this.#directories++}`): Promise<ScratchEntry> {
    await mkdir(path, 0o700)
    return this.#open(path, O_DIRECTORY | O_NOFOLLOW)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled([this.#top, ...this.#handles].map((handle) => handle.close()))
    process.off('exit', this.#removeAtExit)
    await removePaths([this.#path])
  }

  async #open(path: string, flags: number): Promise<ScratchEntry> {
    const handle = await open(path, flags, 0o600)
    this.#handles.push(handle)
    const { ino } = await handle.stat()
    this.inodes.add(ino)
    return { handle, path: pathOf(handle), inode: ino }
  }
}

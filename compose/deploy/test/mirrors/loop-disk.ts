/** A file system on a loop device, which can be filled and can lose its power. Needs root. */
import { execFileSync, spawnSync } from 'node:child_process'
import fs from 'node:fs'
import { until } from '../../../../test/until.ts'

export type FileSystem = 'ext4' | 'xfs'

const run = (program: string, ...args: string[]): void => void execFileSync(program, args, { stdio: 'pipe' })

export class LoopDisk {
  readonly #image: string
  readonly #point: string
  readonly #fileSystem: FileSystem

  constructor(image: string, point: string, fileSystem: FileSystem) {
    this.#image = image
    this.#point = point
    this.#fileSystem = fileSystem
    run('truncate', '--size=320M', image)
    run(`mkfs.${fileSystem}`, '-q', ...(fileSystem === 'ext4' ? ['-b4096', '-m0'] : []), image)
    this.mount()
  }

  /** Takes a new loop device, because another mount namespace may keep the former file system alive. */
  mount(): void {
    const device = execFileSync('losetup', ['--find', '--show', this.#image], { encoding: 'utf8' }).trim()
    try {
      run('mount', ...(this.#fileSystem === 'xfs' ? ['-o', 'nouuid'] : []), device, this.#point)
    } finally {
      // Takes effect at the unmount.
      run('losetup', '--detach', device)
    }
  }

  /** A stream closes its file in the background. */
  async unmount(): Promise<void> {
    await until(`no file in ${this.#point} is open`, () => spawnSync('umount', [this.#point]).status === 0, 5000)
  }

  /**
   * Loses what was not flushed. Each operation fails until the next mount.
   * @param keepsLog whether the file system has just written its log, and so has newer names and sizes than contents
   */
  cutPower(keepsLog: boolean): void {
    run('xfs_io', '-x', '-c', keepsLog ? 'shutdown -f' : 'shutdown', this.#point)
  }

  fill(): void {
    const filler = `${this.#point}/filler`
    const { bavail, bsize } = fs.statfsSync(this.#point)
    try {
      run('fallocate', `--length=${Math.max(1, bavail * bsize - 2e6)}`, filler)
      for (;;) fs.appendFileSync(filler, Buffer.alloc(16_384))
    } catch (error) {
      if (!/no space left/i.test(`${error}`)) throw error
    }
  }

  free(): void {
    if (!fs.existsSync(`${this.#point}/filler`)) return
    fs.rmSync(`${this.#point}/filler`)
    // XFS frees the blocks in the background.
    run('sync', '--file-system', this.#point)
  }
}

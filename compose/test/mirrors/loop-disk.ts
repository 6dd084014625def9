/** A file system on a loop device, which can be filled and can lose its power. Needs root. */
import { execFileSync, spawnSync } from 'node:child_process'
import fs from 'node:fs'
import { basename } from 'node:path'
import { until } from '../../../test/until.ts'

export const fileSystems = ['ext4', 'xfs', 'btrfs'] as const
export type FileSystem = (typeof fileSystems)[number]

/** The options of `mkfs`. Only ext4 has a fixed number of inodes, and btrfs needs blocks of the size of a page. */
const formatOptions: Record<FileSystem, (blockSize: number) => string[]> = {
  ext4: (blockSize) => [`-b${blockSize}`, '-m0', '-I256', '-N4096'],
  xfs: (blockSize) => ['-b', `size=${blockSize}`],
  btrfs: () => ['--mixed'],
}

const run = (program: string, ...args: string[]): void => void execFileSync(program, args, { stdio: 'pipe' })

export class LoopDisk {
  readonly fileSystem: FileSystem
  /** `MAJOR:MINOR` of the loop device. */
  device = ''
  readonly #image: string
  readonly #point: string
  readonly #mountOptions: string[]

  /** @param options further options of `mkfs` */
  constructor(
    image: string,
    point: string,
    fileSystem: FileSystem,
    blockSize = 4096,
    options: readonly string[] = [],
    mountOptions: readonly string[] = [],
  ) {
    this.#image = image
    this.#point = point
    this.#mountOptions = [fileSystem === 'xfs' ? 'nouuid' : 'defaults', ...mountOptions]
    this.fileSystem = fileSystem
    run('truncate', '--size=320M', image)
    run(`mkfs.${fileSystem}`, '-q', ...formatOptions[fileSystem](blockSize), ...options, image)
    this.#mount()
  }

  /** Continues on a copy of the image. Another mount namespace may keep the former file system alive, whose device then writes old blocks. */
  async restorePower(): Promise<void> {
    await this.unmount()
    run('cp', '--sparse=always', this.#image, `${this.#image}.new`)
    fs.renameSync(`${this.#image}.new`, this.#image)
    this.#mount()
  }

  #mount(): void {
    const device = execFileSync('losetup', ['--find', '--show', this.#image], { encoding: 'utf8' }).trim()
    try {
      this.device = fs.readFileSync(`/sys/block/${basename(device)}/dev`, 'utf8').trim()
      run('mount', '-o', this.#mountOptions.join(','), device, this.#point)
    } finally {
      // Takes effect at the unmount.
      run('losetup', '--detach', device)
    }
  }

  /** A stream closes its file in the background. */
  async unmount(): Promise<void> {
    await until(`no file in ${this.#point} is open`, () => spawnSync('umount', [this.#point]).status === 0, 5000)
  }

  get canLosePower(): boolean {
    return this.fileSystem !== 'btrfs'
  }

  /** `inodes` is Infinity if the file system creates inodes as it needs them. */
  get room(): { bytes: number; inodes: number } {
    const { bavail, bsize, ffree } = fs.statfsSync(this.#point)
    return { bytes: bavail * bsize, inodes: this.fileSystem === 'ext4' ? ffree : Infinity }
  }

  /**
   * Loses what was not flushed. Each operation fails until `restorePower`.
   * @param keepsLog whether the file system has just written its log, and so has newer names and sizes than contents
   */
  cutPower(keepsLog: boolean): void {
    run('xfs_io', '-x', '-c', keepsLog ? 'shutdown -f' : 'shutdown', this.#point)
  }

  fill(): void {
    const filler = `${this.#point}/filler`
    try {
      run('fallocate', `--length=${Math.max(1, this.room.bytes - 2e6)}`, filler)
      for (;;) fs.appendFileSync(filler, Buffer.alloc(16_384))
    } catch (error) {
      if (!/no space left/i.test(`${error}`)) throw error
    }
  }

  /** Undoes `fill`. */
  free(): void {
    this.#remove('filler')
  }

  /** Takes this much room, as the data of another project would. */
  addBallast({ bytes = 0, inodes = 0 }): void {
    const ballast = `${this.#point}/ballast`
    fs.mkdirSync(ballast)
    if (bytes > 0) run('fallocate', `--length=${bytes}`, `${ballast}/large`)
    for (let number = 1; number < inodes; number++) fs.writeFileSync(`${ballast}/${number}`, '')
    this.flush()
  }

  removeBallast(): void {
    this.#remove('ballast')
  }

  /** Afterwards, `room` is exact. */
  flush(): void {
    run('sync', '--file-system', this.#point)
  }

  #remove(name: string): void {
    if (!fs.existsSync(`${this.#point}/${name}`)) return
    fs.rmSync(`${this.#point}/${name}`, { recursive: true })
    // XFS frees the blocks in the background.
    this.flush()
  }
}

/** Loads the module if necessary. */
export function isInKernel(fileSystem: FileSystem): boolean {
  spawnSync('modprobe', [fileSystem])
  return fs.readFileSync('/proc/filesystems', 'utf8').includes(fileSystem)
}

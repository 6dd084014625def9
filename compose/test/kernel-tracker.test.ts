/** The tracker on this kernel, with its own mount of tracefs and file systems on loop devices. Needs root. */
import assert from 'node:assert/strict'
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { dirname, join } from 'node:path'
import { mock } from 'node:test'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import { placeOf } from 'rollcall-recovery/moves/survey'
import { KernelTracker } from 'rollcall-recovery/tracking/kernel-tracker'
import { completeRule, type Rule } from 'rollcall-recovery/tracking/rule'
import { TraceInstance } from 'rollcall-recovery/tracking/trace-instance'
import type { Watch } from 'rollcall-recovery/tracking/watch'
import type { BlockRange } from 'rollcall-recovery/trees/block-ranges'
import { until } from '../../test/until.ts'

interface DiskSettings {
  /** Further options of `mkfs`. */
  format?: readonly string[]
  /** The options of the mount. */
  options?: string
  isPartition?: boolean
}

const blockSize = 4096
const run = (program: string, ...args: string[]): string => execFileSync(program, args, { encoding: 'utf8' }).trim()
const inodeOf = (path: string): number => fs.statSync(path).ino

function writeBlock(path: string, block: number): void {
  const file = fs.openSync(path, 'r+')
  fs.writeSync(file, 'x', block * blockSize)
  fs.closeSync(file)
}

describe("the kernel's tracker", () => {
  let base: string
  let tracefs: string
  let now: number
  let trackers: KernelTracker[]
  let mounts: string[]

  before(function () {
    if (process.getuid?.() !== 0) this.skip()
    const install = 'source scripts/tools/debian.sh && debian_need yes mkfs.ext4:e2fsprogs python3'
    execFileSync('bash', ['-c', install], { cwd: join(import.meta.dirname, '../..') })
  })
  beforeEach(() => {
    base = fs.mkdtempSync('/var/tmp/kernel-tracker-')
    tracefs = `${base}/tracefs`
    now = 0
    trackers = []
    mounts = []
    mount(tracefs, '--types=tracefs', 'tracefs')
  })
  afterEach(async () => {
    mock.restoreAll()
    for (const tracker of trackers) tracker.close()
    await until('the trace instance is gone', () => !fs.existsSync(`${base}/recovery`) || !fs.existsSync(instance()))
    for (const point of mounts.reverse())
      await until(`no file in ${point} is open`, () => spawnSync('umount', [point]).status === 0)
    fs.rmSync(base, { recursive: true })
  })

  function mount(point: string, ...args: string[]): void {
    run('mount', '--mkdir', ...args, point)
    mounts.push(point)
  }

  /** @returns a file of ten blocks on a new file system */
  function newDisk({ format = [], options = 'defaults', isPartition = false }: DiskSettings = {}): string {
    const point = `${base}/disk${mounts.length}`
    run('truncate', '--size=65M', `${point}.image`)
    const loop = run('losetup', '--find', '--show', '--partscan', `${point}.image`)
    try {
      if (isPartition) run('addpart', loop, '1', '2048', '131072')
      const device = isPartition ? `${loop}p1` : loop
      run('mkfs.ext4', '-q', '-b4096', '-I256', ...format, device)
      mount(point, `--options=${options}`, device)
    } finally {
      // Takes effect at the unmount.
      run('losetup', '--detach', loop)
    }
    fs.mkdirSync(`${point}/data`)
    fs.writeFileSync(`${point}/data/table`, Buffer.alloc(10 * blockSize))
    return `${point}/data/table`
  }

  function newTracker(options: { rule?: Rule; skipsSelfTest?: boolean } = { skipsSelfTest: true }): KernelTracker {
    const directory = `${base}/recovery`
    const tracker = new KernelTracker({ root: '', tracefs, directory, log: () => {}, clock: () => now, ...options })
    trackers.push(tracker)
    return tracker
  }

  function instance(): string {
    const { dev, ino } = fs.statSync(`${base}/recovery`)
    return `${tracefs}/instances/rollcall-${dev}-${ino}`
  }

  const obstacleOf = async (file: string, tracker = newTracker()): Promise<string> =>
    (await tracker.watch(placeOf('', dirname(file)))).obstacle

  async function watchOf(file: string, tracker = newTracker()): Promise<Watch> {
    const watch = await tracker.watch(placeOf('', dirname(file)))
    assert.equal(watch.obstacle, '')
    return watch as Watch
  }

  const takeBlocks = (watch: Watch, file: string): BlockRange[] | undefined =>
    watch.take()?.get(inodeOf(file))?.blocks.below(Infinity)

  describe('in its self-test', () => {
    for (const [name, settings] of Object.entries({
      'with a journal': {},
      'without a journal': { format: ['-O', '^has_journal'] },
      'without delayed allocation': { options: 'nodelalloc' },
      'with lazytime': { options: 'lazytime' },
      'on a partition': { isPartition: true },
    }))
      it(`accepts ext4 ${name}, and leaves nothing behind`, async () => {
        const file = newDisk(settings)
        const watch = await watchOf(file, newTracker({}))
        writeBlock(file, 3)
        assert.deepEqual(takeBlocks(watch, file), [[3, 4]])
        assert.deepEqual(fs.readdirSync(dirname(dirname(file))).sort(), ['data', 'lost+found'])
      })

    for (const part of Object.keys(completeRule))
      it(`refuses a rule without the part ${part}`, async () => {
        const file = newDisk()
        const rule = Object.fromEntries(Object.entries(completeRule).filter(([name]) => name !== part))
        assert.match(
          await obstacleOf(file, newTracker({ rule })),
          /self-test has failed: the kernel does not report \w/,
        )
        assert.deepEqual(fs.readdirSync(dirname(dirname(file))).sort(), ['data', 'lost+found'])
      })

    it('accepts a kernel without the events for faults, for the end of a direct write and for the inode of an attribute', async () => {
      const { has } = TraceInstance.prototype
      mock.method(TraceInstance.prototype, 'has', function (this: TraceInstance, event: string) {
        return !/mm_filemap|dio_complete|journal_start_inode/.test(event) && has.call(this, event)
      })
      const file = newDisk()
      const watch = await watchOf(file, newTracker({}))
      assert.equal(watch.isMapped(inodeOf(file)), true)
      assert.equal(watch.seesEndOfDirectWrites, false)
      run('python3', '-c', 'import os, sys; os.setxattr(sys.argv[1], "user.colour", b"red")', file)
      assert.equal(watch.take(), undefined)
    })

    it('tries again after a loss of events', async () => {
      let losses = 0
      const apply: typeof completeRule.punchedHole.apply = (events, ...fields) => {
        if (losses++ === 0) events.noteUnknownChange()
        completeRule.punchedHole.apply(events, ...fields)
      }
      const rule = { ...completeRule, punchedHole: { ...completeRule.punchedHole, apply } }
      assert.equal(await obstacleOf(newDisk(), newTracker({ rule })), '')
      assert.ok(losses > 0)
    })
  })

  describe('names the obstacle', () => {
    for (const [clause, settings] of [
      [/blocks of 1024 bytes/, { format: ['-b1024'] }],
      [/data=journal/, { options: 'data=journal' }],
      [/inline_data/, { format: ['-O', 'inline_data'] }],
    ] as const)
      it(clause.source, async () => assert.match(await obstacleOf(newDisk(settings)), clause))

    it('of another file system, also below the data', async () => {
      const file = newDisk()
      const below = `${dirname(file)}/below`
      mount(below, '--types=tmpfs', 'tmpfs')
      assert.match(await obstacleOf(`${below}/file`), /on tmpfs, not on ext4/)
      assert.ok((await obstacleOf(file)).endsWith(`mounted at ${below}`))
    })

    it('of an encrypted directory', async () => {
      const secret = `${dirname(newDisk({ format: ['-O', 'encrypt'] }))}/secret`
      fs.mkdirSync(secret)
      const program = `import fcntl, os, sys
FS_IOC_SET_ENCRYPTION_POLICY = 0x800c6613
fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), FS_IOC_SET_ENCRYPTION_POLICY, bytes([0, 1, 4, 0]) + b"key-name")`
      run('python3', '-c', program, secret)
      assert.match(await obstacleOf(`${secret}/file`), /ext4 encrypts/)
    })

    it('of a missing tracefs, and looks again only after some minutes', async () => {
      const file = newDisk()
      tracefs = `${base}/later`
      const tracker = newTracker()
      assert.match(await obstacleOf(file, tracker), /mount -t tracefs/)
      mount(tracefs, '--types=tracefs', 'tracefs')
      assert.match(await obstacleOf(file, tracker), /mount -t tracefs/)
      now += 10 * 60_000
      assert.equal(await obstacleOf(file, tracker), '')
    })

    it('of a distrusted kernel to every watch, also in the next process', async () => {
      const file = newDisk()
      const tracker = newTracker()
      const watch = await watchOf(file, tracker)
      tracker.distrust()
      assert.match(watch.obstacle, /missed a change/)
      assert.equal(watch.take(), undefined)
      assert.equal(await obstacleOf(file), watch.obstacle)
    })
  })

  describe('reports one loss, and then tracks again,', () => {
    const disturbances: Record<string, (watch: Watch, file: string) => void> = {
      "if the kernel's buffer overflows": (_, file) => {
        const descriptor = fs.openSync(file, 'r+')
        for (let count = 0; count < 600_000; count++) fs.writeSync(descriptor, 'x', 0)
        fs.closeSync(descriptor)
      },
      'if tracing is turned off': () => fs.writeFileSync(`${instance()}/tracing_on`, '0'),
      'if a probe causes no event': (watch) => {
        fs.writeFileSync(`${instance()}/events/ext4/ext4_da_write_end/enable`, '0')
        watch.probe()
      },
    }
    for (const [title, disturb] of Object.entries(disturbances))
      it(title, async () => {
        const file = newDisk()
        const watch = await watchOf(file)
        disturb(watch, file)
        assert.equal(watch.take(), undefined)
        await until('a write has its event', () => {
          writeBlock(file, 3)
          return takeBlocks(watch, file)?.[0]?.[0] === 3
        })
      })
  })

  it('gives each watch the events of its file system once, and no event of a probe', async () => {
    const tracker = newTracker()
    const file = newDisk()
    const otherFile = newDisk()
    const [first, second, other] = await Promise.all([
      watchOf(file, tracker),
      watchOf(file, tracker),
      watchOf(otherFile, tracker),
    ])
    writeBlock(file, 3)
    writeBlock(otherFile, 5)
    assert.deepEqual(takeBlocks(first, file), [[3, 4]])
    assert.deepEqual(takeBlocks(second, file), [[3, 4]])
    assert.deepEqual(takeBlocks(other, otherFile), [[5, 6]])
    first.filter = (inode) => inode !== inodeOf(file)
    writeBlock(file, 3)
    first.probe()
    second.probe()
    const suspects = first.take()
    assert.ok(suspects)
    assert.equal(suspects.has(inodeOf(file)), false)
    assert.ok(suspects.values().every(({ blocks }) => blocks.isEmpty))
  })

  it('turns the events off when its last watch is closed, and on for the next watch', async () => {
    const file = newDisk()
    const tracker = newTracker()
    const watch = await watchOf(file, tracker)
    watch.close()
    await until('the events are off', () => fs.readFileSync(`${instance()}/set_event`, 'utf8') === '')
    const next = await watchOf(file, tracker)
    writeBlock(file, 3)
    assert.deepEqual(takeBlocks(next, file), [[3, 4]])
  })

  it('removes the instance of a killed process at its start', () => {
    fs.mkdirSync(`${base}/recovery`)
    fs.mkdirSync(instance())
    newTracker()
    assert.equal(fs.existsSync(instance()), false)
  })

  it('finds a mapping and a direct descriptor from before the watch, and assumes a mapping of every file if it cannot look', async () => {
    const file = newDisk()
    const program = `import mmap, os, sys
mapping = mmap.mmap(os.open(sys.argv[1], os.O_RDWR | os.O_DIRECT), 0)
print(flush=True)
sys.stdin.read()`
    const container = spawn('unshare', ['--pid', '--fork', '--mount-proc', 'python3', '-c', program, file])
    try {
      await once(container.stdout, 'data')
      const watch = await watchOf(file)
      const find = async (): Promise<ContainerDetails[]> => [{ State: { Pid: container.pid } } as ContainerDetails]
      const unmapped = inodeOf(dirname(file))
      await watch.noteMappings({ root: '', find })
      assert.equal(watch.isMapped(inodeOf(file)), true)
      assert.equal(watch.isDirect(inodeOf(file)), true)
      assert.equal(watch.isMapped(unmapped), false)
      await watch.noteMappings({ root: base, find })
      assert.equal(watch.isMapped(unmapped), true)
    } finally {
      container.stdin.end()
      await once(container, 'close')
    }
  })
})

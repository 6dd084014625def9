/** Backups of write-once and disposable data with the real restic. */
import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { toBytes } from 'rollcall-core/files/byte-paths'
import { type Repository, ResticProgram } from 'rollcall-recovery/restic/restic'
import type { StagedBackup, StagedSource } from 'rollcall-recovery/staging/staging'
import { systemCalls } from 'rollcall-recovery/trees/system-calls'
import { metadataOf, readAttributes } from 'rollcall-recovery/trees/tree'
import { assertMentions } from '../../../test/mentions.ts'
import { until } from '../../../test/until.ts'
import { put, read } from '../file-site.ts'
import { listEntries } from '../listed-entries.ts'
import { LoopDisk } from '../mirrors/loop-disk.ts'
import { StagingSite } from '../staging-site.ts'

interface Summary {
  files_new: number
  files_changed: number
  files_unmodified: number
}

describe('restic with mounts that have a mode', function () {
  this.timeout(600_000)
  const restic = new ResticProgram()
  const { PATH } = process.env
  let site: StagingSite
  let data: string
  let repository: Repository

  before(() => {
    const script = join(import.meta.dirname, '../../../scripts/tools/peer-restic.sh')
    process.env.PATH = `${execFileSync(script, { encoding: 'utf8' }).trim()}:${PATH}`
  })
  after(() => {
    process.env.PATH = PATH
  })
  beforeEach(async () => {
    site = new StagingSite(fs.mkdtempSync(`${tmpdir()}/write-once-`))
    data = `${site.root}/srv/data`
    put(site.root, { 'srv/data/': '', 'srv/rows/': '' })
    repository = { title: 'host2', url: `${site.root}/repository`, password: 'password' }
    await restic.prepare(repository)
  })
  afterEach(() => fs.rmSync(site.root, { recursive: true }))

  const linked = (): StagedSource => site.source('data', '/srv/data', 'linked')

  /** @returns the snapshot */
  async function upload(backup: StagedBackup, sources: StagedSource[]): Promise<{ id: string; summary: Summary }> {
    const known = (await restic.list(repository)).map(({ id }) => id)
    await restic.upload(repository, { ...backup.view('shop.db', sources, {}), at: Date.now(), host: 'host1', tags: [] })
    await backup.release()
    return (await restic.list(repository)).find(({ id }) => !known.includes(id)) as never
  }
  const backUp = async (...sources: StagedSource[]) => upload(await site.stage(sources), sources)
  async function download(id: string, name = 'data'): Promise<string> {
    const target = fs.mkdtempSync(`${site.root}/restored-`)
    await restic.download(repository, id, name, target)
    return `${target}/${name}`
  }
  /** All metadata, with the names of each file together. */
  async function describeTree(top: string): Promise<unknown> {
    const listing = await listEntries(top)
    const attributes = await readAttributes(top, listing)
    return Object.fromEntries(
      listing.map((entry, at) => [
        listing
          .flatMap(({ inode, paths }) => (inode === entry.inode ? paths : []))
          .toSorted()
          .join(' '),
        metadataOf({ ...entry, attributes: attributes[at]! }),
      ]),
    )
  }
  const setAttribute = (path: string, value: string) => {
    const attribute = ['user.note', value].map((text) => Buffer.from(text).toString('hex')).join('=')
    return systemCalls([['write', toBytes(path), '1000', '123456789', attribute]])
  }

  it('restores every kind of entry as from a copy, also after changes of the metadata', async () => {
    put(data, { 'album/photo': 'photo', 'empty/': '', link: '->/etc/passwd', 'lost+found/file': 'foreign' })
    fs.linkSync(`${data}/album/photo`, `${data}/twin`)
    const latin = Buffer.from(`${data}/caf\xe9`, 'latin1')
    fs.mkdirSync(latin)
    fs.writeFileSync(Buffer.concat([latin, Buffer.from('/\xff', 'latin1')]), 'bytes')
    execFileSync('mkfifo', [`${data}/pipe`])
    if (process.getuid?.() === 0) fs.chownSync(`${data}/album`, 33, 34)
    for (const [value, mode] of [['first', 0o2750] as const, ['second', 0o1777] as const]) {
      for (const path of ['', '/album', '/album/photo']) await setAttribute(data + path, value)
      fs.chmodSync(`${data}/album`, mode)
      const fromLinks = await describeTree(await download((await backUp(linked())).id))
      assert.deepEqual(fromLinks, await describeTree(await download((await backUp(site.source('data'))).id)))
      assert.deepEqual(fromLinks, await describeTree(data))
    }
  })

  it('restores only the directory of disposable data', async () => {
    put(data, { 'cached/page': 'page' })
    if (process.getuid?.() === 0) fs.chownSync(data, 33, 34)
    fs.chmodSync(data, 0o2770)
    await setAttribute(data, 'cache')
    const restored = await download((await backUp(site.source('data', '/srv/data', 'empty'))).id)
    assert.deepEqual(await describeTree(restored), { '': ((await describeTree(data)) as Record<string, unknown>)[''] })
  })

  it('reads no unchanged file again, even after a restart', async () => {
    put(data, { kept: 'kept', 'album/kept': 'kept', 'album/edited': 'one', 'album/deleted': 'deleted' })
    await backUp(linked())
    const { atime, mtime } = fs.statSync(`${data}/album/edited`)
    put(data, { 'album/edited': 'two', 'album/deleted': null, 'album/added': 'added' })
    fs.utimesSync(`${data}/album/edited`, atime, mtime)
    await site.restart()
    const { id, summary } = await backUp(linked())
    assert.deepEqual(
      { added: summary.files_new, changed: summary.files_changed, unchanged: summary.files_unmodified },
      { added: 1, changed: 1, unchanged: 2 },
    )
    assert.deepEqual(read(await download(id)), read(data))
  })

  it('gives a slow upload its files, and the next backup no deleted file', async () => {
    put(data, { 'a[1]*': 'deleted', 'a1-kept': 'kept', 'größe/file': 'deleted' })
    const before = read(data)
    const sources = [linked()]
    const slow = await site.stage(sources)
    slow.view('shop.db', sources, {})
    put(data, { 'a[1]*': null, größe: null })
    assert.deepEqual(read(await download((await backUp(linked())).id)), { 'a1-kept': 'kept' })
    const { id } = await upload(slow, sources)
    assert.deepEqual(read(await download(id)), before)
  })

  it('keeps the links on the disk of the data, unless a container can reach them or a file allows no link', async function () {
    if (process.getuid?.() !== 0) this.skip()
    const disk = `${site.root}/mnt/disk`
    fs.mkdirSync(disk, { recursive: true })
    const loopDisk = new LoopDisk(`${site.root}/image`, disk, 'ext4')
    const containers: object[] = []
    site.context.engine = { containers: { list: async () => containers } } as never
    async function noticesOf(path: string): Promise<string[]> {
      const source = site.source('data', path, 'linked')
      const backup = await site.stage([source])
      const { id } = await upload(backup, [source])
      assert.ok(Object.values(read(dirname(await download(id)))).includes('photo'))
      return backup.noticesOf(source)
    }
    try {
      put(disk, { 'library/photos/photo': 'photo' })
      assertMentions(await noticesOf('/mnt/disk'), 'mount point')
      assertMentions(await noticesOf('/mnt'), '/mnt/disk')
      assert.deepEqual(await noticesOf('/mnt/disk/library/photos'), [])
      assert.deepEqual(site.copies().map(dirname), [disk])
      put(disk, { 'library/photos/fixed': 'immutable' })
      execFileSync('chattr', ['+i', `${disk}/library/photos/fixed`])
      assertMentions(await noticesOf('/mnt/disk/library/photos'), '"fixed"', 'EPERM')
      containers.push({ Names: ['/files'], Labels: {}, Mounts: [{ Type: 'bind', Source: '/mnt/disk', RW: true }] })
      assertMentions(await noticesOf('/mnt/disk/library/photos'), 'the container files')
      assert.deepEqual(site.copies(), [])
    } finally {
      await loopDisk.unmount()
    }
  })

  it('has the whole file of each row in twenty backups of an application that uploads, renames and deletes', async () => {
    const rows = `${site.root}/srv/rows`
    const application = spawn(process.execPath, [join(import.meta.dirname, 'uploading-application.ts'), data, rows], {
      stdio: 'inherit',
    })
    const exit = once(application, 'exit')
    const isStopped = () => /\) T /.test(fs.readFileSync(`/proc/${application.pid}/stat`, 'utf8'))
    site.freeze = async (work) => {
      application.kill('SIGSTOP')
      await until('the application has stopped', isStopped)
      await work(new AbortController().signal).finally(() => application.kill('SIGCONT'))
      return 0
    }
    try {
      await until('the application renames files', () => fs.existsSync(`${data}/old0`), 60_000)
      for (let count = 0; count < 20; count++) {
        const sources = [linked(), site.source('rows')]
        const backup = await site.stage(sources, { hasWriter: true })
        const frozenRows = fs.readdirSync(`${backup.view('shop.db', sources, {}).cwd}/rows/rows`)
        const isGone = (name: string) => !fs.existsSync(`${data}/${name.replace('-', '/')}`)
        await until('a file of this moment is gone', () => frozenRows.some(isGone), 60_000)
        const { id } = await upload(backup, sources)
        const files = read(await download(id))
        const isWhole = (name: string) => files[name.replace('-', '/')] === `${name.split('-')[1]}\n`.repeat(4000)
        const restoredRows = fs.readdirSync(await download(id, 'rows'))
        assert.deepEqual(restoredRows, frozenRows)
        assert.deepEqual(
          restoredRows.filter((name) => !isWhole(name)),
          [],
        )
      }
    } finally {
      application.kill('SIGKILL')
      await exit
    }
  })
})

import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { removeUserFile, writeUserFile } from './user-file.ts'

describe('files of the user', () => {
  const isRoot = process.geteuid?.() === 0
  const nobody = 65534
  let folder = ''
  let file = ''
  const path = (name: string) => join(folder, name)
  const read = (name = 'file') => fs.readFileSync(path(name), 'utf8')
  const hideFolder = (text: string) => text.replaceAll(folder, '<folder>')
  const refusal = (target: string) =>
    writeUserFile(target, 'new').then(
      () => assert.fail(target),
      ({ message }) => hideFolder(message),
    )
  async function* pieces(failure?: Error) {
    yield Buffer.from('new')
    if (failure) throw failure
  }
  /** Writes in another process, which `prefix` may start in another way. */
  const writeCommand = (target: string, prefix = '') =>
    `'${process.execPath}' --input-type=module -e "const { writeUserFile } = await import('${import.meta.dirname}/user-file.ts'); ${prefix} await writeUserFile('${target}', 'new')"`

  beforeEach(() => {
    folder = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'rollcall-user-file-')))
    file = path('file')
    fs.writeFileSync(file, 'the old content', { mode: 0o640 })
  })
  afterEach(() => fs.rmSync(folder, { recursive: true }))

  it('are private when they are new, also behind a link', async () => {
    fs.symlinkSync('new', path('link'))
    await writeUserFile(path('link'), 'secret')
    assert.deepEqual([read('new'), fs.statSync(path('new')).mode & 0o777], ['secret', 0o600])
  })

  it('are replaced atomically, and keep their mode, owner and symbolic links', async () => {
    if (isRoot) fs.chownSync(file, nobody, nobody)
    fs.symlinkSync('file', path('link'))
    const before = fs.statSync(file)
    await writeUserFile(path('link'), pieces())
    const after = fs.statSync(file)
    assert.deepEqual([read(), after.mode, after.uid, after.gid], ['new', before.mode, before.uid, before.gid])
    assert.notEqual(after.ino, before.ino)
    assert.deepEqual([fs.readlinkSync(path('link')), fs.readdirSync(folder)], ['file', ['file', 'link']])
  })

  it('keep their hard links', async () => {
    fs.linkSync(file, path('other'))
    await writeUserFile(file, pieces())
    assert.deepEqual([read('other'), fs.readdirSync(folder)], ['new', ['file', 'other']])
  })

  it('keep their content if the new content is incomplete or invalid', async () => {
    const failure = new Error('failed')
    for (const name of ['other', 'third']) {
      await assert.rejects(writeUserFile(file, pieces(failure)), failure)
      await assert.rejects(writeUserFile(file, pieces(), { verify: () => Promise.reject(failure) }), failure)
      assert.equal(read(), 'the old content')
      fs.linkSync(file, path(name))
    }
    assert.deepEqual(fs.readdirSync(folder), ['file', 'other', 'third'])
  })

  it('get a warning if every user can read them', async () => {
    const warnings: string[] = []
    for (const mode of [0o640, 0o644]) {
      fs.chmodSync(file, mode)
      await writeUserFile(file, 'secret', { warn: (line) => warnings.push(hideFolder(line)) })
    }
    assert.equal(warnings.length, 1)
    matchSnapshot(warnings)
  })

  it('can be a pipe, which is not removed', async () => {
    execFileSync('mkfifo', [path('pipe')])
    const [received] = await Promise.all([
      fs.promises.readFile(path('pipe'), 'utf8'),
      writeUserFile(path('pipe'), pieces()),
    ])
    await removeUserFile(path('pipe'))
    assert.deepEqual([received, fs.statSync(path('pipe')).isFIFO()], ['new', true])
  })

  it('can be standard output, whether that is a socket or a file to append to', () => {
    fs.symlinkSync('/dev/fd/1', path('stdout'))
    assert.equal(execFileSync('sh', ['-c', writeCommand(path('stdout'))], { encoding: 'utf8' }), 'new')
    execFileSync('sh', ['-c', `${writeCommand(path('stdout'))} >>${file}`])
    assert.equal(read(), 'the old contentnew')
  })

  it('can be a mounted file', function () {
    if (spawnSync('unshare', ['--mount', 'true']).status !== 0) return this.skip()
    fs.writeFileSync(path('mounted'), '')
    const script = `mount --bind file mounted && ${writeCommand('mounted')}`
    execFileSync('unshare', ['--mount', 'sh', '-c', script], { cwd: folder })
    assert.deepEqual([read(), fs.readdirSync(folder)], ['new', ['file', 'mounted']])
  })

  it('can belong to another user, in a directory that is writable or not', function () {
    if (!isRoot) return this.skip()
    fs.chmodSync(file, 0o666)
    for (const mode of [0o755, 0o777]) {
      fs.writeFileSync(file, 'the old content')
      fs.chmodSync(folder, mode)
      execFileSync('sh', ['-c', writeCommand(file, `process.setuid(${nobody});`)])
      assert.deepEqual([read(), fs.statSync(file).uid, fs.readdirSync(folder)], ['new', 0, ['file']])
    }
  })

  it('cannot belong to another user in a shared directory', async function () {
    if (!isRoot) return this.skip()
    fs.chmodSync(folder, 0o1777)
    fs.chownSync(file, nobody, nobody)
    assert.match(await refusal(file), /^<folder>\/file .*another user/)
    assert.equal(read(), 'the old content')
  })

  it('cannot be a directory', async () => {
    matchSnapshot([await refusal(folder), await refusal(path('missing/'))])
  })

  it('are removed without their link', async () => {
    fs.symlinkSync('file', path('link'))
    await removeUserFile(path('link'))
    assert.deepEqual(fs.readdirSync(folder), ['link'])
  })
})

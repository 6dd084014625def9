import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, readFileSync, readlinkSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mock } from 'node:test'
import { mentioning } from '../../../test/mentions.ts'
import { HostTools } from './host-tools.ts'

describe("the files of a host's network", () => {
  const { PATH } = process.env
  let directory = ''
  let keyFile = ''
  const publicKey = () => new HostTools(() => {}).publicKey(keyFile)

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'rollcall-key-'))
    keyFile = join(directory, 'key')
    const wg = '#!/bin/sh\nif [ $1 = genkey ]; then printf "%042dA=\\n" $$; else cat; fi'
    writeFileSync(join(directory, 'wg'), wg, { mode: 0o755 })
    process.env.PATH = `${directory}:${PATH}`
  })
  afterEach(() => {
    mock.restoreAll()
    process.env.PATH = PATH
    rmSync(directory, { recursive: true })
  })

  it('get a key once', async () => assert.equal(await publicKey(), await publicKey()))

  it('keep a damaged key', async () => {
    for (const text of ['', '\0'.repeat(45), 'truncated']) {
      writeFileSync(keyFile, text)
      await assert.rejects(publicKey(), mentioning(keyFile, 'join.sh'))
      assert.equal(readFileSync(keyFile, 'utf8'), text)
    }
  })

  it('keep a key that cannot be read', async () => {
    symlinkSync('key', keyFile)
    await assert.rejects(publicKey(), { code: 'ELOOP' })
    assert.equal(readlinkSync(keyFile), 'key')
  })

  it('are flushed before they get their name, and their directory afterwards', async () => {
    const handle = await open(directory)
    await handle.close()
    const flushed: string[] = []
    mock.method(Object.getPrototypeOf(handle), 'sync', async function (this: FileHandle) {
      flushed.push(`${(await this.stat()).isFile() ? 'file' : 'directory'} ${existsSync(keyFile) ? 'after' : 'before'}`)
    })
    await new HostTools(() => {}).write(keyFile, 'text')
    assert.deepEqual(flushed, ['file before', 'directory after'])
  })

  it('do not delay a hurried caller on a busy disk, and end with the newest content', async () => {
    const handle = await open(directory)
    await handle.close()
    const disk = Promise.withResolvers<void>()
    const sync = mock.method(Object.getPrototypeOf(handle), 'sync', () => disk.promise)
    const tools = new HostTools(() => {})
    for (const text of ['first', 'second', 'third']) await tools.write(keyFile, text, { isHurried: true })
    assert.equal(existsSync(keyFile), false)
    disk.resolve()
    await tools.untilWritten()
    assert.deepEqual([readFileSync(keyFile, 'utf8'), sync.mock.callCount()], ['third', 4])
  })
})

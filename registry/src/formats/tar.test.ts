import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { buffer, text } from 'node:stream/consumers'
import { privateTarEntry, readTar, writeTar } from './tar.ts'

async function contentsOf(archive: Parameters<typeof readTar>[0]) {
  const contents: Record<string, string> = {}
  for await (const { header, content } of readTar(archive)) contents[header.name] = await text(content)
  return contents
}

describe('tar archives', () => {
  const longName = `${'folder/'.repeat(40)}größe`

  it('hold empty files and long names, as GNU tar reads them', async () => {
    const entries = [privateTarEntry('empty', Buffer.alloc(0)), privateTarEntry(longName, Buffer.from('last'))]
    const input = await buffer(writeTar(entries))
    assert.equal(`${execFileSync('tar', ['-tf-', '--quoting-style=literal'], { input })}`, `empty\n${longName}\n`)
    assert.deepEqual(await contentsOf([input]), { empty: '', [longName]: 'last' })
  })

  it('keep a file unreadable that has no permissions', async () => {
    const input = await buffer(writeTar([privateTarEntry('secret', Buffer.from('x'), { mode: 0 })]))
    assert.match(`${execFileSync('tar', ['-tvf-'], { input })}`, /^-{10} /)
  })

  it('have the given time, so that the same input gives the same bytes', async () => {
    const entry = { ...privateTarEntry('file', Buffer.from('x')), modifiedAt: 86_400_000 }
    const input = await buffer(writeTar([entry]))
    assert.match(`${execFileSync('tar', ['-tvf-', '--utc', '--full-time'], { input })}`, / 1970-01-02 00:00:00 /)
  })

  it('keep large IDs of owners', async () => {
    for (const id of [262_143, 296_608, 1_000_650_000]) {
      const entry = privateTarEntry('secret', Buffer.from('x'), { uid: id, gid: id + 1 })
      const input = await buffer(writeTar(readTar(writeTar([entry]))))
      const listing = `${execFileSync('tar', ['-tvf-', '--numeric-owner'], { input })}`
      assert.equal(listing.split(' ')[1], `${id}/${id + 1}`)
    }
  })

  it('pass on the failure of a content to the reader', async () => {
    async function* content() {
      yield Buffer.from('half')
      throw new Error('disk failed')
    }
    const archive = writeTar([{ header: { name: 'file', size: 8, mode: 0o600 }, content: content() }])
    await assert.rejects(contentsOf(archive), /disk failed/)
  })

  it('fail if they end within a file or a header, also on their way into another archive', async () => {
    const whole = await buffer(writeTar([privateTarEntry(longName, Buffer.alloc(2000))]))
    for (let length = 50; length < 3500; length += 50) {
      await assert.rejects(contentsOf([whole.subarray(0, length)]), /Unexpected end/)
      await assert.rejects(buffer(writeTar(readTar([whole.subarray(0, length)]))), /Unexpected end/)
    }
  })

  it('pass on the failure of their source, wherever the data ends', async () => {
    const whole = await buffer(writeTar([privateTarEntry('file', Buffer.alloc(1000))]))
    async function* source(length: number) {
      yield whole.subarray(0, length)
      throw new Error('connection lost')
    }
    for (let length = 0; length <= whole.length; length += 128)
      await assert.rejects(buffer(writeTar(readTar(source(length)))), /connection lost/)
  })

  it('release their source if the reader stops early', async () => {
    const { promise: released, resolve } = Promise.withResolvers<boolean>()
    function* endless() {
      try {
        for (;;) yield Buffer.alloc(65_536)
      } finally {
        resolve(true)
      }
    }
    const archive = writeTar([{ header: { name: 'file', size: 2 ** 40, mode: 0o600 }, content: endless() }])
    for await (const { header } of readTar(archive)) {
      assert.equal(header.size, 2 ** 40)
      break
    }
    assert.equal(await released, true)
  })
})

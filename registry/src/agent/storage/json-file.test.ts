import assert from 'node:assert/strict'
import { crc32 } from 'node:zlib'
import { mentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { Corrupt, TooNew } from '../../errors.ts'
import type { Disk } from '../../io/io.ts'
import { loadJson, saveJson } from './json-file.ts'

function memory() {
  const files = new Map<string, Uint8Array>()
  const disk: Partial<Disk> = {
    read: async (file) => files.get(file),
    write: async (file, _at, [bytes]) => {
      files.set(file, bytes as Uint8Array)
    },
    sync: async () => {},
    syncFolder: async () => {},
    remove: async (file) => {
      files.delete(file)
    },
    rename: async (from, to) => {
      files.set(to, files.get(from) as Uint8Array)
      files.delete(from)
    },
  }
  return { files, disk: disk as Disk }
}

const document = { id: 'web1', port: 80, tags: ['a', 'ü'], meta: { weights: 1.5 }, none: null, on: true }

describe('a JSON file in the data directory', () => {
  it('returns what was saved', async () => {
    const { disk } = memory()
    await saveJson(disk, 'a.json', document)
    assert.deepEqual(await loadJson(disk, 'a.json'), document)
    assert.equal(await loadJson(disk, 'b.json'), undefined)
  })

  it('is refused without its content when it is cut off: that may be a secret', async () => {
    const { disk, files } = memory()
    await saveJson(disk, 'a.json', { web: 's3cr3t' })
    const text = Buffer.from(files.get('a.json') as Uint8Array).toString()
    files.set('a.json', Buffer.from(text.slice(0, text.indexOf('s3cr3t') + 5)))
    await assert.rejects(
      loadJson(disk, 'a.json'),
      (error: Error) => !/s3cr/.test(error.message) && matchSnapshot(error),
    )
  })

  it('is refused with any bit flipped, or has the same content', async () => {
    const { disk, files } = memory()
    await saveJson(disk, 'a.json', document)
    const whole = files.get('a.json') as Uint8Array
    let refused = 0
    for (let bit = 0; bit < whole.length * 8; bit++) {
      const damaged = Uint8Array.from(whole)
      damaged[bit >> 3]! ^= 1 << (bit & 7)
      files.set('a.json', damaged)
      try {
        assert.deepEqual(await loadJson(disk, 'a.json'), document, `bit ${bit}`)
      } catch (error) {
        assert.ok(error instanceof Corrupt && mentions(error, 'a.json'), String(error))
        refused++
      }
    }
    assert.ok(refused > whole.length * 6, `${refused} of ${whole.length * 8}`)
  })

  it('is refused when truncated anywhere', async () => {
    const { disk, files } = memory()
    await saveJson(disk, 'a.json', document)
    const whole = files.get('a.json') as Uint8Array
    // A file that ends with the last brace is complete.
    for (let length = 0; length < whole.length - 1; length++) {
      files.set('a.json', whole.subarray(0, length))
      await assert.rejects(loadJson(disk, 'a.json'), Corrupt, `${length} bytes`)
    }
  })

  it('of a newer format is refused as such, unless its number is damaged; of format 1 it is as released', async () => {
    const { disk, files } = memory()
    const write = (format: number, summed = format) => {
      const checksum = crc32(JSON.stringify([summed, document]))
        .toString(16)
        .padStart(8, '0')
      files.set('a.json', new TextEncoder().encode(JSON.stringify({ format, checksum, document })))
    }
    write(2)
    await assert.rejects(loadJson(disk, 'a.json'), (error) => {
      return error instanceof TooNew && error.found === 2 && error.understood === 1 && matchSnapshot(error)
    })
    write(3, 2)
    await assert.rejects(loadJson(disk, 'a.json'), Corrupt)
    write(1)
    assert.deepEqual(await loadJson(disk, 'a.json'), document)
    await saveJson(disk, 'a.json', { port: 80 })
    assert.equal(
      new TextDecoder().decode(files.get('a.json')),
      '{\n "checksum": "101da35a",\n "document": {\n  "port": 80\n }\n}\n',
    )
  })

  it('is refused after an edit by hand, with advice, and accepted without its checksum', async () => {
    const { disk, files } = memory()
    await saveJson(disk, 'a.json', document)
    const text = new TextDecoder().decode(files.get('a.json')).replace('80', '81')
    files.set('a.json', new TextEncoder().encode(text))
    await assert.rejects(loadJson(disk, 'a.json'), matchSnapshot)
    const { document: changed } = JSON.parse(text) as Record<string, unknown>
    files.set('a.json', new TextEncoder().encode(JSON.stringify(changed)))
    assert.deepEqual(await loadJson(disk, 'a.json'), { ...document, port: 81 })
  })
})

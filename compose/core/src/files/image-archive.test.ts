import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { put } from '../../../test/file-site.ts'
import { layerEntriesOf, withoutEntries } from './image-archive.ts'

for (const format of ['ustar', 'posix'])
  describe(`the archive of an image in the format ${format}`, () => {
    const files = {
      'blobs/base': 'b'.repeat(1024),
      'blobs/top': 'top',
      'manifest.json': '[{"Layers":["blobs/base","blobs/top"]}]',
    }
    let archive: Buffer
    const chunks = (bytes = archive) =>
      Readable.from(
        Array.from({ length: Math.ceil(bytes.length / 300) }, (_, at) => bytes.subarray(at * 300, at * 300 + 300)),
      )
    before(() => {
      const cwd = mkdtempSync(join(tmpdir(), 'archive-'))
      put(cwd, files)
      archive = execFileSync('tar', ['-cf-', `--format=${format}`, ...Object.keys(files)], { cwd })
      rmSync(cwd, { recursive: true })
    })

    it('names its layers', async () => {
      assert.deepEqual(await layerEntriesOf(chunks()), ['blobs/base', 'blobs/top'])
    })

    it('stays valid without a layer', async () => {
      const input = await buffer(withoutEntries(chunks(), ['blobs/base']))
      assert.equal(`${execFileSync('tar', ['-xOf-'], { input })}`, `top${files['manifest.json']}`)
    })

    it('is not passed on as complete if it ends early', async () => {
      await assert.rejects(buffer(withoutEntries(chunks(archive.subarray(0, 1700)), [])), /incomplete/)
    })
  })

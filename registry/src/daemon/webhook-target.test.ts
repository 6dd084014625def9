import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { filesReadableByAll, readWebhookTarget } from './webhook-target.ts'

describe('the files of a receiver', () => {
  let folder: string
  let files: { urlFile: string; headersFile: string }
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-test-'))
    files = { urlFile: join(folder, 'url'), headersFile: join(folder, 'headers') }
  })
  afterEach(() => rmSync(folder, { recursive: true }))
  const write = (url: string | Uint8Array, headers = '') => {
    writeFileSync(files.urlFile, url, { mode: 0o600 })
    writeFileSync(files.headersFile, headers, { mode: 0o644 })
  }

  it('may come from any editor', () => {
    write(Buffer.from('\ufeff https://a.example/x?y \r\n\r\n', 'utf16le'), 'authorization:Bearer a b\r\n\nX-Two: 2\n')
    const { url, headers } = readWebhookTarget(files)
    assert.equal(url.href, 'https://a.example/x?y')
    assert.deepEqual(headers, { authorization: 'Bearer a b', 'X-Two': '2' })
    assert.deepEqual(filesReadableByAll({ ...files, format: 'json', pause: 0, withOutput: false }), [files.headersFile])
  })

  it('are refused with a reason that has nothing of what is in them', () => {
    const refused = (option: string) =>
      assert.throws(
        () => readWebhookTarget(files),
        ({ message }: Error) => {
          assertMentions(message, option)
          assert.doesNotMatch(message, /hunter2/)
          return matchSnapshot(message.replaceAll(folder, ''))
        },
      )
    refused('notify.url_file')
    for (const url of [
      'hunter2',
      '',
      'https://a.example/hunter2\nhttps://b.example/hunter2',
      'https://a.example/hunter2 https://b.example/hunter2',
      Buffer.from('https://a.example/hunter2-\xe4', 'latin1'),
    ]) {
      write(url)
      refused('notify.url_file')
    }
    write('https://a.example', 'X-One: 1\nhunter2')
    refused('notify.headers_file')
  })
})

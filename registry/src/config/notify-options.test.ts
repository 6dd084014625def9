import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { config, errors, fakeHost } from '../../test/fake-host.ts'

const server = '-server -data-dir=/data'

describe('options of messages and backups', () => {
  it('are off by default', () => {
    const { notify, backup } = config(server)
    assert.deepEqual([notify, backup], [undefined, undefined])
  })

  it('come from flags and files', () => {
    const file = { 'a.json': JSON.stringify({ notify: { format: 'Slack', check_output: true }, backup: { keep: 3 } }) }
    const words = `${server} -config-file=a.json -notify-url-file=/url -notify-pause=20s -backup-interval=24h`
    const { notify, backup } = config(words, fakeHost(file))
    assert.deepEqual(notify, {
      ...{ urlFile: '/url', headersFile: undefined, format: 'slack', pause: 20_000, withOutput: true },
    })
    assert.deepEqual(backup, { every: 86_400_000, keep: 3, folder: '/data/backups' })
  })

  it('say what is wrong with them', () => {
    const reports = (found: string[], ...options: [string, ...string[]]) => {
      assertMentions(found, ...options)
      assert.doesNotMatch(found.join(), /x\.example|Bearer x/)
      matchSnapshot(found)
    }
    reports(errors(`${server} -notify-format=email`), 'notify.format')
    reports(errors(`${server} -notify-url-file=https://x.example/secret`), 'notify.url_file')
    const headers = {
      'a.json': JSON.stringify({ notify: { url_file: '/u', headers_file: 'Authorization: Bearer x' } }),
    }
    reports(errors(`${server} -config-file=a.json`, fakeHost(headers)), 'notify.headers_file')
    reports(config(`${server} -notify-format=ntfy`).warnings, 'notify.url_file')
    reports(errors(`${server} -backup-interval=10s -backup-keep=0`), 'backup.keep', 'backup.interval')
    const file = { 'a.json': JSON.stringify({ notify: { url: 'https://x.example/secret' } }) }
    const [reason = ''] = errors(`${server} -config-file=a.json`, fakeHost(file))
    assert.equal(reason, 'failed to parse a.json: invalid config key notify.url')
    assert.match(config('-dev -backup-interval=1h -backup-folder=/b').backup?.folder ?? '', /^\/b$/)
    reports(errors('-dev -backup-interval=1h'), 'backup.folder')
    reports(config('-data-dir=/data -backup-interval=1h').warnings, 'backup.interval')
  })
})

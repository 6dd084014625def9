import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { PageReader } from '../../../test/web/page-reader.ts'

const day = 86_400_000

/** The overview of an agent with a certificate for a year, that many days before its end. */
function before(days: number, source: { file: string | undefined } = { file: '/tls/agent.pem' }) {
  const reader = new PageReader()
  const notAfter = Date.UTC(2027, 0, 31)
  reader.node.options.clock.wall = () => notAfter - days * day
  reader.services = { certificates: () => [{ ...source, notBefore: notAfter - 365 * day, notAfter }] }
  return reader.open('')
}

describe('certificates', () => {
  it('are a problem four weeks before their end, with the command that makes a new one', async () => {
    assert.deepEqual((await before(29)).problemIds, [])
    matchSnapshot((await before(27)).lead)
    assertMentions((await before(27)).lead, 'registry tls cert create', '/tls/agent.pem')
    matchSnapshot((await before(-1)).lead)
    matchSnapshot((await before(1, { file: undefined })).lead)
  })

  it('are a problem before they begin, which is what a host with a wrong clock sees', async () => {
    assert.deepEqual((await before(365)).problemIds, [])
    matchSnapshot((await before(366)).lead)
  })
})

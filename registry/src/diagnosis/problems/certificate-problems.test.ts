import assert from 'node:assert/strict'
import { PageReader } from '../../../test/web/page-reader.ts'

const day = 86_400_000

/** The overview of an agent with a certificate for a year, that many days before its end. */
function before(days: number, source: { file: string | undefined } = { file: '/tls/agent.pem' }): Promise<string> {
  const reader = new PageReader()
  const notAfter = Date.UTC(2027, 0, 31)
  reader.node.options.clock.wall = () => notAfter - days * day
  reader.services = { certificates: () => [{ ...source, notBefore: notAfter - 365 * day, notAfter }] }
  return reader.read('')
}

describe('certificates', () => {
  it('are a problem four weeks before their end, with the command that makes a new one', async () => {
    assert.doesNotMatch(await before(29), /certificate/)
    assert.match(await before(27), /One thing needs attention .*The certificate of golden ends on 2027-01-31/)
    assert.match(await before(27), /registry tls cert create and put it in place of \/tls\/agent\.pem/)
    assert.match(await before(-1), /✕ ?The certificate of golden ended on 2027-01-31/)
    assert.match(await before(1, { file: undefined }), /The cluster should have renewed it/)
  })

  it('are a problem before they begin, which is what a host with a wrong clock sees', async () => {
    assert.doesNotMatch(await before(365), /certificate/)
    assert.match(
      await before(366),
      /✕ ?The certificate of golden is not valid yet It begins at 2026-01-31 00:00:00 UTC/,
    )
  })
})

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { certificateNames } from '../../../agent/security/identity-grants.ts'
import { certificateMaker } from '../../../daemon/certificate-maker.ts'
import { requestAdmission } from './admission-request.ts'

/** Asks a host of the cluster, which answers as a server would. @returns what it has received */
async function askHost(node: string, role: 'server' | 'client'): Promise<string> {
  const authority = await certificateMaker.newAuthority()
  const key = certificateMaker.newKey()
  const certificate = await certificateMaker.issue(authority, {
    key,
    commonName: `${role}.dc1.consul`,
    dnsNames: certificateNames({ node, role, datacenter: 'dc1', domain: 'consul' }),
    addresses: ['127.0.0.1'],
    usages: ['server', 'client'],
    days: 1,
    now: Date.now(),
  })
  let received = ''
  const host = createServer({ key, cert: certificate + authority.certificate }, (request, response) => {
    request.on('data', (bytes) => {
      received += bytes
    })
    request.on('end', () => response.end('{}'))
  })
  host.listen(0, '127.0.0.1')
  await once(host, 'listening')
  try {
    await requestAdmission({
      address: `127.0.0.1:${(host.address() as AddressInfo).port}`,
      secret: 'of the join token',
      fingerprints: [certificateMaker.fingerprint(authority.certificate)],
      node: 'new',
      publicKey: '',
    })
  } finally {
    host.close()
  }
  return received
}

describe('asking a cluster to let a host in', () => {
  it('the secret of the join token goes to servers only, however a client is called', async () => {
    for (const node of ['n1', 'client']) assert.match(await askHost(node, 'server'), /of the join token/)
    for (const node of ['n1', 'server']) {
      await assert.rejects(askHost(node, 'client'), ({ message }: Error) => {
        assertMentions(message, 'registry members')
        return matchSnapshot(message.replace(/127\.0\.0\.1:\d+/, 'ADDRESS'))
      })
    }
  })
})

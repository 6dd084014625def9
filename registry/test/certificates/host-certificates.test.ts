import assert from 'node:assert/strict'
import { X509Certificate } from 'node:crypto'
import type { TLSSocket } from 'node:tls'
import { certificateNames } from '../../src/agent/security/identity-grants.ts'
import {
  createCertificateAuthority,
  issueCertificate,
  newPrivateKey,
} from '../../src/certificates/certificate-authority.ts'
import { proofOf } from '../../src/io/node-peer-tls.ts'

const here = { datacenter: 'dc1', domain: 'consul' }

/** The identity that an agent of dc1 derives from a host's certificate of its cluster. */
async function proofOfHost(node: string, role: 'server' | 'client', datacenter = 'dc1') {
  const now = Date.now()
  const certificate = await issueCertificate(await createCertificateAuthority({ days: 1, now }), {
    key: newPrivateKey(),
    commonName: node,
    dnsNames: certificateNames({ node, role, datacenter, domain: 'consul' }),
    addresses: ['127.0.0.1'],
    usages: ['server', 'client'],
    days: 1,
    now,
  })
  const socket = { authorized: true, getPeerX509Certificate: () => new X509Certificate(certificate) }
  return proofOf(socket as unknown as TLSSocket, { ...here, credentials: () => undefined })
}

describe('the certificates of hosts', () => {
  it('prove the role that the cluster gave them', async () => {
    assert.deepEqual(await proofOfHost('n1', 'server'), { role: 'server', datacenter: 'dc1' })
    assert.deepEqual(await proofOfHost('n1', 'server', 'dc2'), { role: 'server', datacenter: 'dc2' })
    assert.deepEqual(await proofOfHost('n1', 'client'), { role: 'client', node: 'n1' })
  })

  it('make no server of a client whose host is called "server"', async () => {
    assert.deepEqual(await proofOfHost('server', 'client'), { role: 'client', node: 'server' })
    assert.equal((await proofOfHost('server', 'client', 'dc2'))?.role, 'client')
    for (const node of ['server', 'client']) {
      assert.deepEqual(await proofOfHost(node, 'server'), { role: 'server', datacenter: 'dc1' })
      assert.deepEqual(await proofOfHost(node, 'server', 'dc2'), { role: 'server', datacenter: 'dc2' })
    }
  })
})

import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { fakeHost } from '../../test/fake-host.ts'
import { configure } from './configure.ts'

const read = (options: object) => {
  const host = fakeHost({ '/c.json': JSON.stringify(options) })
  const configured = configure(['-data-dir=/d', '-config-file=/c.json'], host, false)
  return configured as { config?: Extract<typeof configured, { config: unknown }>['config']; errors?: string[] }
}
const tlsOf = (options: object) => {
  const { config, errors } = read(options)
  assert.ok(config, errors?.join('\n'))
  return config.tls
}
const pair = { cert_file: '/c.pem', key_file: '/k.pem' }

describe('options of TLS', () => {
  it('mean the same in both spellings', () => {
    const old = tlsOf({
      ...pair,
      ca_file: '/ca.pem',
      verify_incoming: true,
      verify_outgoing: true,
      verify_server_hostname: true,
      tls_min_version: 'tls13',
      tls_cipher_suites: 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256',
    })
    const stanza = tlsOf({
      tls: {
        defaults: {
          ...pair,
          ca_file: '/ca.pem',
          verify_incoming: true,
          verify_outgoing: true,
          tls_min_version: 'TLSv1_3',
          tls_cipher_suites: 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256',
        },
        internal_rpc: { verify_server_hostname: true },
      },
    })
    assert.deepEqual(stanza, old)
    const both = {
      caFile: '/ca.pem',
      caPath: '',
      certFile: '/c.pem',
      keyFile: '/k.pem',
      minVersion: 'TLSv1.3',
      ciphers: 'ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES128-SHA256',
      verifyIncoming: true,
      handshakeTimeout: 5_000,
    }
    assert.deepEqual(old, {
      https: both,
      rpc: { ...both, verifyOutgoing: true, verifyServerHostname: true },
      checks: undefined,
    })
  })

  it('may differ for HTTPS and between agents, and the block `tls` wins', () => {
    const { https, rpc } = tlsOf({
      ...pair,
      ca_file: '/ca.pem',
      verify_incoming_rpc: true,
      tls: { https: { cert_file: '/web.pem', key_file: '/web-key.pem', ca_file: '/web-ca.pem' } },
    })
    assert.deepEqual([https.certFile, https.caFile, https.verifyIncoming], ['/web.pem', '/web-ca.pem', false])
    assert.deepEqual([rpc.certFile, rpc.caFile, rpc.verifyIncoming], ['/c.pem', '/ca.pem', true])
    const off = tlsOf({
      ...pair,
      ca_file: '/ca.pem',
      verify_incoming: true,
      tls: { https: { verify_incoming: false } },
    })
    assert.deepEqual([off.https.verifyIncoming, off.rpc.verifyIncoming], [false, true])
  })

  it('verify_server_hostname implies verify_outgoing', () => {
    assert.equal(tlsOf({ ca_file: '/ca.pem', verify_server_hostname: true }).rpc.verifyOutgoing, true)
  })

  it('HTTPS may wait for its certificate, with a warning', () => {
    const warnings = (options: object) => read(options).config?.warnings
    const [warning, ...more] = warnings({ ports: { https: 8501 } }) ?? []
    assert.deepEqual(more, [])
    matchSnapshot(warning)
    assert.deepEqual(warnings({ ...pair, ports: { https: 8501 } }), [])
    assert.deepEqual(warnings({ addresses: { https: '0.0.0.0' } }), [])
  })

  it('mistakes are told in the words of Consul, with what to do', () => {
    const expect = (options: object, fact: string) => {
      const { errors = [] } = read(options)
      assert.equal(errors.length, 1, errors.join('\n'))
      assertMentions(errors, fact)
      matchSnapshot(errors[0])
    }
    expect({ verify_incoming: true }, 'VerifyIncoming set but no CA certificates were provided')
    expect({ verify_incoming_rpc: true, ca_file: '/c' }, 'VerifyIncoming requires either a Cert and Key pair')
    expect({ verify_outgoing: true }, 'VerifyOutgoing set, and no CA certificate provided!')
    expect({ cert_file: '/c' }, 'key_file')
    expect({ key_file: '/k' }, 'cert_file')
    expect({ tls_min_version: 'tls14' }, 'TLSMinVersion: value tls14 not supported')
    expect(
      { tls_cipher_suites: 'BOGUS,TLS_RSA_WITH_AES_128_CBC_SHA' },
      'unsupported cipher "BOGUS", unsupported cipher "TLS_RSA_WITH_AES_128_CBC_SHA"',
    )
  })
})

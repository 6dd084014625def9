import assert from 'node:assert/strict'
import { config, fakeHost } from '../../test/fake-host.ts'
import { debugConfig } from './debug-config.ts'

describe('DebugConfig', () => {
  const shown = (words: string) => debugConfig(config(`-data-dir=/d${words}`), '1.8.7')

  it('has datacenter and domains as they were given, and the default one as Consul writes it', () => {
    assert.partialDeepStrictEqual(shown(''), { ACLDatacenter: 'dc1', DNSAltDomain: '', DNSDomain: 'consul.' })
    assert.partialDeepStrictEqual(shown(' -datacenter=lab -domain=corp -alt-domain=old'), {
      ACLDatacenter: 'lab',
      DNSAltDomain: 'old',
      DNSDomain: 'corp',
      PrimaryDatacenter: 'lab',
    })
  })

  it('has the settings of TLS, and hides the key', () => {
    assert.partialDeepStrictEqual(shown(''), { HTTPSPort: -1, HTTPSAddrs: [], VerifyOutgoing: false, CertFile: '' })
    const file = {
      ca_file: '/ca.pem',
      cert_file: '/c.pem',
      key_file: '/k.pem',
      tls_min_version: 'tls13',
      verify_incoming_rpc: true,
      verify_server_hostname: true,
    }
    const secure = config('-data-dir=/d -https-port=8501 -config-file=/c', fakeHost({ '/c': JSON.stringify(file) }))
    assert.partialDeepStrictEqual(debugConfig(secure, '1.8.7'), {
      CAFile: '/ca.pem',
      CertFile: '/c.pem',
      HTTPSAddrs: ['tcp://127.0.0.1:8501'],
      HTTPSPort: 8501,
      KeyFile: 'hidden',
      TLSMinVersion: 'tls13',
      VerifyIncoming: false,
      VerifyIncomingRPC: true,
      VerifyOutgoing: true,
      VerifyServerHostname: true,
    })
  })
})

import assert from 'node:assert/strict'
import { config, fakeHost } from '../../test/fake-host.ts'
import { dnsDefaults } from '../dns/dns-options.ts'
import { debugConfig } from './debug-config.ts'
import { dnsOptionsOf } from './debug-dns-options.ts'

describe('the DNS options of a running agent', () => {
  const options = (words = '', files = {}) =>
    dnsOptionsOf('dc1', debugConfig(config(`-data-dir=/d${words}`, fakeHost(files)), '1.8.7'))

  it('are the defaults where nothing was configured', () => {
    assert.deepEqual(options(), { ...dnsDefaults, domain: 'consul.', serviceTtl: {} })
  })

  it('are those of its configuration, with durations in seconds', () => {
    const dns_config = {
      node_ttl: '10s',
      service_ttl: { web: '1m', '*': '5s' },
      only_passing: true,
      udp_answer_limit: 5,
      a_record_limit: 2,
      enable_truncate: true,
      disable_compression: true,
      recursor_timeout: '1500ms',
      resolv_files: ['/etc/resolv.conf'],
      soa: { refresh: 1, retry: 2, expire: 3, min_ttl: 4 },
    }
    const file = JSON.stringify({ dns_config, translate_wan_addrs: true })
    assert.deepEqual(
      options(
        ' -domain=corp -alt-domain=old -recursor=192.0.2.1 -recursor=192.0.2.2 -resolv-file=/given -config-file=/a.json',
        {
          '/a.json': file,
        },
      ),
      {
        ...dnsDefaults,
        domain: 'corp',
        alternateDomain: 'old',
        nodeTtl: 10,
        serviceTtl: { '*': 5, web: 60 },
        onlyPassing: true,
        udpAnswerLimit: 5,
        aRecordLimit: 2,
        enableTruncate: true,
        disableCompression: true,
        recursorTimeout: 1500,
        resolvFiles: ['/given', '/etc/resolv.conf'],
        soa: { refresh: 1, retry: 2, expire: 3, minttl: 4 },
        translateWanAddresses: true,
        recursors: ['192.0.2.1', '192.0.2.2'],
      },
    )
  })
})

import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { config, errors, fakeHost } from '../../test/fake-host.ts'
import type { Definitions } from '../agent/local/definitions.ts'
import { dnsDefaults } from '../dns/dns-options.ts'
import { lanConfig, localConfig, wanConfig } from '../gossip/gossip.ts'
import { configure } from './configure.ts'

describe('configuration of the agent', () => {
  it("has Consul's defaults", () => {
    const { ports, bind, advertise, clients, datacenter, domain, server, nodeName, ...rest } = config('-data-dir=/d')
    assert.deepEqual(ports, {
      dns: 8600,
      dnsNetwork: -1,
      http: 8500,
      https: -1,
      rpc: 8400,
      server: 8300,
      serfLan: 8301,
      serfWan: 8302,
    })
    assert.deepEqual([bind, advertise, clients], ['10.0.77.22', '10.0.77.22', ['127.0.0.1']])
    assert.deepEqual([datacenter, domain, server, nodeName], ['dc1', 'consul', false, 'host1'])
    assert.deepEqual([rest.leaveOnTerminate, rest.skipLeaveOnInterrupt], [true, false])
    assert.deepEqual([rest.rpcHold, rest.checkUpdateInterval, rest.retryInterval], [7000, 300_000, 30_000])
  })

  it('reads flags with one dash or two, with = or a space', () => {
    for (const args of [
      '-server -data-dir=/d -bootstrap-expect=3 -join=a -join=b',
      '--server --data-dir /d --bootstrap-expect 3 --join a --join b',
      '-server=true -data-dir /d -bootstrap-expect=3 --join=a -join b',
    ]) {
      const { server, bootstrapExpect, join, leaveOnTerminate } = config(args)
      assert.deepEqual([server, bootstrapExpect, join, leaveOnTerminate], [true, 3, ['a', 'b'], false], args)
    }
  })

  it('what files say of one thing adds up, in any case', () => {
    const files = fakeHost({ '/c/1.hcl': 'CA_File = "/ca.pem"', '/c/2.hcl': 'Verify_Outgoing = true' })
    const { rpc } = config('-data-dir=/d -config-dir=/c', files).tls
    assert.deepEqual([rpc.caFile, rpc.verifyOutgoing], ['/ca.pem', true])
    const { server, ports } = config(
      '-data-dir=/d -config-file=/c.json',
      fakeHost({ '/c.json': '{"Server":true,"Ports":{"HTTP":1234}}' }),
    )
    assert.deepEqual([server, ports.http], [true, 1234])
  })

  it('the HTTP ports are open to all with 200 connections each, unless a file says otherwise', () => {
    assert.deepEqual(config('-data-dir=/d').http, {
      responseHeaders: {},
      blockEndpoints: [],
      writers: [],
      useCache: true,
      headBytesMax: undefined,
      rates: undefined,
      connectionsPerClient: 200,
      bodies: { value: 524_288, transaction: 524_288 },
    })
    const http_config = {
      response_headers: { 'Access-Control-Allow-Origin': '*' },
      block_endpoints: ['/v1/acl'],
      allow_write_http_from: ['127.0.0.0/8', '::1/128'],
      use_cache: false,
    }
    const file = (content: unknown) => fakeHost({ '/c.json': JSON.stringify(content) })
    const limits = { http_max_conns_per_client: -1, kv_max_value_size: 1000, txn_max_req_len: 10_000_000 }
    assert.deepEqual(config('-data-dir=/d -config-file=/c.json', file({ http_config, limits })).http, {
      responseHeaders: http_config.response_headers,
      blockEndpoints: http_config.block_endpoints,
      writers: http_config.allow_write_http_from,
      useCache: false,
      headBytesMax: undefined,
      connectionsPerClient: 0,
      rates: undefined,
      bodies: { value: 1000, transaction: 3_145_728 },
    })
    const wrong = {
      http_config: {
        response_headers: { 'X Foo': 'bar', 'X-Foo': 'a\r\nb', 'content-length': '3' },
        allow_write_http_from: ['10.0.0.0', '10.0.0.0/33', 'host/8', '::1/129'],
      },
    }
    const found = errors('-data-dir=/d -config-file=/c.json', file(wrong))
    assert.equal(found.length, 7, found.join('\n'))
    matchSnapshot(found.map((error) => error.replace('\r\n', '<CRLF>')))
  })

  it('encryption of gossip is by a key that is one, and strict unless told otherwise', () => {
    const key = Buffer.alloc(32, 5).toString('base64')
    const strict = { verifyIncoming: true, verifyOutgoing: true, keepFile: true }
    assert.deepEqual(config('-data-dir=/d').encrypt, { key: undefined, ...strict })
    assert.deepEqual(config(`-data-dir=/d -encrypt=${key}`).encrypt, { key, ...strict })
    assert.deepEqual(config(`-data-dir=/d -encrypt ${key} -disable-keyring-file`).encrypt, {
      key,
      ...strict,
      keepFile: false,
    })
    const file = { encrypt: key, encrypt_verify_incoming: false, encrypt_verify_outgoing: false }
    const relaxed = config('-data-dir=/d -config-file=/e.json', fakeHost({ '/e.json': JSON.stringify(file) }))
    assert.deepEqual(relaxed.encrypt, { key, verifyIncoming: false, verifyOutgoing: false, keepFile: true })
    matchSnapshot(errors('-data-dir=/d -encrypt=abc'))
    matchSnapshot(errors('-data-dir=/d -encrypt=AAAA'))
  })

  it("gossip is paced as Consul's, as files say, and on one machine with -dev", () => {
    const { lan, wan } = config('-data-dir=/d').gossip
    assert.deepEqual([lan, wan], [lanConfig, wanConfig])
    assert.deepEqual(config('-dev').gossip, { lan: localConfig, wan: localConfig })
    const file = {
      gossip_lan: { gossip_interval: '1s', gossip_nodes: 5, probe_interval: '2s', probe_timeout: '300ms' },
      gossip_wan: { retransmit_mult: 7, suspicion_mult: 8 },
      reconnect_timeout: '10h',
      reconnect_timeout_wan: '0s',
    }
    const given = config('-data-dir=/d -config-file=/g.json', fakeHost({ '/g.json': JSON.stringify(file) })).gossip
    assert.deepEqual(given.lan, {
      ...lanConfig,
      gossipInterval: 1_000,
      gossipNodes: 5,
      probeInterval: 2_000,
      probeTimeout: 300,
      failedReapTimeout: 36_000_000,
    })
    assert.deepEqual(given.wan, { ...wanConfig, retransmitMult: 7, suspicionMult: 8 })
  })

  it('what gossip cannot be paced by is a mistake, what it should not be a warning', () => {
    const read = (text: object) => fakeHost({ '/g.json': JSON.stringify(text) })
    const args = '-data-dir=/d -config-file=/g.json'
    const gossip_lan = { probe_interval: '10ms', suspicion_mult: -1, gossip_nodes: -1 }
    const found = errors(args, read({ gossip_lan, reconnect_timeout_wan: 'x' }))
    assertMentions(found, 'probe_interval', 'gossip_nodes', 'suspicion_mult', 'reconnect_timeout_wan')
    matchSnapshot(found)
    const { warnings } = config(args, read({ reconnect_timeout: '1h', gossip_wan: { probe_timeout: '9s' } }))
    assertMentions(warnings, 'reconnect_timeout', 'gossip_wan.probe_timeout')
    matchSnapshot(warnings)
  })

  it('a node name that DNS cannot ask for is a warning, and a full domain name is none', () => {
    const warned = (name: string) => config(`-data-dir=/d -node=${name}`).warnings.join('\n')
    assert.match(warned('host/1'), /"host\/1" will not be discoverable via DNS/)
    for (const name of ['host1.example.com', 'host_1']) assert.equal(warned(name), '')
  })

  it('the words of the book are understood', () => {
    // The former name of recursors, too.
    for (const recursors of ['"recursors":["8.8.8.8"]', '"recursor":"8.8.8.8"']) {
      const image = fakeHost({
        '/etc/r/r.json': `{"data_dir":"/data","client_addr":"0.0.0.0","ports":{"dns":53},${recursors}}`,
      })
      const read = config('-config-dir=/etc/r -server -advertise=10.0.77.16 -join=10.0.77.22', image)
      assert.deepEqual([read.advertise, read.join, read.clients], ['10.0.77.16', ['10.0.77.22'], ['0.0.0.0']])
      assert.deepEqual([read.ports.dns, read.ports.http, read.recursors], [53, 8500, ['8.8.8.8']])
    }
  })

  it('former names of other keys are understood, too', () => {
    const files = fakeHost({
      '/a.json':
        '{"data_dir":"/d","http_api_response_headers":{"A":"b"},"statsd_addr":"10.0.0.1:1","telemetry":{"statsite_prefix":"p"}}',
    })
    const { http, telemetry } = config('-config-file=/a.json', files)
    assert.deepEqual(
      [http.responseHeaders, telemetry.statsd, telemetry.prefix],
      [{ A: 'b' }, { host: '10.0.0.1', port: 1 }, 'p'],
    )
  })

  it('a default DNS port is not explicit, so the agent may choose another one', () => {
    const image = fakeHost({ '/i.json': '{"data_dir":"/d","ports":{"dns_default":53}}' })
    const dns = (args: string) => {
      const { explicitPorts, ports } = config(`-config-file=/i.json${args}`, image)
      return [explicitPorts.dns, ports.dns]
    }
    assert.deepEqual(dns(''), [false, 53])
    assert.deepEqual(dns(' -dns-port=8600'), [true, 8600])
    assert.deepEqual(dns(' -dns-port=-1'), [true, -1])
    assert.equal(config('-data-dir=/d').ports.dns, 8600)
  })

  it('the service "consul" of a file is left out on a server, which is listed so already', () => {
    const files = fakeHost({
      '/a.json':
        '{"data_dir":"/d","services":[{"name":"consul","port":8300},{"id":"consul","name":"x"},{"name":"web"}]}',
    })
    const names = ({ definitions }: { definitions: Definitions }) =>
      definitions.services.map(({ service }) => service.name)
    const server = config('-config-file=/a.json -server', files)
    assert.deepEqual(names(server), ['web'])
    assertMentions(server.warnings, '"consul"')
    matchSnapshot(server.warnings)
    assert.deepEqual(names(config('-config-file=/a.json', files)), ['consul', 'x', 'web'])
  })

  it('a key for gossip may come from a file or a shell with what stands around it', () => {
    const key = Buffer.alloc(32, 5).toString('base64')
    for (const around of [` ${key}\r\n`, `"${key}"`, `'${key}'`, `\ufeff${key}\n`]) {
      assert.equal(config(['-data-dir=/d', `-encrypt=${around}`]).encrypt.key, key)
    }
    // A file that is missing: the shell makes nothing of it.
    const { warnings } = config('-data-dir=/d -encrypt=')
    assert.equal(warnings.length, 1)
    matchSnapshot(warnings)
    const found = errors('-data-dir=/d -encrypt=@key.txt')
    assertMentions(found, '$(cat key.txt)')
    matchSnapshot(found)
  })

  it('units are named where a duration has another', () => {
    for (const given of ['1d', '30 s', '30']) {
      const [error = ''] = errors(['-data-dir=/d', `-retry-interval=${given}`])
      assertMentions(error, /^retry_interval: time: /, '1h30m')
    }
  })

  it('files come in order, flags win, lists add up with flags first', () => {
    const files = fakeHost({
      '/a.json': '{"data_dir":"/a","datacenter":"dc-a","retry_join":["one"]}',
      '/c/2.json': '{"datacenter":"dc-2","node_meta":{"rack":"2"}}',
      '/c/1.json': '{"datacenter":"dc-1","node_meta":{"row":"1"},"retry_join":["two"]}',
    })
    const read = config('-config-file=/a.json -config-dir=/c -retry-join=zero -node-meta=rack:flag', files)
    assert.deepEqual([read.dataDir, read.datacenter], ['/a', 'dc-2'])
    assert.deepEqual(read.retryJoin.toSorted(), ['one', 'two', 'zero'])
    assert.equal(read.retryJoin[0], 'zero')
    assert.deepEqual(read.nodeMeta, { row: '1', rack: 'flag' })
  })

  it('lists every mistake at once', () => {
    const found = errors(
      '-bootstrap -bootstrap-expect=-1 -nope -datacenter=bad.dc -http-port=x -log-level=loud -client=host -dns-port=70000 -join=[',
    )
    assertMentions(
      found,
      'flag provided but not defined: -nope',
      "'bootstrap = true' requires 'server = true'",
      'bootstrap_expect cannot be -1',
      '"bad.dc"',
      '-http-port',
      'Invalid log level: loud',
      'data_dir cannot be empty',
      'client_addr',
      70000,
      'start_join',
    )
    matchSnapshot(found)
  })

  it('addresses are IP addresses, and what is waited for again and again takes some time', () => {
    for (const address of ['1.2.3', '300.1.1.1', 'host1', '[::1', '1:2']) {
      assertMentions(errors(`-data-dir=/d -bind=${address}`), 'bind_addr', address)
      assertMentions(errors(`-data-dir=/d -advertise=${address}`), 'advertise_addr', address)
    }
    assert.equal(config('-data-dir=/d -bind=[::1]').bind, '::1')
    assertMentions(errors('-data-dir=/d -retry-interval=-5s'), 'retry_interval', '-5s')
    const negative = fakeHost({ 'n.json': '{"performance":{"rpc_hold_timeout":"-7s"},"check_update_interval":"-1s"}' })
    const found = errors('-data-dir=/d -config-file=n.json', negative)
    assert.equal(found.length, 2, found.join())
  })

  it('-bootstrap and -bootstrap-expect exclude each other', () => {
    assert.deepEqual(errors('-server -bootstrap -bootstrap-expect=3 -data-dir=/d'), [
      "'bootstrap_expect > 0' and 'bootstrap = true' are mutually exclusive",
    ])
  })

  it('a file that is missing, no JSON, or holds unknown keys or wrong kinds is named with the reason', () => {
    const files = fakeHost({
      '/bad.json': '{',
      '/odd.json': '{"server":"yes","bogus":1,"ports":{"what":1},"data_dir":"/d"}',
    })
    const found = errors('-config-file=/none.json -config-file=/bad.json -config-file=/odd.json', files).join('\n')
    assert.match(found, /config: Open failed on \/none\.json\. open \/none\.json: no such file or directory/)
    assert.match(found, /\/bad\.json: .*JSON/)
    assert.match(found, /\/odd\.json: (?=.*\bserver\b).*"yes"/)
    assert.match(found, /\/odd\.json: invalid config key bogus/)
    assert.match(found, /\/odd\.json: invalid config key ports\.what/)
    // Options that seem to be missing then may be in the file.
    assert.equal(errors('-config-file=/none.json', files).length, 1)
  })

  it('several private addresses: one must be chosen, and the error shows them', () => {
    const two = fakeHost({}, ['10.0.0.1', '192.168.1.1'])
    assertMentions(errors('-data-dir=/d', two)[0], 'Multiple private IPv4 addresses found', '10.0.0.1', 'eth0')
    assert.equal(config('-data-dir=/d -bind=192.168.1.1', two).advertise, '192.168.1.1')
    assert.equal(config('-data-dir=/d -advertise=10.0.0.1', two).bind, '10.0.0.1')
  })

  it('templates of addresses are filled in', () => {
    const two = fakeHost({}, ['10.0.0.1', '192.168.1.1'])
    const args = ['-data-dir=/d', '-bind={{ GetInterfaceIP "eth1" }}', '-client={{ GetPrivateIP }} 127.0.0.1']
    const configured = configure(args, two, false)
    assert.ok('config' in configured, JSON.stringify(configured))
    assert.deepEqual([configured.config.bind, configured.config.clients], ['192.168.1.1', ['10.0.0.1', '127.0.0.1']])
  })

  it('blanks around an address are not part of it, which "$(hostname -I)" has', () => {
    const args = [
      '-data-dir=/d',
      '-bind= 10.0.0.1',
      '-advertise=10.0.0.1 ',
      '-retry-join= 10.0.0.2\n',
      '-recursor=9.9.9.9 ',
    ]
    const read = config(args, fakeHost({}, ['10.0.0.1']))
    assert.deepEqual(
      [read.bind, read.advertise, read.retryJoin, read.recursors],
      ['10.0.0.1', '10.0.0.1', ['10.0.0.2'], ['9.9.9.9']],
    )
  })

  it('one of several templates may find nothing, with a warning; all of them may not', () => {
    const given = ['-data-dir=/d', '-client=127.0.0.1 {{ GetInterfaceIP "docker0" }}']
    const read = config(given)
    assert.deepEqual(read.clients, ['127.0.0.1'])
    assert.equal(read.warnings.length, 1)
    matchSnapshot(read.warnings)
    assertMentions(
      errors(['-data-dir=/d', '-client={{ GetInterfaceIP "docker0" }}']),
      'client_addr',
      'docker0',
      '10.0.77.22',
    )
  })

  it('agents to join may be templates, and stand for all that they find', () => {
    const two = fakeHost({}, ['10.0.0.1', '192.168.1.1'])
    const join = (text: string) =>
      config(['-data-dir=/d', '-bind=10.0.0.1', `-join=${text}`, `-retry-join=${text}`], two)
    const all = join('{{ GetPrivateIPs }}')
    assert.deepEqual(
      [all.join, all.retryJoin],
      [
        ['10.0.0.1', '192.168.1.1'],
        ['10.0.0.1', '192.168.1.1'],
      ],
    )
    assert.deepEqual(join('{{ GetInterfaceIP "eth1" }}:8301').retryJoin, ['192.168.1.1:8301'])
  })

  it('several agents may stand in one text', () => {
    for (const several of ['10.0.0.1,node2:8301', '10.0.0.1; node2:8301,', ' 10.0.0.1 node2:8301 ']) {
      const given = config(['-data-dir=/d', '-dns-port=-1', `-retry-join=${several}`, `-recursor=${several}`])
      assert.deepEqual(given.retryJoin, ['10.0.0.1', 'node2:8301'])
      assert.deepEqual(given.recursors, given.retryJoin)
    }
  })

  it('a cloud to look for agents in is refused at the start with what to give instead', () => {
    const cloud = errors(['-data-dir=/d', '-retry-join=provider=k8s label_selector="app=consul"'])
    assertMentions(cloud, 'retry_join', 'Kubernetes')
    matchSnapshot(cloud)
  })

  it('as consul, the port for the command line is off unless asked for', () => {
    assert.equal(config('-data-dir=/d', fakeHost(), true).ports.rpc, -1)
    assert.equal(config('-data-dir=/d -rpc-port=8400', fakeHost(), true).ports.rpc, 8400)
    assert.equal(config('-data-dir=/d -rpc-port=-1').ports.rpc, -1)
  })

  it('DNS: the maximum staleness, the SOA record and recursors', () => {
    const { dns } = config('-data-dir=/d')
    assert.deepEqual([dns.allowStale, dns.maxStale, dns.queriesPerClient], [true, dnsDefaults.maxStale, 0])
    assert.deepEqual(dns.soa, dnsDefaults.soa)
    const soa = { refresh: 7200, retry: 300, expire: 3600, min_ttl: 60 }
    const given = { soa, max_stale: '5s', recursor_strategy: 'random', disable_compression: true }
    const read = (dns_config: object) => fakeHost({ '/c.json': JSON.stringify({ dns_config }) })
    const own = config('-data-dir=/d -config-file=/c.json', read(given)).dns
    assert.deepEqual(own.soa, { refresh: 7200, retry: 300, expire: 3600, minttl: 60 })
    assert.deepEqual([own.maxStale, own.recursorStrategy, own.disableCompression], [5000, 'random', true])
    const wrong = read({ soa: { min_ttl: -1 }, recursor_strategy: 'first' })
    const found = errors('-data-dir=/d -config-file=/c.json', wrong)
    assertMentions(found, 'dns_config.soa.min_ttl', 'dns_config.recursor_strategy')
    matchSnapshot(found)
  })

  it('HTTP, DNS and each kind of gossip may have addresses of their own; HTTP a socket, too', () => {
    const plain = config('-data-dir=/d -client=10.0.0.5 -bind=10.0.0.6')
    assert.deepEqual(plain.listen, {
      http: ['10.0.0.5'],
      https: ['10.0.0.5'],
      dns: ['10.0.0.5'],
      serfLan: '10.0.0.6',
      serfWan: '10.0.0.6',
    })
    const file = {
      addresses: { http: 'unix:///run/c.sock 127.0.0.1', dns: '127.0.0.1 {{ GetPrivateIP }}' },
      unix_sockets: { user: 'nobody', group: '12', mode: '0660' },
      serf_wan: '10.0.0.8',
    }
    const { listen, sockets, clients } = config(
      '-data-dir=/d -config-file=/a.json -serf-lan-bind=10.0.0.7',
      fakeHost({ '/a.json': JSON.stringify(file) }),
    )
    assert.deepEqual(listen, {
      http: ['unix:///run/c.sock', '127.0.0.1'],
      https: ['127.0.0.1'],
      dns: ['127.0.0.1', '10.0.77.22'],
      serfLan: '10.0.0.7',
      serfWan: '10.0.0.8',
    })
    assert.deepEqual([sockets, clients], [{ user: 'nobody', group: '12', mode: 0o660 }, ['127.0.0.1']])
    assert.deepEqual(config('-data-dir=/d -dns-bind=docker0').listen.dns, ['docker0'])
    matchSnapshot(errors('-data-dir=/d -dns-bind=10.0.0'))
    const wrong = { addresses: { http: 'unix://c.sock', dns: 'unix:///c.sock' }, unix_sockets: { mode: '0888' } }
    const found = errors('-data-dir=/d -config-file=/a.json', fakeHost({ '/a.json': JSON.stringify(wrong) }))
    assertMentions(found, 'unix://c.sock', 'unix:///c.sock', '0888')
    matchSnapshot(found)
  })

  it('files are HCL unless named *.json, -config-format says otherwise, and -hcl wins over all', () => {
    const files = fakeHost({
      '/c/a.hcl':
        'datacenter = "a" node_meta { a = "1" } ports { dns = 53 } services { name = "x" } services { name = "y" }',
      '/c/b.json': '{"datacenter":"b","ports":[{"http":80}],"node_name":null}',
      '/c/c.txt': 'datacenter = "c"',
      '/bare': '{"datacenter":"d"}',
      '/empty.json': '',
    })
    const read = config('-data-dir=/d -config-dir=/c', files)
    assert.deepEqual([read.datacenter, read.nodeMeta, read.ports.dns, read.ports.http], ['b', { a: '1' }, 53, 80])
    assert.deepEqual(
      read.definitions.services.map(({ service }) => service.name),
      ['x', 'y'],
    )
    assert.equal(config('-data-dir=/d -config-file=/bare -config-file=/empty.json', files).datacenter, 'd')
    assert.equal(config('-data-dir=/d -config-dir=/c -config-format=hcl', files).datacenter, 'c')
    const args = ['-data-dir=/d', '-hcl', 'datacenter = "h"', '-datacenter=f', '-hcl=ports { dns = 1 }']
    const configured = configure(args, files, false)
    assert.ok('config' in configured)
    assert.deepEqual([configured.config.datacenter, configured.config.ports.dns], ['h', 1])
    matchSnapshot(errors('-data-dir=/d -config-format=yaml'))
    assertMentions(errors('-data-dir=/d -hcl=x'), 'failed to parse -hcl: At 1:2: ')
  })

  it('the log may go to files and to syslog, too', () => {
    assert.deepEqual([config('-dev').logFile, config('-dev').syslog], [undefined, undefined])
    const args = '-dev -log-file=/l/ -log-rotate-bytes=9 -log-rotate-duration=1h -log-rotate-max-files=-1 -syslog'
    const { logFile, syslog } = config(args)
    assert.deepEqual([logFile, syslog], [{ path: '/l/', bytes: 9, every: 3_600_000, keep: -1 }, 'LOCAL0'])
    const files = fakeHost({ '/s.json': '{"syslog_facility":"local9","log_rotate_duration":"1"}' })
    const found = errors('-dev -config-file=/s.json', files)
    assertMentions(found, 'syslog_facility', 'log_rotate_duration')
    matchSnapshot(found)
  })

  it('waits of blocking queries, outputs of checks, who may write, and a second domain', () => {
    const plain = config('-dev')
    assert.deepEqual(
      [plain.waits, plain.outputs, plain.alternateDomain],
      [{ default: 300_000, max: 600_000 }, { max: 4096, discard: false }, ''],
    )
    const args =
      '-dev -default-query-time=1s -max-query-time=2s -check_output_max_size=9 -alt-domain=Other. -allow-write-http-from=10.0.0.0/8'
    const read = config(args)
    assert.deepEqual(
      [read.waits, read.outputs.max, read.alternateDomain, read.http.writers],
      [{ default: 1000, max: 2000 }, 9, 'other', ['10.0.0.0/8']],
    )
    assert.match(errors('-dev -check_output_max_size=0').join(), /^check_output_max_size must be positive/)
  })

  it('metadata of the node is what Consul takes', () => {
    assert.deepEqual(errors('-data-dir=/d -node-meta=a.b:1 -node-meta=consul-x:1'), [
      "node_meta invalid: Couldn't load metadata pair ('a.b', '1'): Key contains invalid characters",
      "node_meta invalid: Couldn't load metadata pair ('consul-x', '1'): Key prefix 'consul-' is reserved for internal use",
    ])
  })

  it('two services on one port are a mistake', () => {
    const found = errors('-data-dir=/d -http-port=8300')
    assertMentions(found, 'ports.server', 'ports.http', 8300)
    matchSnapshot(found)
  })

  it('words of former Consuls are accepted with a warning', () => {
    const read = config('-data-dir=/d -dc=dc9 -atlas=x -grpc-port=8502')
    assert.equal(read.datacenter, 'dc9')
    assert.equal(read.warnings.length, 3)
  })

  it('the web page is on, and is set as in any version of Consul', () => {
    const page = (hcl: string, flags = '') => {
      const { web, warnings } = config(`-data-dir=/d -config-file=/c.hcl${flags}`, fakeHost({ '/c.hcl': hcl }))
      return { web, warnings }
    }
    const web = { root: '/ui/', folder: undefined, hostNames: [], dashboard: undefined }
    for (const on of ['', 'ui = true', 'ui_config { enabled = true }'])
      assert.deepEqual(page(on), { web, warnings: [] }, on)
    for (const off of ['ui = false', 'ui_config { enabled = false }']) assert.equal(page(off).web, undefined, off)
    assert.equal(page('', ' -ui=false').web, undefined)
    assert.equal(page('ui_content_path = "consul"').web?.root, '/consul/')
    assert.deepEqual(page('ui_config { dir = "/p" content_path = "/a/b/" }', ' -ui-host-name=Page.LAN.').web, {
      ...web,
      root: '/a/b/',
      folder: '/p',
      hostNames: ['page.lan'],
    })
  })

  it('a path or a dashboard that cannot be is named, and the page is served all the same', () => {
    for (const wrong of [
      'ui_content_path = "/v1/"',
      'ui_config { dashboard_url_templates { service = "javascript:1" } }',
    ]) {
      const { web, warnings } = config('-data-dir=/d -config-file=/c.hcl', fakeHost({ '/c.hcl': wrong }))
      assert.deepEqual([web?.root, web?.dashboard, warnings.length], ['/ui/', undefined, 1], wrong)
      matchSnapshot(warnings)
    }
  })

  it('-dev needs nothing else', () => {
    const read = config('-dev')
    assert.deepEqual([read.server, read.bootstrap, read.dataDir, read.bind], [true, true, undefined, '127.0.0.1'])
  })

  it('telemetry is off by default; invalid addresses and filter rules are mistakes', () => {
    const read = (telemetry: object) => fakeHost({ '/t.json': JSON.stringify({ telemetry }) })
    assert.deepEqual(config('-dev').telemetry, {
      prometheusRetention: 0,
      prefix: 'consul',
      disableHostname: false,
      statsd: undefined,
      statsite: undefined,
      filterDefault: true,
      prefixFilter: [],
    })
    const given = { prometheus_retention_time: '60s', statsd_address: 'stats', statsite_address: '[::1]:9' }
    const { prometheusRetention, statsd, statsite } = config('-dev -config-file=/t.json', read(given)).telemetry
    assert.deepEqual(
      [prometheusRetention, statsd, statsite],
      [60_000, { host: 'stats', port: 8125 }, { host: '::1', port: 9 }],
    )
    const found = errors(
      '-dev -config-file=/t.json',
      read({ statsd_address: 'a b', prefix_filter: ['raft'], dogstatsd: 'x' }),
    )
    assertMentions(
      found,
      'invalid config key telemetry.dogstatsd',
      'telemetry.statsd_address',
      'telemetry.prefix_filter',
    )
    matchSnapshot(found)
  })

  it('options for Datadog and cloud auto-join get a message with the alternative', () => {
    const telemetry = { dogstatsd_addr: '127.0.0.1:8125', dogstatsd_tags: ['a:b'], circonus_api_token: 'x' }
    const given = fakeHost({ '/t.json': JSON.stringify({ telemetry }) })
    const { warnings } = config('-dev -config-file=/t.json', given)
    assertMentions(warnings, 'telemetry.dogstatsd_addr', 'telemetry.statsd_address')
    matchSnapshot(warnings)
    const cloud = fakeHost({ '/c.json': '{"retry_join":["provider=aws tag_key=a tag_value=b"]}' })
    matchSnapshot(errors('-dev -config-file=/c.json', cloud))
  })

  it('help names every flag', () => {
    const configured = configure(['-help'], fakeHost(), false)
    assert.ok('help' in configured)
    for (const flag of ['-server', '-bootstrap-expect=', '-rpc-port=', '-config-dir=', '-dev']) {
      assert.ok(configured.help.includes(`  ${flag}`), flag)
    }
  })

  it('help has flags by task, with their defaults', () => {
    const configured = configure(['-help'], fakeHost(), false)
    assert.ok('help' in configured)
    matchSnapshot(/\n\n(.+:\n {2}-domain=<value> .*\bconsul\b.*)\n/.exec(configured.help)?.[1]?.replace(/> +/, '>  '))
    assert.doesNotMatch(configured.help, /:\n\n|undefined/)
  })

  it('services and checks of all files add up, and programs of theirs are off unless allowed', () => {
    const files = {
      '/c/a.json': '{"service":{"name":"a"},"check":{"name":"c","args":["x"],"interval":"1s"}}',
      '/c/b.json': '{"services":[{"name":"b"}],"enable_local_script_checks":true}',
    }
    const { definitions, scripts, warnings } = config('-data-dir=/d -config-dir=/c', fakeHost(files))
    assert.deepEqual(
      definitions.services.map(({ service }) => service.name),
      ['a', 'b'],
    )
    assert.deepEqual([definitions.checks.length, scripts], [1, { files: true, remote: false }])
    assert.deepEqual(warnings, [])
    const remote = config('-data-dir=/d -enable-script-checks')
    assert.deepEqual(remote.scripts, { files: true, remote: true })
    assertMentions(remote.warnings, 'enable_script_checks')
    matchSnapshot(remote.warnings)
    const [error] = errors('-data-dir=/d -config-file=/c/a.json', fakeHost(files))
    assert.match(error ?? '', /^failed to parse \/c\/a\.json: check \("c"\): Scripts are disabled/)
  })
})

describe('read_replica', () => {
  it('has two flags and two keys, and is valid with the options of a first server', () => {
    for (const words of [
      '-read-replica',
      '-non-voting-server',
      '-hcl=read_replica=true',
      '-hcl=non_voting_server=true',
    ]) {
      assert.equal(config(`-data-dir=/d -server -bootstrap-expect=1 ${words}`).readReplica, true, words)
    }
    assert.equal(config('-data-dir=/d -server').readReplica, false)
  })

  it('gets a warning on a client, and an error in dev mode', () => {
    const { readReplica, warnings } = config('-data-dir=/d -read-replica')
    assert.equal(readReplica, false)
    assertMentions(warnings, 'read_replica', 'server')
    assert.throws(() => config('-dev -read-replica'), /read_replica/)
  })
})

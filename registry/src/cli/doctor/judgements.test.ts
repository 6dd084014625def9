/** The judgements of the checks, without a host. `test/doctor` has whole hosts. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import type { CheckShape } from '../../client/client.ts'
import { judgeAddress } from './address-check.ts'
import { judgeConfiguration } from './configuration-check.ts'
import { judgeOwner } from './data-folder.ts'
import { judgeDns, publishedDns } from './dns-check.ts'
import { isRegistrator, judgeDocker } from './docker-check.ts'
import type { Finding } from './finding.ts'
import { judgeClocks, judgeOpenApi, judgeOpenFiles } from './host-check.ts'
import { listeningSockets } from './listening-sockets.ts'
import { judgeKeys } from './members-check.ts'
import { collides, judgePorts } from './ports-check.ts'
import { judgeNames, remedyFor } from './services-check.ts'
import { judgeSpeed } from './speed-check.ts'

const statuses = (findings: readonly Finding[]) => findings.map(({ status }) => status)

describe('the checks of doctor', () => {
  it('ports: the kernel names sockets in hexadecimal, and a wildcard takes all addresses', () => {
    const tables: Record<string, string> = {
      '/proc/net/tcp': `head
   0: 0100007F:2134 00000000:0000 0A 00000000:00000000 00:00000000 00000000 0 0 4711 1
   1: 0100007F:2135 0100007F:1234 01 00000000:00000000 00:00000000 00000000 0 0 4712 1`,
      '/proc/net/udp6': `head
   9: 00000000000000000000000001000000:0035 00000000000000000000000000000000:0000 07 0:0 00:0 0 0 0 4713 2`,
    }
    const [http, dns, ...more] = listeningSockets((path) => tables[path] ?? '')
    assert.deepEqual(http, { protocol: 'tcp', inode: '4711', host: '127.0.0.1', port: 8500 })
    assert.deepEqual(dns, { protocol: 'udp', inode: '4713', host: '::1', port: 53 })
    assert.deepEqual(more, [])
    const port = (host: string, protocol: 'tcp' | 'udp' = 'tcp') => ({ protocol, host, port: 53 })
    assert.ok(collides(port('127.0.0.1'), port('0.0.0.0')))
    assert.ok(!collides(port('127.0.0.1'), port('172.17.0.1')))
    assert.ok(!collides(port('127.0.0.1'), port('127.0.0.1', 'udp')))
  })

  it('ports: what to do depends on what has them', () => {
    const port = { protocol: 'tcp' as const, host: '10.0.0.1', port: 8300, option: '-server-port' }
    const taken = (name?: string) =>
      judgePorts([port], [{ port, owner: name === undefined ? undefined : { pid: 7, name } }])[0]
    assert.equal(taken('nginx')?.command, 'kill 7')
    assert.equal(taken('docker-proxy')?.command, 'docker ps --filter publish=8300')
    matchSnapshot(taken('dnsmasq')?.advice)
    assert.match(taken()?.command ?? '', /^sudo ss/)
    assert.deepEqual(statuses(judgePorts([port], [])), ['ok'])
  })

  it('address: one that is not of the host is right where others get through', () => {
    const facts = {
      advertised: '203.0.113.1',
      own: ['10.0.0.1'],
      candidates: ['10.0.0.1'],
      name: 'host1',
      heard: undefined,
      isContained: false,
    }
    assert.match(judgeAddress(facts)[0]?.advice ?? '', /-advertise=10\.0\.0\.1/)
    assert.deepEqual(statuses(judgeAddress({ ...facts, heard: true })), ['ok'])
    // In a container.
    assert.deepEqual(statuses(judgeAddress({ ...facts, isContained: true })), ['skipped'])
    assert.deepEqual(statuses(judgeAddress({ ...facts, own: ['203.0.113.1'], heard: false })), ['error'])
  })

  it('configuration: warnings, and options that count at the next start only', () => {
    const source = { words: ['-config-dir=/etc/rollcall'], isRunning: true }
    const facts = {
      source,
      errors: [],
      warnings: [],
      options: { now: { LogLevel: 'INFO' }, running: { LogLevel: 'INFO' } },
    }
    assert.deepEqual(statuses(judgeConfiguration(facts)), ['ok'])
    const changed = judgeConfiguration({ ...facts, options: { ...facts.options, now: { LogLevel: 'WARN' } } })
    assertMentions(changed[0]?.text, 'LogLevel')
    matchSnapshot(judgeConfiguration({ ...facts, errors: ['bad'] })[0]?.advice)
  })

  it('members and speed: keys that some lack, servers that hardly follow, an agent that is late', () => {
    const [lacking] = judgeKeys([{ Keys: { a: 3, b: 1 }, NumNodes: 3 }])
    assertMentions(lacking?.text, 2)
    matchSnapshot(lacking?.text)
    assert.deepEqual(judgeKeys([{ Keys: { a: 3 }, NumNodes: 3 }]), [])
    const server = {
      ...{ ID: '', Address: '', LastTerm: 1, Voter: true, StableSince: '' },
      LastContact: '0s',
      SerfStatus: 'alive',
    }
    const Servers = [
      { ...server, Name: 'host1', Leader: true, Healthy: true, LastIndex: 900 },
      { ...server, Name: 'host2', Leader: false, Healthy: false, LastIndex: 100, LastContact: '3s' },
    ]
    const health = { Healthy: false, FailureTolerance: 0, Servers }
    const [behind, late] = judgeSpeed({ health, delay: 900 })
    assertMentions(behind?.text, 'host2', '3s', 800)
    assertMentions(late?.text, 900)
    matchSnapshot([behind?.text, late?.text])
    assert.deepEqual(statuses(judgeSpeed({ health: undefined, delay: 1 })), ['skipped'])
    // Consul answers null right after its start.
    const unknown = { ...health, Servers: null as unknown as [] }
    assert.deepEqual(statuses(judgeSpeed({ health: unknown, delay: 1 })), ['skipped'])
  })

  it('dns: a host whose own resolver knows no names of the cluster is no fault, and a silent one is', () => {
    const at = (address: string, outcome: 'answers' | 'unknown' | 'silent') => ({ address, outcome })
    const facts = {
      name: 'consul.service.consul',
      agent: at('127.0.0.1:8600', 'answers'),
      docker: undefined,
      needsTokens: false,
      recursors: [],
    }
    assert.deepEqual(statuses(judgeDns({ ...facts, resolvers: [at('10.0.0.2:53', 'unknown')] })), ['ok', 'ok'])
    assert.deepEqual(statuses(judgeDns({ ...facts, resolvers: [at('10.0.0.2:53', 'silent')] })), ['warning'])
    const astray = { ...at('10.0.0.2:53', 'answers'), found: ['192.0.2.1'] }
    const [foreign] = judgeDns({ ...facts, resolvers: [astray] })
    assertMentions(foreign?.text, '192.0.2.1')
    matchSnapshot(foreign?.text)
    const dead = { ...facts, resolvers: [at('10.0.0.2:53', 'unknown')], recursors: [at('8.8.8.8:53', 'silent')] }
    assertMentions(judgeDns(dead)[0]?.advice, '10.0.0.2')
    const itself = judgeDns({ ...dead, resolvers: [at('172.17.0.1:53', 'answers')] })
    assert.doesNotMatch(itself[0]?.advice ?? '', /172\.17\.0\.1/)
    matchSnapshot(itself[0]?.advice)
    assert.deepEqual(statuses(judgeDns({ ...facts, resolvers: [at('127.0.0.11:53', 'silent')] })), ['ok'])
    matchSnapshot(judgeDns({ ...facts, resolvers: [], failsOutside: true })[0]?.text)
    const spare = { ...facts, resolvers: [], recursors: [at('10.0.0.2:53', 'answers'), at('8.8.8.8:53', 'silent')] }
    assert.deepEqual(statuses(judgeDns(spare)), ['ok', 'ok'])
    assert.deepEqual(statuses(judgeDns({ ...spare, recursors: spare.recursors.toReversed() })), ['warning'])
    assert.deepEqual(statuses(judgeDns({ ...facts, resolvers: [], agent: at('127.0.0.1:8600', 'silent') })), ['error'])
  })

  it('dns: the address for containers is where Docker publishes port 53', () => {
    const socket = (host: string, port = 53) => ({ protocol: 'udp' as const, host, port })
    assert.equal(publishedDns([socket('127.0.0.53'), socket('10.0.0.1', 8301), socket('172.17.0.1')]), '172.17.0.1')
    assert.equal(publishedDns([socket('0.0.0.0'), socket('127.0.0.1')]), undefined)
  })

  it('services: the command ends a maintenance, or renews a TTL check, of a service that is registered here', () => {
    const check = (more: Partial<CheckShape>): CheckShape => ({
      ...{ Node: 'host1', CheckID: 'service:web', Name: '', Status: 'critical', Notes: '', Output: '' },
      ...{ ServiceID: 'web 1', ServiceName: 'web', Type: 'ttl' },
      ...more,
    })
    const remedy = (...checks: CheckShape[]) =>
      remedyFor({ ID: 'dead/services/web', Detail: '' }, checks, 'http://a').command
    assert.equal(remedy(check({ CheckID: '_service_maintenance:web 1' })), "registry maint -disable -service='web 1'")
    assert.equal(remedy(check({})), 'curl -X PUT http://a/v1/agent/check/pass/service%3Aweb')
    assert.equal(remedy(check({ ServiceName: 'other' })), undefined)
    assert.deepEqual(judgeNames(['web', 'web-1', 'distributed_app', 'a'.repeat(63)]), [])
    assert.match(judgeNames(['my web'])[0]?.advice ?? '', /"my-web"/)
    assert.deepEqual(statuses(judgeNames(['my.web', 'a'.repeat(64)])), ['warning', 'warning'])
  })

  it('docker: containers that should be services, and a registrator that cannot make them so', () => {
    const container = {
      id: 'a',
      name: 'web',
      image: 'web',
      isRunning: true,
      isPublished: true,
      settings: [] as string[],
    }
    const facts = {
      ...{ socket: { path: '/run/docker.sock', group: 105 }, failure: undefined, containers: [container] },
      ...{ registrators: [{ pid: 7, mayUseSocket: true, hasOwnRules: false }], registered: new Set<string>() },
    }
    assert.match(judgeDocker(facts)[0]?.command ?? '', /registrator explain web$/)
    assert.deepEqual(statuses(judgeDocker({ ...facts, registered: new Set('a') })), ['ok'])
    const explicit = [{ pid: 7, mayUseSocket: true, hasOwnRules: true }]
    assert.deepEqual(statuses(judgeDocker({ ...facts, registrators: explicit })), ['ok'])
    const ignored = { ...container, settings: ['SERVICE_IGNORE'] }
    assert.deepEqual(statuses(judgeDocker({ ...facts, containers: [ignored] })), ['ok'])
    const barred = judgeDocker({ ...facts, registrators: [{ pid: 7, mayUseSocket: false, hasOwnRules: false }] })
    assert.match(barred[0]?.advice ?? '', /DOCKER_GID=105/)
    const stopped = { ...container, name: 'registrator-1', isRunning: false }
    const dead = judgeDocker({ ...facts, containers: [stopped], registrators: [], registered: new Set('a') })
    assert.equal(dead[0]?.command, 'docker start registrator-1')
    assert.deepEqual(statuses(judgeDocker({ ...facts, registrators: [] })), ['skipped'])
    assert.ok(isRegistrator(['node', '/usr/local/lib/rollcall/registrator.mjs', '-ip=10.0.0.1']))
    assert.ok(!isRegistrator(['/usr/bin/registrator', 'explain', 'web']))
    assert.ok(!isRegistrator(['sh', '/usr/local/bin/registrator']))
  })

  it('host: clocks apart, few open files, a folder of another user, an API that is open to all', () => {
    const behind = ['host2', 'host3'].map((Node) => ({ Node, Ahead: -3600 }))
    const clocks = [behind, [{ Node: 'host2', Ahead: 10 }]].map((offsets) => judgeClocks(offsets)[0]?.text)
    assertMentions(clocks[0], 'host2', '60 min')
    assertMentions(clocks[1], 'host2', '10 s')
    matchSnapshot(clocks)
    assert.deepEqual(judgeClocks([{ Node: 'host2', Ahead: 1 }]), [])
    assert.deepEqual(statuses(judgeOpenFiles(1024)), ['warning'])
    const folder = { path: '/data', user: 'rollcall', owner: 0 }
    assert.equal(judgeOwner({ ...folder, barred: '/data/raft' })[0]?.command, 'chown -R rollcall: /data')
    assert.deepEqual(statuses(judgeOwner({ ...folder, barred: undefined })), ['ok'])
    const [asRoot] = judgeOwner({ path: '/data', user: 'root', barred: '/data', owner: 10001 })
    assert.deepEqual([asRoot?.status, asRoot?.command], ['skipped', undefined])
  })

  it('host: an API that is open to the internet is a fault, and in a private network the default', () => {
    const open = { port: 8500, hosts: ['0.0.0.0'], own: ['127.0.0.1', '10.0.0.1', '203.0.113.7', '2001:db8::7'] }
    const unprotected = { needsTokens: false, stage: 0 }
    const [finding] = judgeOpenApi(open, unprotected)
    assertMentions(finding?.text, '203.0.113.7')
    matchSnapshot(finding?.text)
    assert.match(finding?.advice ?? '', /-client=127\.0\.0\.1/)
    assert.match(judgeOpenApi(open, unprotected, true)[0]?.advice ?? '', /HTTP_BIND/)
    assert.match(judgeOpenApi(open, { ...unprotected, stage: 4 })[0]?.advice ?? '', /-require-tokens/)
    assert.deepEqual(judgeOpenApi(open, { ...unprotected, stage: 5 }), [])
    assert.deepEqual(statuses(judgeOpenApi(open, { ...unprotected, checksSources: true })), ['ok'])
    assert.deepEqual(judgeOpenApi(open, { ...unprotected, needsTokens: true }), [])
    assert.deepEqual(judgeOpenApi({ ...open, hosts: ['127.0.0.1', '::1'] }, unprotected), [])
    const own = ['10.0.0.1', '172.31.0.1', '192.168.1.1', '100.64.0.1', '169.254.0.1', 'fd00::1', 'fe80::1']
    assert.deepEqual(statuses(judgeOpenApi({ ...open, hosts: ['::'], own }, unprotected)), ['ok'])
    for (const host of ['172.32.0.1', '100.128.0.1', '2001:db8::1']) {
      assert.deepEqual(statuses(judgeOpenApi({ ...open, hosts: [host], own }, unprotected)), ['warning'], host)
    }
  })
})

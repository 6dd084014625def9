/** A cluster that is protected from its first start, and hosts that join it. */

import assert from 'node:assert/strict'
import { Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { loadFounding } from '../../src/agent/security/founding.ts'
import { loadIdentity, saveIdentity } from '../../src/agent/security/host-identity.ts'
import { certificateNames } from '../../src/agent/security/identity-grants.ts'
import {
  type CertificateAuthority,
  createCertificateAuthority,
  issueCertificate,
  newPrivateKey,
} from '../../src/certificates/certificate-authority.ts'
import { certificateFacts } from '../../src/certificates/certificate-facts.ts'
import { certificateMaker } from '../../src/daemon/certificate-maker.ts'
import { NodeDisk } from '../../src/io/node-disk.ts'
import { networkEntry, tunnelHost, wireGuardKey } from '../store/network-samples.ts'
import { Cluster, freshAddresses, type Host, Process, run, until } from './cluster.ts'

describe('a cluster that begins protected', () => {
  const cluster = new Cluster(4)
  const [first, second, observer, late] = cluster.hosts as [Host, Host, Host, Host]
  const tokenFile = (host: Host, name: string) => join(host.dataDir, 'security/tokens', name)
  let management = ''
  let authority: CertificateAuthority | undefined
  const ask = (host: Host, secret: string, ...words: string[]) =>
    run(words, undefined, { CONSUL_HTTP_ADDR: `${host.address}:8500`, CONSUL_HTTP_TOKEN: secret })
  /** As the operator. */
  const manage = (host: Host, ...words: string[]) => ask(host, management, ...words)
  const joinToken = async (...words: string[]) => {
    const { code, output } = await manage(first, 'secure', 'join-token', '-token-only', ...words)
    assert.equal(code, 0, output)
    return output.trim()
  }
  const joinAs = (host: Host, token: string, address = first.address) =>
    run(['secure', 'join', `-data-dir=${host.dataDir}`, `-node=${host.name}`, address, token])

  before(async () => {
    const { code, output } = await run(['secure', 'init', `-data-dir=${first.dataDir}`, `-node=${first.name}`])
    assert.equal(code, 0, output)
    management = /Management token.*: (\S+)/.exec(output)?.[1] ?? ''
    const disk = await NodeDisk.open(first.dataDir)
    authority = (await loadFounding(disk))?.authority
    await disk.close()
    first.start('-server', '-bootstrap-expect=3')
    await until('the tokens of the first host', () => existsSync(tokenFile(first, 'registrator')), 45_000)
  })
  after(() => cluster.end())

  it('refuses requests without a token from its first moment on', async () => {
    await assert.rejects(first.put('a', 'b'), /403/)
    await assert.rejects(first.http('PUT', '/v1/acl/bootstrap'), /403 .*no longer allowed/)
    assert.equal((await manage(first, 'kv', 'put', 'a', 'b')).code, 0)
    assert.doesNotMatch(first.process?.output ?? '', new RegExp(management))
    assert.equal(existsSync(join(first.dataDir, 'security/founding.json')), false)
  })

  it('tells a user without a token how to pass one, and does not exit with status 0', async () => {
    for (const words of ['status', 'status -format=json', 'what-if']) {
      const { code, output } = await ask(first, '', ...words.split(' '))
      assert.equal(code, 1, output)
      assertMentions(output, 'CONSUL_HTTP_TOKEN', '-token', 'management token')
      if (words === 'what-if') assertMentions(output, first.name, 'permission')
    }
  })

  it('lets servers and clients in with their tokens, each as often as it says', async () => {
    for (const [host, flags, words] of [
      [second, [], ['-server']],
      [observer, ['-client'], []],
    ] as const) {
      const token = await joinToken(...flags)
      const { code, output } = await joinAs(host, token)
      assert.equal(code, 0, output)
      host.start(...words, `-retry-join=${first.address}`)
      await until(
        `${host.name} follows`,
        async () =>
          (await ask(host, readFileSync(tokenFile(host, 'agent'), 'utf8').trim(), 'members')).output.includes(
            host.name,
          ),
        45_000,
      )
      const again = await joinAs(late, token)
      assert.equal(again.code, 1)
      matchSnapshot(cluster.portable(again.output))
    }
    await until('all are members', async () => (await manage(observer, 'members')).output.match(/alive/g)?.length === 3)
    const { output } = await manage(observer, 'kv', 'get', 'a')
    assert.match(output, /b/)
  })

  it('finds names for programs of the host, and gives them tokens of their own', async () => {
    const dns = new Resolver()
    dns.setServers([`${observer.address}:8600`])
    await until('both servers', async () => (await dns.resolve4('consul.service.consul')).length === 2)
    for (const host of [first, second, observer]) {
      // Before its first leader the first host has no token.
      const output = host.process?.output ?? ''
      const following = /\[INFO\] security: .*stage=/.exec(output) ?? assert.fail(output)
      assert.doesNotMatch(output.slice(following.index), /blocked by ACLs/)
    }
    const token = readFileSync(tokenFile(observer, 'distributed_client'), 'utf8').trim()
    const response = await fetch(`http://${observer.address}:8500/v1/catalog/service/consul`, {
      headers: { 'X-Consul-Token': token },
    })
    assert.equal(((await response.json()) as unknown[]).length, 2)
  })

  it("accepts Traefik's token only on its own host, and only for reading the catalog", async () => {
    const token = readFileSync(tokenFile(second, 'proxy'), 'utf8').trim()
    assert.match((await ask(second, token, 'catalog', 'services')).output, /^consul$/m)
    assert.equal((await ask(second, token, 'kv', 'get', 'a')).code, 1)
    assert.match((await ask(first, token, 'catalog', 'services')).output, /ACL not found/)
  })

  it('lets agents note which messages they have sent, also where their policy was made by a former release', async () => {
    const note = async () => (await ask(second, agentToken, 'kv', 'put', '_rollcall/notify/agents/host2', '{}')).code
    const agentToken = readFileSync(tokenFile(second, 'agent'), 'utf8').trim()
    assert.equal(await note(), 0)
    const read = ['acl', 'policy', 'read', '-name=rollcall-agent']
    const former = JSON.parse((await manage(first, ...read, '-format=json')).output) as { ID: string; Rules: string }
    const rules = former.Rules.replace(/^key_prefix.*\n/m, '')
    assert.notEqual(rules, former.Rules)
    const { code, output } = await manage(first, 'acl', 'policy', 'update', `-id=${former.ID}`, `-rules=${rules}`)
    assert.equal(code, 0, output)
    await until('the rule again', async () => (await manage(first, ...read)).output.includes('_rollcall/notify/'))
    await until('a note', async () => (await note()) === 0)
  })

  it('names are answered from a copy while an agent is replaced', async () => {
    const [address] = freshAddresses(1)
    const data = [`-data-dir=${second.dataDir}`, `-token-file=${tokenFile(second, 'agent')}`]
    const standby = new Process([
      'dns-standby',
      ...data,
      `-http-addr=${second.address}:8500`,
      `-listen=${address}:8653`,
    ])
    try {
      await standby.shows(/\[dns-ready\]/, 45_000)
    } finally {
      await standby.signal('SIGTERM')
    }
  })

  it('refuses hosts in words that say what to do, and never repeats the token', async () => {
    const token = await joinToken('-uses=5')
    const [role, secret = '', fingerprint = ''] = token.split('.')
    const foreign = `${role}.${secret}.${fingerprint.replace(/^./, (digit) => (digit === '0' ? '1' : '0'))}`
    const namesake = () =>
      run(['secure', 'join', `-data-dir=${late.dataDir}`, `-node=${second.name}`, first.address, token])
    const short = await joinToken('-ttl=1ms')
    for (const attempt of [
      () => joinAs(late, foreign),
      () => joinAs(late, token, late.address),
      () => joinAs(late, token, observer.address),
      () => joinAs(late, token.slice(0, -2)),
      namesake,
      () => joinAs(late, short),
    ]) {
      const { code, output } = await attempt()
      assert.equal(code, 1)
      assert.ok(!output.includes(secret), output)
      matchSnapshot(cluster.portable(output).replace(/\b[0-9a-f]{16,}\b/g, '<fingerprint>'))
    }
  })

  it('keeps others out of the connections between its hosts', async () => {
    const stranger = late.start('-server', `-retry-join=${first.address}`)
    await stranger.shows(/Join failed/)
    assert.doesNotMatch((await manage(first, 'members')).output, /host4/)
  })

  /** As if the host had been off for two months. @param issuer default: not the authority of the cluster */
  const outdate = async (host: Host, issuer?: CertificateAuthority, changes: { agentToken?: string } = {}) => {
    await host.process?.signal('SIGTERM')
    const disk = await NodeDisk.open(host.dataDir)
    const identity = await loadIdentity(disk)
    assert.ok(identity !== undefined)
    const now = Date.now() - 60 * 86_400_000
    const key = newPrivateKey()
    const dnsNames = certificateNames({ node: host.name, role: 'client', datacenter: 'dc1', domain: 'consul' })
    const certificate = await issueCertificate(issuer ?? (await createCertificateAuthority({ days: 3650, now })), {
      ...{ key, commonName: host.name, dnsNames, addresses: [] },
      ...{ usages: ['server', 'client'], days: 14, now },
    })
    await saveIdentity(disk, { ...identity, ...changes, tls: { ...identity.tls, certificate, key } })
    await disk.close()
  }

  it('a server whose certificate has expired makes itself a new one', async () => {
    await outdate(second)
    second.start('-server', `-retry-join=${first.address}`)
    await until('a write there', async () => (await manage(second, 'kv', 'put', 'back', 'b')).code === 0, 45_000)
  })

  it('another agent gets the successor of its certificate from a server', async () => {
    await outdate(observer, authority)
    observer.start(`-retry-join=${first.address}`)
    await until('a read there', async () => (await manage(observer, 'kv', 'get', 'back')).output === 'b\n', 45_000)
  })

  it('without a token of its own host it is told to join again, and comes back with a new token', async () => {
    await outdate(observer, authority, { agentToken: readFileSync(tokenFile(second, 'agent'), 'utf8').trim() })
    const told = observer.start(`-retry-join=${first.address}`)
    // The reason precedes the advice. Until gossip has found a server, the reason is not the agent's token.
    await told.showsLine('[WARN] security:', /token.*registry secure join-token -client/)
    await told.signal('SIGTERM')
    const token = await joinToken('-client')
    const { code, output } = await joinAs(observer, token)
    assert.equal(code, 0, output)
    observer.start(`-retry-join=${first.address}`)
    await until('a read there', async () => (await manage(observer, 'kv', 'get', 'back')).output === 'b\n', 45_000)
  })

  it('a rotation waits for a stopped client agent, which follows it also with an expired certificate', async () => {
    await outdate(observer, authority)
    await first.http('PUT', `/v1/rollcall/security/rotation?token=${management}`)
    observer.start(`-retry-join=${first.address}`)
    for (const flags of [[], ['-retire']]) assert.equal((await manage(first, 'secure', 'rotate', ...flags)).code, 0)
    assert.equal((await manage(observer, 'kv', 'get', 'back')).output, 'b\n')
  })
})

describe('a host that joins the tunnel', () => {
  const cluster = new Cluster(2)
  const [first, nas] = cluster.hosts as [Host, Host]
  const forwarder = createServer((socket) => pipeline(socket, connect(8501, first.address), socket, () => {}))
  let management = ''
  let token = ''
  const renewToken = async () => {
    const made = await first.http('PUT', `/v1/rollcall/security/join-token?token=${management}`)
    token = ((await made.json()) as { Token: string }).Token
  }
  const joinWith = (...flags: string[]) => {
    const address = `127.0.0.1:${(forwarder.address() as AddressInfo).port}`
    return run(['secure', 'join', `-data-dir=${nas.dataDir}`, '-node=nas', ...flags, address, token])
  }

  before(async () => {
    const { output } = await run(['secure', 'init', `-data-dir=${first.dataDir}`, `-node=${first.name}`])
    management = /Management token.*: (\S+)/.exec(output)?.[1] ?? ''
    first.start('-server', '-bootstrap')
    const tokenFile = join(first.dataDir, 'security/tokens/agent')
    await until('the token of the first host', () => existsSync(tokenFile), 45_000)
    const query = `?token=${readFileSync(tokenFile, 'utf8').trim()}`
    await first.http('PUT', `/v1/rollcall/network/host/${first.name}${query}`, JSON.stringify(tunnelHost(1)))
    await renewToken()
    await once(forwarder.listen(0, '127.0.0.1'), 'listening')
  })
  after(() => {
    forwarder.close()
    return cluster.end()
  })

  it('is told what is wrong with its options', async () => {
    const key = `-tunnel-key=${wireGuardKey(2)}`
    for (const flags of [
      [],
      ['-tunnel-port=4500'],
      ['-tunnel-key='],
      [key, '-tunnel-port=udp'],
      [key, '-tunnel-avoid=10.0.0.0/8'],
    ]) {
      const { code, output } = await joinWith(...flags)
      assert.equal(code, 1, output)
      matchSnapshot(cluster.portable(output.replace(/127\.0\.0\.1:\d+/, '<forwarder>')).split('\n')[0])
    }
  })

  it('then joins with the same token through a forwarder, and gets its peers and a certificate for its tunnel address', async () => {
    const { id: ID, name: Service, address: Address, port: Port, meta: Meta } = networkEntry('10.210.2.0', 9)
    const outside = { Node: 'old', Address, Service: { ID, Service, Address, Port, Meta } }
    await first.http('PUT', `/v1/catalog/register?token=${management}`, JSON.stringify(outside))
    const flags = [
      '-tunnel-port=4500',
      '-tunnel-endpoint=198.51.100.4:4501',
      '-tunnel-avoid=10.210.3.0/24,172.17.0.0/16',
    ]
    const { code, output } = await joinWith(`-tunnel-key=${wireGuardKey(2)}`, ...flags)
    assert.equal(code, 0, output)
    assert.match(output, / -advertise=10.210.4.1 -retry-join=10.210.1.1 -retry-join=192.0.2.7\n/)
    assert.deepEqual(JSON.parse(readFileSync(join(nas.dataDir, 'security/network-peers.json'), 'utf8')), {
      Host: 'nas',
      Hosts: [
        { Name: first.name, Subnet: '10.210.1.0/24', ...tunnelHost(1) },
        { Name: 'nas', Subnet: '10.210.4.0/24', ...tunnelHost(2, { Port: 4500, Endpoint: '198.51.100.4:4501' }) },
        { Name: 'old', Subnet: '10.210.2.0/24', ...tunnelHost(9, { Port, Endpoint: `${Address}:${Port}` }) },
      ],
      Outside: ['old'],
    })
    const disk = await NodeDisk.open(nas.dataDir)
    const identity = await loadIdentity(disk)
    await disk.close()
    assert.deepEqual(certificateFacts(identity?.tls.certificate ?? '').addresses, ['127.0.0.1', '10.210.4.1'])
  })

  it('gets the subnet that it asks for, unless another host has that subnet', async () => {
    await renewToken()
    const joinAt = (subnet: string) => joinWith(`-tunnel-key=${wireGuardKey(2)}`, `-tunnel-subnet=${subnet}`)
    assertMentions((await joinAt('10.210.9.1')).output, '10.210.9.1', '/24')
    assertMentions((await joinAt('10.210.1.0/24')).output, '10.210.1.0/24', first.name)
    assertMentions((await joinAt('10.211.9.0/24')).output, '-advertise=10.211.9.1 ')
  })

  it("keeps its identity if it has a cluster's data, and the token is from another cluster", async () => {
    await renewToken()
    const [identityFile, nodeFile] = [join(nas.dataDir, 'security/identity.json'), join(nas.dataDir, 'node.json')]
    const clusterId = crypto.randomUUID()
    const disk = await NodeDisk.open(nas.dataDir)
    const identity = (await loadIdentity(disk)) ?? assert.fail('no identity')
    const { certificate: authorities } = await certificateMaker.newAuthority()
    await saveIdentity(disk, { ...identity, tls: { ...identity.tls, authorities } })
    await disk.close()
    const before = readFileSync(identityFile, 'utf8')
    writeFileSync(nodeFile, JSON.stringify({ format: 1, id: crypto.randomUUID(), cluster: clusterId }))
    const { code, output } = await joinWith(`-tunnel-key=${wireGuardKey(2)}`)
    assert.equal(code, 1, output)
    assertMentions(output, clusterId, 'docs/guides/backup-and-recovery.md')
    assert.equal(readFileSync(identityFile, 'utf8'), before)
    rmSync(nodeFile)
    assertMentions((await joinWith(`-tunnel-key=${wireGuardKey(2)}`)).output, '-advertise=')
  })

  it('joins its own cluster again after a rotation that it has missed', async () => {
    const environment = { CONSUL_HTTP_ADDR: `${first.address}:8500`, CONSUL_HTTP_TOKEN: management }
    for (const flags of [[], ['-retire']]) await run(['secure', 'rotate', ...flags], undefined, environment)
    const [, clusterId] =
      /"cluster": ?"([^"]+)"/.exec(readFileSync(join(first.dataDir, 'node.json'), 'utf8')) ?? assert.fail('no cluster')
    const nodeFile = { format: 1, id: crypto.randomUUID(), cluster: clusterId }
    writeFileSync(join(nas.dataDir, 'node.json'), JSON.stringify(nodeFile))
    await renewToken()
    const { code, output } = await joinWith(`-tunnel-key=${wireGuardKey(2)}`)
    assert.equal(code, 0, output)
  })
})

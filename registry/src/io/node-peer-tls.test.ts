import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect } from 'node:net'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { until } from '../../../test/until.ts'
import { CertificateFiles, readCredentials } from '../../test/certificates/certificate-files.ts'
import type { Address } from '../model.ts'
import type { LogLevel, PeerProof } from './io.ts'
import { NodeNetwork } from './node-network.ts'
import type { RpcTlsSettings, TlsFiles } from './tls-settings.ts'

const text = (bytes: Uint8Array) => Buffer.from(bytes).toString('utf8')

describe('TLS between agents', () => {
  let ours: CertificateFiles
  let others: CertificateFiles
  const opened: NodeNetwork[] = []
  const halts: Error[] = []

  interface Agent {
    network: NodeNetwork
    log: string[]
    address: Address
    use(settings: (RpcTlsSettings & TlsFiles) | undefined): void
  }
  const open = async (settings?: RpcTlsSettings & TlsFiles, datacenter = 'dc1'): Promise<Agent> => {
    const log: string[] = []
    const write = (level: LogLevel, _area: string, message: string) => void (level === 'warn' && log.push(message))
    const read = (given: (RpcTlsSettings & TlsFiles) | undefined) => given && readCredentials(given)
    let credentials = read(settings)
    const network = await NodeNetwork.open(
      { rpc: { host: '127.0.0.1', port: 0 } },
      write,
      (reason) => halts.push(reason),
      {},
      { credentials: () => credentials, datacenter, domain: 'consul' },
    )
    opened.push(network)
    const use = (given: (RpcTlsSettings & TlsFiles) | undefined) => {
      credentials = read(given)
    }
    return { network, log, address: { host: '127.0.0.1', port: network.ports.rpc! }, use }
  }
  /** The server's view of a frame: the proof that came with it; or why the client's frame failed. */
  const exchange = (client: Agent, server: Agent, datacenter?: string) =>
    new Promise<PeerProof | 'nothing proved' | string>((resolve) => {
      server.network.onFrame('rpc', (bytes, reply, _from, proof) => {
        assert.equal(text(bytes), 'hello')
        reply(Buffer.from(JSON.stringify(proof ?? 'nothing proved')))
      })
      client.network.onFrame('rpc', (bytes) => resolve(JSON.parse(text(bytes))))
      client.network.onLost('rpc', (_to, reason) => resolve(reason.message))
      const to = datacenter === undefined ? server.address : { ...server.address, datacenter }
      client.network.frame('rpc', to, Buffer.from('hello'), (reason) => resolve(reason.message))
    })

  before(async () => {
    ours = await CertificateFiles.create()
    others = await CertificateFiles.create()
  })
  after(() => {
    ours.remove()
    others.remove()
  })
  afterEach(async () => {
    for (const network of opened.splice(0)) await network.close()
    assert.deepEqual(halts.splice(0), [])
  })

  const verified = { verifyOutgoing: true, verifyServerHostname: true }

  it('tells the receiver whether a server, a client or nobody in particular has sent a frame', async () => {
    const server = await open(await ours.settings('server.dc1.consul', verified))
    const asked = async (settings?: RpcTlsSettings & TlsFiles) => exchange(await open(settings), server)
    assert.deepEqual(await asked(await ours.settings('server.dc1.consul', verified)), {
      role: 'server',
      datacenter: 'dc1',
    })
    assert.deepEqual(await asked(await ours.settings('server.dc2.consul', verified)), {
      role: 'server',
      datacenter: 'dc2',
    })
    assert.deepEqual(await asked(await ours.settings('client.dc1.consul', verified)), { role: 'client' })
    assert.deepEqual(await asked(await ours.settings('server.dc1.consul.example', verified)), { role: 'client' })
    assert.equal(await asked(await ours.settings(undefined, verified)), 'nothing proved')
    assert.equal(await asked(), 'nothing proved')
    const foreign = { ...(await others.settings('server.dc1.consul', verified)), caFile: ours.caFile }
    assert.equal(await asked(foreign), 'nothing proved')
    assert.deepEqual(server.log, [])
  })

  it('sends nothing to a server whose certificate is not of the authority, expired, or for another name', async () => {
    const client = await ours.settings('client.dc1.consul', verified)
    const answer = async (settings: RpcTlsSettings & TlsFiles, datacenter?: string) => {
      const server = await open(settings)
      const agent = await open(client)
      const reason = await exchange(agent, server, datacenter)
      return [reason, agent.log[0]]
    }
    const unknown = 'x509: certificate signed by unknown authority'
    const [reason, ...more] = await answer(await others.settings('server.dc1.consul'))
    assert.equal(reason, unknown)
    matchSnapshot(more)
    const expired = { ...(await ours.settings(undefined)), ...(await ours.issue('server.dc1.consul', 20)) }
    assert.equal((await answer(expired))[0], 'x509: certificate has expired or is not yet valid')
    assert.equal(
      (await answer(await ours.settings('client.dc1.consul')))[0],
      'x509: certificate is valid for client.dc1.consul, localhost, not server.dc1.consul',
    )
    assert.equal(
      (await answer(await ours.settings('server.dc1.consul'), 'dc2'))[0],
      'x509: certificate is valid for server.dc1.consul, localhost, not server.dc2.consul',
    )
    assert.equal((await answer(await ours.settings(undefined)))[0], 'remote error: tls: unrecognized name')
  })

  it('without verify_server_hostname any certificate of the authority passes for that of a server', async () => {
    const server = await open(await ours.settings('client.dc1.consul'))
    const client = await open(await ours.settings('client.dc1.consul', { verifyOutgoing: true }))
    assert.deepEqual(await exchange(client, server), { role: 'client' })
  })

  it('verify_incoming refuses plain connections and unknown certificates, and both sides say why', async () => {
    const server = await open(await ours.settings('server.dc1.consul', { verifyIncoming: true }))
    const refused = async (settings: (RpcTlsSettings & TlsFiles) | undefined, theirs: RegExp, here: RegExp) => {
      const client = await open(settings)
      assert.match(String(await exchange(client, server)), theirs)
      assert.match(client.log.join('\n'), theirs)
      assert.match(server.log.join('\n'), here)
    }
    await refused(undefined, /accepts only TLS/, /^Non-TLS connection attempted with VerifyIncoming set$/m)
    const bare = await ours.settings(undefined, verified)
    await refused(bare, /client didn't provide a certificate/, /client didn't provide a certificate/)
    const foreign = { ...(await others.settings('client.dc1.consul', verified)), caFile: ours.caFile }
    await refused(foreign, /failed to verify client certificate: x509: /, /failed to verify client certificate/)
    assert.deepEqual(await exchange(await open(await ours.settings('client.dc1.consul', verified)), server), {
      role: 'client',
    })
  })

  it('verify_incoming lets in the certificate of a client host that ended within three months, and says that it ended', async () => {
    const server = await open(await ours.settings('server.dc1.consul', { verifyIncoming: true }))
    const asked = async (issuer: CertificateFiles, name: string, issued: number) =>
      exchange(
        await open({ ...(await ours.settings(undefined, verified)), ...(await issuer.issue(name, issued)) }),
        server,
      )
    const host = 'c1.client.dc1.consul'
    assert.deepEqual(await asked(ours, host, 95), { role: 'client', node: 'c1', hasEnded: true })
    for (const [issuer, name, issued] of [
      [ours, host, 105],
      [ours, host, -5],
      [others, host, 20],
      [ours, 'client.dc1.consul', 20],
      [ours, 'server.dc1.consul', 20],
    ] as const) {
      assert.match(String(await asked(issuer, name, issued)), /failed to verify client certificate/)
    }
  })

  it('an issuing authority is trusted without its root, and a certificate for servers alone is refused for that', async () => {
    const issuing = await ours.issuingAuthority('issuing')
    try {
      const server = await open(await issuing.settings('server.dc1.consul', { verifyIncoming: true }))
      const asked = async (issuer: CertificateFiles, usages?: ['server']) => {
        const pair = await issuer.issue('client.dc1.consul', 0, usages)
        return exchange(await open({ ...(await issuing.settings(undefined, verified)), ...pair }), server)
      }
      assert.deepEqual(await asked(issuing), { role: 'client' })
      assert.match(String(await asked(ours)), /signed by unknown authority/)
      assert.match(
        String(await asked(issuing, ['server'])),
        /x509: certificate specifies an incompatible key usage.*clientAuth/,
      )
    } finally {
      issuing.remove()
    }
  })

  it('new connections use new credentials', async () => {
    const server = await open()
    const client = await open(await ours.settings('client.dc1.consul', verified))
    assert.equal(await exchange(client, server), 'remote error: tls: unrecognized name')
    server.use(await ours.settings('server.dc1.consul'))
    assert.deepEqual(await exchange(client, server), { role: 'client' })
  })

  it('reports only refusals of the newest credentials that a server has accepted or refused', async () => {
    const settings = await ours.settings('server.dc1.consul', { verifyIncoming: true })
    const [first, second] = [await open(settings), await open(settings)]
    const client = await open(await others.settings(undefined, verified))
    const reasons = () => client.network.tlsRefusals().map(({ reason }) => reason)
    const unknown = 'x509: certificate signed by unknown authority'
    for (const server of [first, second]) await exchange(client, server)
    await until('both are noted', () => reasons().length === 2)

    client.use(await ours.settings(undefined, verified))
    assert.deepEqual(reasons(), [unknown, unknown])
    await exchange(client, first)
    await until('the new reason is noted', () => reasons()[0] !== unknown)
    const missing = "tls: client didn't provide a certificate"
    assert.deepEqual(reasons(), [missing])

    client.use(await ours.settings('client.dc1.consul', verified))
    assert.deepEqual(reasons(), [missing])
    assert.deepEqual(await exchange(client, first), { role: 'client' })
    assert.deepEqual(reasons(), [])
  })

  it('from plain to TLS step by step loses no frame, and none travels on a former connection', async () => {
    const certificates = await ours.settings('server.dc1.consul')
    const [server, client] = [await open(), await open()]
    const received: string[] = []
    const answers: string[] = []
    let replyLater = () => {}
    server.network.onFrame('rpc', (bytes, reply, _from, proof) => {
      received.push(`${text(bytes)}: ${proof?.role ?? 'nobody'}`)
      if (text(bytes) === 'long') replyLater = () => reply(bytes)
      else reply(bytes)
    })
    client.network.onFrame('rpc', (bytes) => answers.push(text(bytes)))
    const failures: Error[] = []
    client.network.onLost('rpc', (_to, reason) => failures.push(reason))
    const send = async (words: string) => {
      client.network.frame('rpc', server.address, Buffer.from(words), (reason) => failures.push(reason))
      await until(words, () => received.some((each) => each.startsWith(words)))
    }
    await send('open')
    await send('long')
    server.use(certificates)
    await send('certificates')
    client.use(await ours.settings('client.dc1.consul', verified))
    await send('outgoing')
    server.use({ ...certificates, verifyIncoming: true })
    await send('incoming')
    replyLater()
    await until('the answer to a request from before', () => answers.includes('long'))
    assert.deepEqual(failures, [])
    assert.deepEqual(received, [
      'open: nobody',
      'long: nobody',
      'certificates: nobody',
      'outgoing: client',
      'incoming: client',
    ])
  })

  it('verify_incoming ends open connections that prove nothing, at their next frame', async () => {
    const certificates = await ours.settings('server.dc1.consul')
    const server = await open(certificates)
    const plain = await open()
    const bare = await open(await ours.settings(undefined, verified))
    for (const client of [plain, bare]) assert.equal(await exchange(client, server), 'nothing proved')
    server.use({ ...certificates, verifyIncoming: true })
    assert.match(String(await exchange(plain, server)), /accepts only TLS/)
    assert.match(String(await exchange(bare, server)), /client didn't provide a certificate/)
  })

  for (const side of ['server', 'client'] as const) {
    it(`ends an open connection when the ${side} no longer trusts the authority of its peer`, async () => {
      const agents = {
        server: await open(await ours.settings('server.dc1.consul', { verifyIncoming: true })),
        client: await open(await ours.settings('client.dc1.consul', verified)),
      }
      assert.deepEqual(await exchange(agents.client, agents.server), { role: 'client' })
      let isLost = false
      agents.client.network.onLost('rpc', () => {
        isLost = true
      })
      agents[side].use(await others.settings(`${side}.dc1.consul`, { ...verified, verifyIncoming: true }))
      await until('the end of the connection', () => isLost, 3_000)
    })
  }

  it('closes a connection that does not finish its handshake', async () => {
    const server = await open(await ours.settings('server.dc1.consul', { handshakeTimeout: 50 }))
    for (const begun of [Buffer.alloc(0), Buffer.from([0x16, 3, 1])]) {
      const slow = connect(server.address)
      slow.write(begun)
      await once(slow.resume(), 'close')
    }
    assert.equal(server.log.length, 2)
  })
})

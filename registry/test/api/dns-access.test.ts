/** DNS with access control on, beside what Consul 1.8.7 answered for the same tokens. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { DnsAccess } from '../../src/agent/acl/dns-access.ts'
import { agentSources } from '../../src/dns/agent-sources.ts'
import { dnsDefaults, dnsSettings } from '../../src/dns/dns-options.ts'
import { dnsResponder, type Responder } from '../../src/dns/responder.ts'
import { decode, encode } from '../../src/formats/dns/codec.ts'
import { rcodes } from '../../src/formats/dns/message.ts'
import { Random } from '../../src/io/random.ts'
import type { Millis } from '../../src/model.ts'
import { Store } from '../../src/store/store.ts'
import { digQuery, recordText } from './dig.ts'
import { SingleNode } from './single-node.ts'

interface Recorded {
  dig: string
  status: string
  answer: string[]
}
const recorded: Record<'none' | 'node' | 'both' | 'default' | 'unknown', Recorded[]> = JSON.parse(
  readFileSync(new URL('../data/golden-dns/acl.json', import.meta.url), 'utf8'),
).questions

const secret = (last: number) => `ffffffff-aaaa-bbbb-cccc-00000000000${last}`
const management = { 'X-Consul-Token': secret(1) }

describe('DNS with access control', () => {
  let single: SingleNode
  let access: DnsAccess
  let responder: Responder
  let lastContact: Millis

  async function send(method: string, path: string, body: object): Promise<void> {
    const { status, text } = await single.request(method, path, JSON.stringify(body), management)
    assert.equal(status, 200, `${path}: ${text}`)
  }
  async function ask(dig: string): Promise<Recorded> {
    const reply = decode((await responder.respond(encode(digQuery(dig).query), 'udp')) as Uint8Array)!
    const status = Object.entries(rcodes).find(([, code]) => code === reply.rcode)?.[0] ?? ''
    return { dig, status, answer: reply.answers.map(recordText).sort() }
  }
  const policy = (Name: string, Rules: string) => send('PUT', '/v1/acl/policy', { Name, Rules })
  const anonymousMay = (...names: string[]) =>
    send('PUT', '/v1/acl/token/00000000-0000-0000-0000-000000000002', { Policies: names.map((Name) => ({ Name })) })

  beforeEach(async () => {
    lastContact = 0
    const identity = {
      id: '6b0f2c3e-1111-4222-8333-444455556666',
      name: 's1',
      datacenter: 'dc1',
      host: '127.0.0.1',
      port: 8300,
    }
    single = new SingleNode({ identity, acl: { enabled: true, defaultPolicy: 'deny' } })
    await single.request('PUT', '/v1/acl/bootstrap', JSON.stringify({ BootstrapSecret: secret(1) }))
    for (const [Node, Address, Service, Port] of [
      ['ext1', '10.1.1.1', 'web', 80],
      ['ext2', '10.1.1.2', 'db', 5432],
      ['ext2', '10.1.1.2', 'web', 80],
      ['s1', '127.0.0.1', 'web', 81],
    ]) {
      await send('PUT', '/v1/catalog/register', { Node, Address, SkipNodeUpdate: true, Service: { Service, Port } })
    }
    await send('POST', '/v1/query', { Name: 'q-web', Service: { Service: 'web' } })
    await send('POST', '/v1/query', { Name: 'q-tok', Token: secret(1), Service: { Service: 'web' } })
    await policy('nodes', 'node_prefix "" { policy = "read" }')
    await policy('services', 'service_prefix "" { policy = "read" }')
    const agent = Object.create(single.api, {
      lastContactAtTick: { get: () => lastContact },
      containers: { value: {} },
    })
    access = new DnsAccess(agent, single.options.log)
    const io = { random: new Random(1), log: single.options.log }
    responder = dnsResponder(agentSources(access, dnsSettings(dnsDefaults), undefined, io))
  })

  const cases = {
    none: async () => {},
    node: () => anonymousMay('nodes'),
    both: () => anonymousMay('nodes', 'services'),
    default: async () => {
      await policy(
        'narrow',
        'service "web" { policy = "write" } node "ext1" { policy = "read" } node "s1" { policy = "read" }',
      )
      await send('PUT', '/v1/acl/token', { SecretID: secret(2), Policies: [{ Name: 'narrow' }] })
      await single.acl.setAgentToken('default', secret(2))
    },
    unknown: () => single.acl.setAgentToken('default', secret(3)),
  }
  for (const [name, prepare] of Object.entries(cases)) {
    it(`answers as Consul does: ${name}`, async () => {
      await prepare()
      const answers = []
      // Twice more, since replies are cached from the second one on.
      for (const { dig } of recorded[name as keyof typeof recorded])
        for (let time = 0; time < 3; time++) answers.push(await ask(dig))
      const expected = recorded[name as keyof typeof recorded].map((each) =>
        // An unknown or hidden address is NXDOMAIN here, with and without access control.
        name === 'none' && each.dig === '-x 10.1.1.1' ? { ...each, status: 'NXDOMAIN' } : each,
      )
      assert.deepEqual(
        answers,
        expected.flatMap((each) => [each, each, each]),
      )
    })
  }

  it('follows the policies and the tokens, also with answers that it has given before', async () => {
    const web = async () => {
      for (let time = 0; time < 3; time++) await ask('web.service.consul')
      const { status, answer } = await ask('web.service.consul')
      return `${status} ${answer.length}`
    }
    assert.equal(await web(), 'NXDOMAIN 0')
    await anonymousMay('nodes', 'services')
    assert.equal(await web(), 'NOERROR 3')
    await single.acl.setAgentToken('dns', secret(2))
    assert.equal(await web(), 'SERVFAIL 0')
    await policy('narrow', 'service "web" { policy = "read" } node "ext1" { policy = "read" }')
    const made = await single.request(
      'PUT',
      '/v1/acl/token',
      `{"SecretID":"${secret(2)}","Policies":[{"Name":"narrow"}]}`,
      management,
    )
    assert.equal(await web(), 'NOERROR 1')
    await single.request('DELETE', `/v1/acl/token/${made.json().AccessorID}`, undefined, management)
    assert.equal(await web(), 'SERVFAIL 0')
    await single.acl.setAgentToken('dns', '')
    assert.equal(await web(), 'NOERROR 3')
  })

  it('says once why DNS finds nothing, and when it does again', async () => {
    let now = 0
    const said = () => {
      single.logged.splice(0)
      for (let time = 0; time < 3; time++) {
        now += 5_000
        access.tick(now)
      }
      return single.logged.map(({ level, message }) => `${level} ${message}`)
    }
    const expectOneLine = (level: string) => {
      const lines = said()
      assert.deepEqual(
        lines.map((line) => line.split(' ')[0]),
        [level],
      )
      matchSnapshot(lines[0])
    }
    lastContact = Number.POSITIVE_INFINITY
    assert.deepEqual(said(), [])
    lastContact = 0
    const empty = Object.create(single.api, { view: { value: new Store() }, lastContactAtTick: { value: 0 } })
    new DnsAccess(empty, single.options.log).tick(now)
    assert.deepEqual(single.logged, [])
    expectOneLine('warn')
    assert.deepEqual(said(), [])
    await anonymousMay('nodes')
    expectOneLine('warn')
    await single.acl.setAgentToken('dns', secret(9))
    expectOneLine('warn')
    await single.acl.setAgentToken('dns', secret(1))
    expectOneLine('info')
  })
})

/** DNS questions of the web page: the answers of the port, and no question to others until somebody asks for it. */
import assert from 'node:assert/strict'
import { responderOf } from '../../../test/api/dns-responder.ts'
import { SingleNode } from '../../../test/api/single-node.ts'
import { service as sampleService } from '../../../test/store/samples.ts'
import type { AgentApi } from '../../agent/agent-api.ts'
import { decode, encode } from '../../formats/dns/codec.ts'
import { classes, type Message, queryMessage, record, types } from '../../formats/dns/message.ts'
import { type DnsOptions, dnsDefaults, dnsSettings } from '../dns-options.ts'
import type { RecursorLookup } from '../recursors/recursors.ts'
import { Inquiries } from './inquiries.ts'
import { recordText } from './presentation.ts'

const service = sampleService('web')

interface Situation {
  options?: Partial<DnsOptions>
  addresses?: readonly string[]
  agent?: Partial<AgentApi> & { lastContactAtTick?: number }
}

/** An agent with these instances of `web`, and a recursor that knows 192.0.2.1 for each name. */
function situation({ options = {}, addresses = [], agent = {} }: Situation = {}) {
  const node = new SingleNode()
  for (const [at, address] of addresses.entries()) {
    node.apply({
      type: 'catalog.register',
      node: node.node,
      service: { ...service, id: `web-${at}`, address },
      checks: [],
    })
  }
  const asked: string[] = []
  const recursors: RecursorLookup = {
    async forward({ question }) {
      asked.push(question.name.join('.'))
      const answers = [record(question.name, 60, { type: 'A', address: '192.0.2.1' })]
      const query = queryMessage({ question, recursionDesired: true, checkingDisabled: false, edns: undefined }, 0)
      return encode({ ...query, response: true, answers })
    },
    async resolve(name) {
      asked.push(name.join('.'))
      return [record(name, 60, { type: 'A', address: '192.0.2.1' })]
    },
  }
  const { clock, log } = node.options
  const api = Object.assign(Object.create(node.api), agent)
  const settings = dnsSettings({ ...dnsDefaults, ...options })
  return {
    node,
    asked,
    inquiries: new Inquiries({ agent: api, leader: api.leader, settings, recursors, clock, log }),
  }
}

const inquiry = (name: string, type = '') => ({ name, type, transport: 'udp' as const })

async function recordsOf(inquiries: Inquiries, name: string, type = ''): Promise<string[] | undefined> {
  const answer = await inquiries.answer(inquiry(name, type))
  assert.ok(typeof answer === 'object')
  return answer.response?.records
}

describe('questions of the web page', () => {
  it('get what the port answers, in an order that stays', async () => {
    const options = { udpAnswerLimit: 0, serviceTtl: 7 }
    const addresses = ['10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.4']
    const { node, inquiries } = situation({ options, addresses })
    const question = { name: ['web', 'service', 'consul'], type: types.A, class: classes.IN }
    const query = queryMessage({ question, recursionDesired: true, checkingDisabled: false, edns: undefined }, 1)
    const reply = responderOf(node.store, options).respond(encode(query), 'udp')
    const { answers } = decode(reply as Uint8Array) as Message
    const records = await recordsOf(inquiries, 'web')
    assert.deepEqual(records, answers.map(recordText).sort())
    assert.deepEqual(await recordsOf(inquiries, 'web'), records)
  })

  it('go to recursors only when somebody asks for that, and the answer is remembered', async () => {
    const { asked, inquiries } = situation()
    const before = await inquiries.answer(inquiry('example.com'))
    assert.ok(typeof before === 'object' && before.response === undefined && before.needsOthers)
    assert.deepEqual(asked, [])
    await inquiries.ask(inquiry('example.com'))
    assert.deepEqual(await recordsOf(inquiries, 'example.com'), ['example.com. 60 IN A 192.0.2.1'])
    assert.deepEqual(await recordsOf(inquiries, 'example.com', 'AAAA'), undefined)
    assert.deepEqual(asked, ['example.com'])
  })

  it('show an alias at once, and the addresses behind it when recursors were asked', async () => {
    const { asked, inquiries } = situation({ addresses: ['db.example.com'] })
    const alias = 'web.service.consul. 0 IN CNAME db.example.com.'
    assert.deepEqual(await recordsOf(inquiries, 'web'), [alias])
    assert.deepEqual(asked, [])
    await inquiries.ask(inquiry('web'))
    assert.deepEqual(await recordsOf(inquiries, 'web'), [alias, 'db.example.com. 0 IN A 192.0.2.1'])
  })

  it('leave other datacenters alone until somebody asks', async () => {
    const lookUps: string[] = []
    const datacenters = {
      knows: () => true,
      lookUp: async (datacenter: string) => {
        lookUps.push(datacenter)
        return { index: 1, instances: [], node: undefined }
      },
    } as unknown as AgentApi['datacenters']
    const { inquiries } = situation({ agent: { datacenters } })
    assert.equal(await recordsOf(inquiries, 'web.service.dc2.consul'), undefined)
    assert.deepEqual(lookUps, [])
    await inquiries.ask(inquiry('web.service.dc2.consul'))
    assert.deepEqual(await recordsOf(inquiries, 'web.service.dc2.consul'), [])
    assert.deepEqual(lookUps, ['dc2'])
  })

  it('fail as at the port where the state may not be old and no leader answers, without waiting for one', async () => {
    const agent = { lastContactAtTick: 60_000, leader: () => '' }
    const { inquiries } = situation({ options: { maxStale: 1000 }, addresses: ['10.0.0.1'], agent })
    const answer = await inquiries.answer(inquiry('web'))
    assert.ok(typeof answer === 'object')
    assert.equal(answer.response?.rcode, 'SERVFAIL')
  })
})

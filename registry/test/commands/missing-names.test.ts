/** Names that programs ask DNS for in vain: from the packet to `registry status`, `registry dns` and the page DNS. */

import assert from 'node:assert/strict'
import { byEffort } from '../../../test/effort.ts'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { DnsAccess } from '../../src/agent/acl/dns-access.ts'
import type { Notice } from '../../src/api/notices.ts'
import type { ClusterStatusShape } from '../../src/api/shapes.ts'
import { dns } from '../../src/cli/commands/dns.ts'
import { services } from '../../src/cli/commands/services.ts'
import { clusterStateSteps } from '../../src/diagnosis/cluster-state.ts'
import { missingNameProblems } from '../../src/diagnosis/problems/missing-name-problems.ts'
import type { Problem } from '../../src/diagnosis/problems/problem.ts'
import { agentSources } from '../../src/dns/agent-sources.ts'
import { DnsMetrics } from '../../src/dns/dns-metrics.ts'
import { dnsDefaults, dnsSettings } from '../../src/dns/dns-options.ts'
import { MissingNames, missingNamesRound } from '../../src/dns/explain/missing-names.ts'
import { dnsResponder } from '../../src/dns/responder.ts'
import { encode } from '../../src/formats/dns/codec.ts'
import { ownQueryId, queryMessage, types } from '../../src/formats/dns/message.ts'
import type { Millis } from '../../src/model.ts'
import { SingleNode } from '../api/single-node.ts'
import { addToken } from '../api/token-with-rules.ts'
import { completed } from '../completed.ts'
import { service } from '../store/samples.ts'
import { PageReader } from '../web/page-reader.ts'
import { answered } from './answered.ts'
import { lineWith } from './output.ts'

const minute: Millis = 60_000

function situation(node = new SingleNode()) {
  const { api, options } = node
  const parts = { acl: node.acl, containers: { unconfirmed: undefined }, lastContactAtTick: 0 }
  const access = new DnsAccess(Object.assign(Object.create(api), parts), options.log)
  const settings = dnsSettings(dnsDefaults)
  const told: Notice[][] = []
  const agent = Object.assign(Object.create(api), { dns: access })
  const missingNames = new MissingNames(agent, settings, options.clock, (notices) => {
    told.push(notices)
    api.notices.report('dns', notices)
  })
  const counting = { metrics: new DnsMetrics('golden', () => 0), missingNames, clock: options.clock }
  const responder = dnsResponder({ ...agentSources(access, settings, undefined, options), counting })
  const ask = (name: string, { type = types.A as number, id = 7 } = {}) => {
    const question = { name: name.split('.'), type, class: 1 }
    const query = queryMessage({ question, recursionDesired: true, checkingDisabled: false, edns: undefined }, id)
    responder.respond(encode(query), 'udp', '172.17.0.5')
  }
  /** Runs `each` in every round. */
  const during = (time: Millis, each = () => {}) => {
    for (let passed = 0; passed < time; passed += missingNamesRound) {
      each()
      node.now += missingNamesRound
      missingNames.tick()
    }
  }
  const keepAsking = (time: Millis, ...names: string[]) =>
    during(time, () => {
      for (const name of names) ask(name)
    })
  const get = async (path: string, token = '') =>
    (await node.request('GET', path, undefined, token === '' ? {} : { 'X-Consul-Token': token })).json()
  const status = (token = ''): Promise<ClusterStatusShape> => get('/v1/rollcall/status', token)
  const problemIds = async () => (await status()).Problems.map(({ ID }) => ID)
  const listed = async (token = '') => (await answered(dns, { '/v1/rollcall/status': await status(token) })).out
  const register = (name: string, tags: string[] = []) =>
    node.apply({ type: 'catalog.register', node: node.node, service: service(name, { name, tags }), checks: [] })
  return { node, told, ask, during, keepAsking, get, status, problemIds, listed, register }
}

describe('a name that is asked for in vain', () => {
  it('is a problem after minutes, with the nearest name, until the service exists', async () => {
    const { keepAsking, status, problemIds, listed, register, told, during } = situation()
    register('blog-db')
    keepAsking(2.5 * minute, 'db.service.consul')
    assert.deepEqual(await problemIds(), [])
    keepAsking(6 * minute, 'DB.service.consul')
    const [problem, ...others] = (await status()).Problems
    assert.deepEqual(
      [problem?.ID, problem?.Status, problem?.Next.Command, others],
      ['missing-name/db.service.consul', 'warning', 'registry dns db.service.consul', []],
    )
    const lines = await listed()
    assert.equal(lines.length, 1)
    for (const text of [problem?.Detail, lines]) {
      assertMentions(text, 'blog-db.service.consul', 100, '1970-01-01 00:00:00', '172.17.0.5', 'golden')
    }
    matchSnapshot([problem?.Title, problem?.Detail, ...lines])
    assert.equal(told.length, 4, 'new, 10 times, persistent, 100 times')
    register('db')
    assert.deepEqual([await problemIds(), await listed()], [[], []])
    during(missingNamesRound)
    assert.deepEqual(told.at(-1), [])
  })

  it('is told apart from the service of a further port of a container', async () => {
    const { keepAsking, listed, register } = situation()
    for (const name of ['blog', 'blog-9090']) register(name)
    keepAsking(minute, '9090.port.blog.service.consul')
    matchSnapshot(lineWith(await listed(), 'blog-9090.service.consul'))
  })

  it('is no problem once nobody asks, and leaves the list after an hour', async () => {
    const { keepAsking, during, problemIds, listed } = situation()
    keepAsking(4 * minute, 'db.service.consul')
    assert.equal((await problemIds()).length, 1)
    during(2.5 * minute)
    assert.deepEqual([await problemIds(), (await listed()).length], [[], 1])
    during(60 * minute)
    assert.deepEqual(await listed(), [])
  })

  it('is a problem for a container that is restarted once a minute, and none for a few tries', async () => {
    const { ask, during, problemIds, listed } = situation()
    for (let at = 0; at < 10; at++) {
      ask('db.service.consul')
      if (at % 3 === 0) ask('typo.service.consul')
      during(minute)
    }
    assert.deepEqual(await problemIds(), ['missing-name/db.service.consul'])
    matchSnapshot(lineWith((await listed()).slice(1), /^typo\.service\.consul: /))
  })

  it('is no problem in an hour of deployments, for each of which the client waits', async () => {
    const { node, keepAsking, problemIds, register } = situation()
    for (let at = 0; at < 30; at++) {
      keepAsking(2 * minute, 'db.service.consul')
      assert.deepEqual(await problemIds(), [])
      register('db')
      keepAsking(missingNamesRound, 'db.service.consul')
      node.apply({ type: 'catalog.deregister', node: 'golden', serviceId: 'db' })
    }
  })

  it('has the same reason in the terminal and on the page', async () => {
    const reader = new PageReader()
    const { keepAsking, listed, register, status, problemIds } = situation(reader.node)
    register('web', ['v1'])
    const nearNames = {
      'v2.web.service.consul': ['web.service.consul', 'v1.web.service.consul'],
      'web.consul': ['web.service.consul'],
      'web.services.consul': ['web.service.consul'],
      'web.service.dc9.consul': ['web.service.consul'],
      'web.query.consul': ['web.service.consul'],
      'goldem.node.consul': ['golden.node.consul'],
      'main.shop-db.service.consul': [],
    }
    keepAsking(4 * minute, ...Object.keys(nearNames))
    const [terminal, page] = [await listed(), await reader.read('dns')]
    for (const [name, near] of Object.entries(nearNames)) {
      const line = lineWith(terminal, `${name}: `)
      assertMentions(line.slice(name.length), 10, ...near)
      assertMentions(page, line.slice(0, line.indexOf('1970')))
      matchSnapshot(line)
    }
    assert.deepEqual(await problemIds(), ['missing-names'])
    matchSnapshot(lineWith([(await status()).Problems[0]?.Title], 7))
  })

  it('says that a search domain may be the cause, where its host has a Compose service of that name', async () => {
    const { node, keepAsking, status } = situation()
    const meta = { 'registrator-application': 'postgres port 5432 of blog/db' }
    node.apply({ type: 'catalog.register', node: node.node, service: service('blog-db', { meta }), checks: [] })
    keepAsking(4 * minute, 'db.service.consul')
    matchSnapshot(lineWith((await status()).Problems[0]?.Detail, '"db."'))
  })

  it('is no second problem of a service that has one', async () => {
    const reader = new PageReader()
    const { keepAsking, listed, problemIds, node } = situation(reader.node)
    const checks = [{ id: 'up', status: 'critical', output: 'refused' }]
    reader.register({ name: 'host1', services: [{ name: 'web', checks }] })
    keepAsking(4 * minute, 'web.service.consul')
    assert.deepEqual(await problemIds(), ['dead/services/web'])
    matchSnapshot(lineWith(await listed(), '"up"', 'host1', 'critical', 'refused'))
    keepAsking(4 * minute, 'db.service.consul')
    const state = completed(clusterStateSteps(node.api))
    assert.equal(missingNameProblems(state, []).length, 1)
    assert.deepEqual(missingNameProblems(state, [{ service: 'DB' } as Problem]), [])
  })

  it('is none from outside, none for AAAA, and none that Rollcall asks for itself', async () => {
    const { node, ask, during, register, told } = situation()
    register('web')
    const check = { Name: 'cache', TCP: 'cache:6379', Interval: '10s' }
    assert.equal((await node.request('PUT', '/v1/agent/check/register', JSON.stringify(check))).status, 200)
    const completed = ['example.com.service', 'api.github.com.service', 'github.com', 'db.service.consul.service']
    during(4 * minute, () => {
      for (const name of [...completed, 'cache.service']) ask(`${name}.consul`)
      ask('9.0.0.10.in-addr.arpa', { type: types.PTR })
      ask('_grpclb._tcp.web.service.consul', { type: types.SRV })
      for (const name of ['web', 'own-hostname']) ask(`${name}.service.consul`, { type: types.AAAA })
      ask('typed.service.consul', { id: ownQueryId })
    })
    assert.deepEqual(told, [])
  })

  it('is found in a flood of random names, which changes the list about once a minute', async () => {
    const { ask, during, keepAsking, problemIds, told } = situation()
    // More than the 1,000 replies of a round after which the agent only takes samples.
    const namesPerRound = byEffort(1_100, 1_500)
    let number = 0
    keepAsking(missingNamesRound, 'db.service.consul')
    during(10 * minute, () => {
      ask('db.service.consul')
      for (let at = 0; at < namesPerRound; at++) ask(`random-${number++}.service.consul`)
    })
    assert.deepEqual(await problemIds(), ['missing-name/db.service.consul'])
    assert.ok(told.length <= 16, `${told.length} changes`)
    assert.equal(Math.max(...told.map(({ length }) => length)), 50)
  })

  it('is shown without the octets that could do harm', async () => {
    const { keepAsking, status } = situation()
    keepAsking(4 * minute, '-\x1b[2J$(id)<b>\xff.service.consul')
    const [problem] = (await status()).Problems
    assert.equal(problem?.Next.Command, "registry dns -- '-??2j??id??b??.service.consul'")
    assertMentions(problem?.Detail, '-??2j??id??b??')
    assert.doesNotMatch(problem?.Detail ?? '', /\[2j|\$\(|<b>|\xff/i)
  })

  it('is shown without control characters, too, when another program tells of it', async () => {
    const { node, listed, status } = situation()
    const Facts = { lacking: 'service', persistent: 'true' }
    const notice = { Kind: 'missing-name', Subject: '\x1b[2J', Since: '2026-01-01T00:00:00Z', Facts }
    await node.request('PUT', '/v1/rollcall/notices/other', JSON.stringify([notice]))
    assert.match((await listed()).join(), /^␛\[2J: /)
    assert.equal((await status()).Problems[0]?.Next.Command, "registry dns '␛[2J'")
  })

  it('tells a reader nothing of services that the token may not read, and says when DNS may not read one', async () => {
    const node = new SingleNode({ acl: { enabled: true, defaultPolicy: 'deny' } })
    const { keepAsking, register, listed, status } = situation(node)
    const reads = (prefix: string) =>
      `node_prefix "" { policy = "read" } service_prefix "${prefix}" { policy = "read" }`
    const [all, some] = ['ffffffff-aaaa-bbbb-cccc-000000000001', 'ffffffff-aaaa-bbbb-cccc-000000000002']
    addToken(node, all, reads(''))
    addToken(node, some, reads('db'))
    await node.acl.setAgentToken('dns', some)
    register('secret-db')
    keepAsking(4 * minute, 'db.service.consul', 'secret-db.service.consul')
    assert.match((await listed(some)).join(), /^db\.service\.consul: /)
    assert.doesNotMatch(JSON.stringify(await status(some)), /secret/)
    const hidden = (await status(all)).Problems.find(({ ID }) => ID === 'missing-name/secret-db.service.consul')
    matchSnapshot(hidden?.Detail)
    assert.equal(hidden?.Next.Command, 'registry acl why secret-db.service.consul')
    const blind = 'ffffffff-aaaa-bbbb-cccc-000000000003'
    addToken(node, blind, 'node "golden" { policy = "read" } service_prefix "" { policy = "read" }')
    const facts = { lacking: 'permission' }
    node.apply({
      type: 'catalog.register',
      node: { ...node.store.node('golden').value!.node, id: '', name: 'vault' },
      checks: [],
    })
    const notice = { kind: 'missing-name', subject: 'vault.node.consul', service: 'vault', reason: '', since: 0, facts }
    node.api.notices.report('test', [notice])
    assert.deepEqual(
      [/vault/.test((await listed(all)).join()), /vault/.test((await listed(blind)).join())],
      [true, false],
    )
    node.api.notices.report('test', [])
    await node.acl.setAgentToken('dns', all)
    keepAsking(missingNamesRound, 'secret-db.service.consul')
    assert.equal((await listed(all)).length, 1)
  })
})

describe('a service that is gone', () => {
  it('is told with its last event, and with the command that explains a container', async () => {
    const { node, register, get } = situation()
    register('c1')
    node.apply({
      type: 'catalog.deregister',
      node: 'golden',
      serviceId: 'c1',
      cause: 'container c1 exited with code 1',
    })
    const answers = { '/v1/rollcall/instances': await get('/v1/rollcall/instances?service=c1') }
    const { err } = await answered(services, answers, { args: ['c1'] })
    assertMentions(err[1], 'golden', 'container c1 exited with code 1')
    assertMentions(err[2], 'registrator explain CONTAINER')
  })
})

/**
 * The requests of Consul's own web page (1.8.7, observed in a browser): with the datacenter, and repeated with an
 * index.
 */
import assert from 'node:assert/strict'
import { formerText } from '../conformance/later/later-answers.ts'
import { recordings } from '../conformance/recordings.ts'
import { SingleNode } from './single-node.ts'

interface RecordedNode {
  Node: string
  Services: { ID: string }[]
  Checks: { ServiceID: string }[]
}

const recorded = recordings('default').flatMap(({ id, request, response }) =>
  /^57[45]-/.test(id) && 'status' in response ? [{ id, request, response }] : [],
)

const kinds = (row: object) =>
  Object.fromEntries(
    Object.entries(row).map(([name, value]) => [
      name,
      value === null ? 'null' : Array.isArray(value) ? 'list' : typeof value,
    ]),
  )

describe("what Consul's web page asks", () => {
  const catalog = async () => {
    const single = new SingleNode()
    const nodes = recorded.find(({ id }) => id === '575-nodes')?.response.json as RecordedNode[]
    for (const { Services, Checks, Meta, ...node } of nodes as (RecordedNode & { Meta: unknown })[]) {
      for (const service of Services) {
        const body = JSON.stringify({ ...node, NodeMeta: Meta, Service: service })
        assert.equal((await single.request('PUT', '/v1/catalog/register', body)).text, 'true')
      }
      const body = JSON.stringify({ ...node, NodeMeta: Meta, Checks })
      assert.equal((await single.request('PUT', '/v1/catalog/register', body)).text, 'true')
    }
    return single
  }

  it('services and nodes are summed up as Consul was recorded to do it', async () => {
    const single = await catalog()
    const masked = (value: unknown) => JSON.stringify(value).replace(/"(Create|Modify)Index":\d+/g, '"$1Index":#')
    for (const { request, response } of recorded) {
      const answer = await single.request('GET', request.path)
      assert.equal(
        masked(JSON.parse(formerText(request.path, answer.text))),
        masked(response.json ?? JSON.parse(response.text ?? '')),
        request.path,
      )
    }
  })

  it('every list comes at once, and again when it has changed', async () => {
    const single = await catalog()
    const lists = ['internal/ui/services', 'internal/ui/nodes', 'internal/ui/node/g-n1', 'health/service/g-web']
    for (const list of lists) {
      const first = await single.request('GET', `/v1/${list}?dc=dc1`)
      assert.equal(first.status, 200, list)
      const index = first.headers.get('X-Consul-Index')
      const later: string[] = []
      const waiting = single.request('GET', `/v1/${list}?dc=dc1&index=${index}`).then((answer) => {
        later.push(answer.text)
      })
      await single.advance(100)
      assert.deepEqual(later, [], `${list} does not wait`)
      const check = {
        Name: 'web check',
        CheckID: 'service:g-web1',
        ServiceID: 'g-web1',
        Status: 'critical',
        Output: list,
      }
      await single.request(
        'PUT',
        '/v1/catalog/register',
        JSON.stringify({ Node: 'g-n1', Address: '10.1.1.1', Check: check }),
      )
      await waiting
      assert.match(later.join(), /critical|"ChecksCritical":2/, list)
    }
  })

  it('filters: services by their instances, nodes by what is on them, a single node not at all', async () => {
    const single = await catalog()
    const ask = (path: string, filter: string) =>
      single.request('GET', `/v1/internal/ui/${path}?filter=${encodeURIComponent(filter)}`)
    const names = async (path: string, filter: string) =>
      (await ask(path, filter)).json().map((row: { Name?: string; Node?: string }) => row.Name ?? row.Node)
    assert.deepEqual(await names('services', 'Node.Node == "g-n2"'), ['g-web'])
    assert.deepEqual(await names('services', 'Checks.Status == critical'), ['g-lower', 'g-redis', 'g-web'])
    assert.deepEqual(await names('nodes', 'Services.Service == "g-web"'), ['g-n1', 'g-n2'])
    assert.deepEqual(await names('nodes', 'Checks.Status == warning'), ['g-n2'])
    for (const path of ['services', 'nodes']) {
      const { status, headers, text } = await ask(path, 'Name == "x"')
      assert.deepEqual([status, headers.get('X-Consul-Index')], [500, '1'])
      assert.equal(text, 'Failed to create boolean expression evaluator: Selector "Name" is not valid')
    }
    assert.equal((await ask('node/g-n1', 'Name == "x"')).status, 200)
  })

  it('external sources are those of all instances, in the order they come', async () => {
    const single = new SingleNode()
    for (const [id, source] of [
      ['a', 'nomad'],
      ['b', 'kubernetes'],
      ['c', 'nomad'],
      ['d', ''],
    ] as const) {
      const service = { ID: id, Service: 'web', Meta: { 'external-source': source } }
      await single.request(
        'PUT',
        '/v1/catalog/register',
        JSON.stringify({ Node: 'n', Address: '1.1.1.1', Service: service }),
      )
    }
    const other = { ID: 'e', Service: 'WEB' }
    await single.request(
      'PUT',
      '/v1/catalog/register',
      JSON.stringify({ Node: 'n', Address: '1.1.1.1', Service: other }),
    )
    const [upper, , web] = (await single.request('GET', '/v1/internal/ui/services')).json()
    assert.deepEqual(web.ExternalSources, ['nomad', 'kubernetes'])
    assert.deepEqual([upper.Name, upper.InstanceCount, web.InstanceCount], ['WEB', 1, 4])
  })

  it('answers everything else the page asks for, or says in the words it knows that there is no mesh', async () => {
    const single = await catalog()
    const { headers, text } = await single.request('PUT', '/v1/session/create', '{"Name":"lock"}')
    assert.equal(headers.get('Content-Type'), 'application/json')
    await single.request('PUT', `/v1/kv/folder/key?dc=dc1&acquire=${JSON.parse(text).ID}`, 'value')
    const list = async (path: string) => {
      const answer = await single.request('GET', `/v1/${path}dc=dc1`)
      assert.equal(answer.status, 200, `${path}: ${answer.text}`)
      return answer.json()
    }
    assert.deepEqual(await list('catalog/datacenters?'), ['dc1'])
    assert.equal(await list('status/leader?'), '127.0.0.1:18300')
    assert.deepEqual(await list('kv/?keys&separator=%2F&'), ['folder/'])
    assert.deepEqual(kinds((await list('kv/folder/key?'))[0]), {
      LockIndex: 'number',
      Key: 'string',
      Flags: 'number',
      Value: 'string',
      Session: 'string',
      CreateIndex: 'number',
      ModifyIndex: 'number',
    })
    const sessions = await list('session/node/golden?')
    assert.deepEqual(kinds(sessions[0]).ID, 'string')
    assert.deepEqual(await list(`session/info/${sessions[0].ID}?`), sessions)
    for (const path of [
      'coordinate/nodes?',
      'catalog/connect/g-web?',
      'connect/intentions?',
      'internal/ui/gateway-services-nodes/g-web?',
      // Consul ignores the filter there.
      'internal/ui/gateway-services-nodes/g-web?filter=bad',
    ]) {
      assert.ok(Array.isArray(await list(path)), path)
    }
    const chain = await single.request('GET', '/v1/discovery-chain/g-web?dc=dc1')
    assert.deepEqual([chain.status, chain.text], [500, 'Connect must be enabled in order to use this endpoint'])
    assert.equal((await single.request('GET', '/v1/discovery-chain/')).text, 'Missing chain name')
    assert.equal((await single.request('POST', '/v1/internal/acl/authorize', '[]')).text, 'ACL support disabled')
    assert.equal((await single.request('DELETE', '/v1/kv/folder/?dc=dc1&recurse')).text, 'true')
  })
})

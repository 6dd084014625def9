/** The page Services: failing services, and the search. */

import assert from 'node:assert/strict'
import { mentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { PageReader } from '../../../../test/web/page-reader.ts'
import { startingOutput } from '../../../api/container-meta.ts'
import { Store } from '../../../store/store.ts'

const failing = [{ id: 'up', status: 'critical' }]

function cluster(): PageReader {
  const reader = new PageReader()
  reader.register({
    name: 'host1',
    services: [
      { name: 'web', id: 'w1', tags: ['v1', 'blue'], meta: { color: 'blue' } },
      { name: 'redis', checks: failing },
      { name: 'pg', checks: [{ id: 'disk', status: 'warning' }] },
    ],
  })
  reader.register({ name: 'host2', services: [{ name: 'web', id: 'w2', tags: ['v10'], checks: failing }] })
  return reader
}

/** The names in the rows. */
async function found(reader: PageReader, query: string): Promise<string[]> {
  const { body } = await reader.render(`services?${new URLSearchParams(query)}`)
  return [...String(body).matchAll(/<tr id="service-([^"]*)"/g)].map(([, name]) => name as string)
}

describe('the page Services', () => {
  it('says first what does not answer, and how many instances DNS leaves out', async () => {
    const { lines } = await cluster().open('services')
    matchSnapshot(lines)
  })

  it('has a service whose last container has crashed, among those that do not answer', async () => {
    const reader = cluster()
    const crash = (service: string) => ({
      kind: 'container-crash',
      subject: `${service}.0`,
      service,
      reason: '',
      since: 0,
      facts: {},
    })
    reader.node.apply({
      type: 'notices.set',
      node: 'host1',
      source: 'registrator',
      notices: [crash('web'), crash('shop')],
    })
    matchSnapshot((await reader.open('services')).lines)
    assert.deepEqual(await found(reader, ''), ['redis', 'shop', 'web', 'pg'])
    assert.deepEqual(await found(reader, 'q=red'), ['redis'])
  })

  it('takes no start of a container for a failure', async () => {
    const reader = new PageReader()
    const checks = [{ id: 'docker', status: 'critical', output: startingOutput }]
    reader.register({ name: 'host1', services: [{ name: 'web', checks }] })
    matchSnapshot((await reader.open('services')).lines)
    matchSnapshot((await reader.open('services/web')).lead)
  })

  it('keeps services that are well in one alphabet, with checks or without', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'c' }, { name: 'b', checks: [{ id: 'up' }] }, { name: 'a' }] })
    assert.deepEqual(await found(reader, ''), ['a', 'b', 'c'])
  })

  it('counts services by health, those that the search finds', async () => {
    const { lead } = await cluster().open('services?q=w')
    matchSnapshot(lead)
    assert.deepEqual(await found(cluster(), 'health=down'), ['redis'])
  })

  it('finds words in names and tags, and a tag, a host or meta exactly', async () => {
    const searches = {
      RED: ['redis'],
      blue: ['web'],
      'redis|pg': ['redis', 'pg'],
      'tag:v1': ['web'],
      'tag:v': [],
      'tag:v*': ['web'],
      'host:host2': ['web'],
      'host:host2 tag:v1': [],
      'meta.color:blue|red': ['web'],
      'color:blue': [],
      '"web"': ['web'],
    }
    const reader = cluster()
    for (const [q, names] of Object.entries(searches)) {
      assert.deepEqual(await found(reader, String(new URLSearchParams({ q }))), names, q)
    }
  })

  it('sorts by any column', async () => {
    const orders = {
      '': 'redis web pg',
      service: 'pg redis web',
      hosts: 'web pg redis',
      health: 'redis web pg',
      instances: 'web pg redis',
      tags: 'pg redis web',
    }
    for (const [sort, names] of Object.entries(orders)) {
      assert.deepEqual((await found(cluster(), `sort=${sort}`)).join(' '), names, sort)
    }
  })

  it('has service-2 before service-10', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: ['service-10', 'service-2'].map((name) => ({ name })) })
    assert.deepEqual(await found(reader, ''), ['service-2', 'service-10'])
  })

  it('shows 200 of many services, and how to see others', async () => {
    const reader = new PageReader()
    const services = Array.from({ length: 201 }, (_, at) => ({ name: `service-${at}` }))
    reader.register({ name: 'host1', services })
    assert.equal((await found(reader, '')).length, 200)
    const { heading, lines } = await reader.open('services')
    matchSnapshot([heading, lines.find((line) => mentions(line, 200, 201))])
  })

  it('does not take a cluster for empty of which it knows nothing', async () => {
    const reader = new PageReader()
    reader.node.store = new Store()
    matchSnapshot((await reader.open('services')).lead)
  })

  it('has the servers themselves aside, and the commands for a first service', async () => {
    const { lead } = await new PageReader().open('services')
    matchSnapshot(lead)
  })
})

/** The search: its results, their order, and where Enter leads. */

import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { completed } from '../../../test/completed.ts'
import { session } from '../../../test/store/samples.ts'
import { PageClient } from '../../../test/web/page-client.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import { onlyMatch, searchSteps } from './search.ts'

function cluster(): PageReader {
  const reader = new PageReader()
  reader.register({
    name: 'host1',
    checks: [{ id: 'disk' }],
    services: [
      {
        name: 'web',
        id: 'host1:shop_web_1:8080',
        port: 8080,
        address: '10.0.77.22',
        tags: ['blue'],
        meta: { image: 'nginx:1.27' },
        checks: [{ id: 'up', status: 'critical' }],
      },
      { name: 'web-admin', id: 'web-admin' },
      { name: 'redis', id: 'host1:redis:6379', port: 6379 },
    ],
  })
  reader.node.apply({ type: 'session.create', session: session(1, { node: 'host1', name: 'nightly backup' }) })
  for (const key of ['apps/web/color', 'leader', 'Größe'])
    reader.node.apply({ type: 'kv.set', key, value: Buffer.from(''), flags: '0' })
  return reader
}

/** The titles of the groups, each with those of its results. */
async function found(reader: PageReader, words: string): Promise<string[]> {
  const page = await reader.render(`search?${new URLSearchParams({ q: words })}`)
  const sections = String(page.body).split('<section id="found-').slice(1)
  return sections.map((section) => {
    const results = [...section.matchAll(/<li [^>]*><span>.*?<a [^>]*>(.*?)<\/a>/g)].map(([, title]) => title)
    return `${section.slice(0, section.indexOf('"'))}: ${results.join(', ')}`
  })
}

/** Where Enter leads; undefined: to the list. */
const entered = ({ api }: PageReader, words: string) => onlyMatch(completed(searchSteps(api, words)))?.address

describe('the search', () => {
  it('finds services, tags, hosts, containers, addresses, settings, checks, keys, sessions and pages', async () => {
    const reader = cluster()
    const cases: Record<string, string[]> = {
      admin: ['Services: web-admin'],
      BLUE: ['Services: web'],
      shop_web: ['Instances: shop_web_1'],
      '10.0.77.22:8080': ['Instances: shop_web_1'],
      nginx: ['Instances: shop_web_1'],
      disk: ['Checks: disk'],
      größe: ['Keys: Größe'],
      'backup nightly': ['Sessions: nightly backup'],
      snapshot: ['Pages: Cluster'],
      'tag:blue': ['Services: web'],
      'host:host1 admin': ['Services: web-admin'],
      'meta.image:nginx*': ['Services: web'],
      'redis|admin': ['Services: redis, web-admin'],
      'tag:blu': [],
    }
    for (const [words, groups] of Object.entries(cases)) assert.deepEqual(await found(reader, words), groups, words)
  })

  it('has the best matches first, and exact names above all', async () => {
    const reader = cluster()
    reader.register({ name: 'big-web', services: [{ name: 'a-web' }] })
    const [services, ...others] = await found(reader, 'web')
    assert.equal(services, 'Services: web, web-admin, a-web')
    assert.deepEqual(others, ['Hosts: big-web', 'Keys: apps/web/color'])
    reader.register({ name: 'leader-board' })
    assert.deepEqual((await found(reader, 'leader')).slice(0, 2), ['Keys: leader', 'Hosts: leader-board'])
  })

  it('leads to the one thing that is called so, or that is found at all, but only with Enter', async () => {
    const client = new PageClient()
    assert.equal((await client.open('search?q=golden&go=1')).address, 'hosts/golden')
    assert.equal((await client.open('search?q=golden')).address, 'search?q=golden')
    const reader = cluster()
    assert.equal(entered(reader, 'web'), 'services/web')
    assert.equal(entered(reader, ' Redis '), 'services/redis')
    assert.equal(entered(reader, 'host1'), 'hosts/host1')
    assert.equal(entered(reader, 'apps/web/color'), 'keys?key=apps%2Fweb%2Fcolor')
    assert.equal(entered(reader, 'web.service.consul'), 'dns?name=web.service.consul')
    assert.equal(entered(reader, 'night'), 'sessions/00000000-0000-4000-8000-000000000001')
    assert.equal(entered(reader, 'we'), undefined)
    reader.register({ name: 'web' })
    assert.equal(entered(reader, 'web'), undefined)
  })

  it('shows the health of services and hosts', async () => {
    const { lines } = await cluster().open('search?q=web')
    matchSnapshot(lines)
  })

  it('counts what it does not show, and says where all of it is', async () => {
    const reader = cluster()
    const services = Array.from({ length: 40 }, (_, at) => ({ name: `job-${at}` }))
    reader.register({ name: 'host2', services })
    const { heading } = await reader.open('search?q=job')
    matchSnapshot(heading)
    assert.match(String((await reader.render('search?q=job')).body), /href="services\?q=job">[^<]*40/)
  })

  it('proposes the nearest name when nothing is found', async () => {
    const reader = cluster()
    matchSnapshot((await reader.open('search?q=rediss')).lead)
    matchSnapshot((await reader.open('search?q=%3Cimg%3E')).lead)
    matchSnapshot((await reader.open('search')).heading)
  })
})

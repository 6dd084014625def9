import assert from 'node:assert/strict'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { blogHistory, historyEntry } from '../../../../test/sample-deployments.ts'
import { guardedPage } from '../../../../test/web/guarded-page.ts'
import { PageReader } from '../../../../test/web/page-reader.ts'
import { blog, killed, needs, projectContainer, reportCommand, stopped } from '../../../../test/web/sample-projects.ts'
import { containerMarks } from '../../../api/container-meta.ts'
import { failedLookupNotice } from '../../../api/container-reports.ts'
import { privateNetworkService } from '../../../model.ts'

function withBlog(changes: Parameters<typeof blog>[0] = {}): PageReader {
  const reader = new PageReader()
  reader.report(blog())
  reader.report(blog(changes))
  return reader
}

const htmlOf = async (reader: PageReader, address: string) => String((await reader.render(address)).body)
const numbers = (length: number) => Array.from({ length }, (_, at) => at + 1)

describe('page Projects', () => {
  it('says how to add a project while there is none', async () => {
    matchSnapshot((await new PageReader().open('projects')).lines)
  })

  it('lists the projects with their state, hosts and sites', async () => {
    const reader = withBlog()
    reader.report({ host4: [projectContainer('wiki', 'app', stopped)] })
    matchSnapshot((await reader.open('projects')).lines)
    reader.report(blog({ db: killed }))
    matchSnapshot((await reader.open('projects')).heading)
  })
})

describe('deployments on the pages', () => {
  const withHistory = async (reader: PageReader, entries = blogHistory) => {
    for (const [key, value] of entries) await reader.node.request('PUT', `/v1/kv/${key}`, value)
    return reader
  }

  it('are listed with their images, also for a project without containers', async () => {
    matchSnapshot((await (await withHistory(new PageReader())).open('projects/blog')).lines)
    const reader = await withHistory(withBlog())
    for (const page of ['projects/blog', 'projects', 'events?what=deployments', ''])
      assertMentions(await reader.read(page), 'ann@laptop', 'blog:3', 'cccccccccccc', 'is unhealthy', 'interrupted')
  })

  it('count as failures on the page Events if they failed or were interrupted', async () => {
    const reader = await withHistory(new PageReader())
    const { text } = await reader.open('events?what=failures')
    assertMentions(text, 'blog:3', 'interrupted')
    assert.doesNotMatch(text, /succeeded/)
    const address = /href="([^"]*)" download/.exec(await htmlOf(reader, 'events?what=failures'))?.[1] ?? ''
    assert.equal((await reader.node.request('GET', address.replaceAll('&amp;', '&'))).json().length, 2)
  })

  it('are each on one page of the events', async () => {
    const entries = numbers(205).map((minute) => historyEntry('blog', minute))
    const reader = await withHistory(new PageReader(), entries)
    const earlier = /href="([^"]*before[^"]*)"/.exec(await htmlOf(reader, 'events?what=deployments'))?.[1] ?? ''
    assert.equal((await htmlOf(reader, earlier.replaceAll('&amp;', '&'))).match(/id="event-[\d.]+"/g)?.length, 5)
  })
})

describe('page of a project', () => {
  it('is linked from the address of a service that is not in the catalog', async () => {
    assert.match(await htmlOf(withBlog(), 'services/blog-db'), /<a href="projects\/blog">/)
  })

  it('shares the logs of a service with the page of its instances, whatever their name in the catalog', async () => {
    const reader = withBlog()
    const meta = { [containerMarks.container]: blog().host1[0]!.id.padEnd(64, '0') }
    reader.register({ name: 'host1', services: [{ name: 'front', meta }, { name: 'blog-nginx' }, { name: 'other' }] })
    for (const address of ['projects/blog?service=nginx', 'services/blog-nginx', 'services/front'])
      assertMentions(await htmlOf(reader, address), 'data-project="blog" data-service="nginx"')
    assert.doesNotMatch(await htmlOf(reader, 'services/other'), /rollcall-logs/)
  })

  it('leaves out the permit of failover, and folds copied files but no data', async () => {
    const bind = (source: string, isWritable = false) => ({ type: 'bind', source, target: '/a', isWritable }) as const
    const files = '/var/lib/rollcall-projects/blog/files'
    const mounts = [bind('/run/rollcall-permits/blog.db'), bind(`${files}/db.conf`), bind(`${files}/data`, true)]
    const page = await htmlOf(withBlog({ db: { mounts } }), 'projects/blog')
    const unfolded = page.replace(/<details>.*?<\/details>/g, '')
    assert.doesNotMatch(page, /rollcall-permits/)
    assertMentions(page, 'db.conf')
    assert.doesNotMatch(unfolded, /db\.conf/)
    assertMentions(unfolded, `${files}/data`)
  })

  it('has its failures on the page Events', async () => {
    assertMentions(await withBlog({ db: killed }).read('events?what=failures'), 'blog-db-1')
  })

  it('shows the sites, the containers of each host and the dependencies', async () => {
    const reader = withBlog()
    matchSnapshot((await reader.open('projects/blog')).lines)
    const page = await htmlOf(reader, 'projects/blog')
    assertMentions(page, 'href="https://blog.example.com"')
    matchSnapshot(/role="img" aria-label="([^"]*)"/.exec(page)?.[1])
  })

  it('tells a stopped database from a finished job, and gives the command', async () => {
    const { lead, lines } = await withBlog({ db: stopped }).open('projects/blog')
    matchSnapshot(lead)
    assertMentions(lines, '✕ stopped', '✓ finished', 'blog-db-1 on host3 stopped')
  })

  it('keeps an unreachable host in its place, with the last report of its containers', async () => {
    const reader = withBlog()
    reader.fail('host3')
    matchSnapshot((await reader.open('projects/blog')).withoutLastSection)
  })

  it('shows the problems and events of its own containers and hosts only', async () => {
    const reader = withBlog({ db: killed })
    const others = (changes = {}) => numbers(5).map((at) => projectContainer('wiki', `app${at}`, changes))
    reader.report({ host4: others(), host5: [projectContainer('wiki', 'db')] })
    reader.report({ host4: others(killed) })
    reader.fail('host5')
    const { problemIds, text } = await reader.open('projects/blog')
    assert.deepEqual(problemIds, ['project/projects/blog:db'])
    assert.doesNotMatch(text, /wiki|host5/)
  })

  it('does not call a project healthy whose containers look up a missing service', async () => {
    const reader = withBlog()
    const facts = { project: 'blog', name: 'queue', clients: 'blog-web-1', times: '20', persistent: 'true' }
    const notice = {
      kind: failedLookupNotice,
      subject: 'blog/queue',
      service: 'blog-queue',
      reason: '',
      since: 1,
      facts,
    }
    reader.node.apply({ type: 'notices.set', node: 'host2', source: 'network', notices: [notice] })
    matchSnapshot((await reader.open('projects/blog')).heading)
    assertMentions(await htmlOf(reader, 'dns'), 'queue in the project <a href="projects/blog">')
  })

  it('shows names with HTML in them as text', async () => {
    const reader = new PageReader()
    const name = '"><img src=x>'
    const mounts = [{ type: 'bind', source: name, target: name, isWritable: true } as const]
    const hostile = projectContainer('blog', name, { ...killed, image: name, ports: [name], mounts })
    reader.report({ [name]: [hostile, projectContainer('blog', 'web', { dependencies: needs(name) })] })
    for (const address of ['', 'projects', 'projects/blog', `hosts/${encodeURIComponent(name)}`, 'search?q=img']) {
      const page = await htmlOf(reader, address)
      assert.match(page, /&lt;img src=x&gt;/, address)
      assert.doesNotMatch(page, /<img/, address)
    }
  })

  it('gives identical replicas one row, and a failed replica its own', async () => {
    const reader = new PageReader()
    const replica = (at: number) => projectContainer('shop', 'web', { name: `web-${at}`, ...(at === 5 && killed) })
    reader.report({ host1: numbers(5).map(replica) })
    const rows = (await htmlOf(reader, 'projects/shop')).matchAll(/<tr id="([^"]*)" class="(\w+)"/g)
    assert.deepEqual(
      [...rows].map(([, id, tone]) => `${tone} ${id}`),
      ['good replicas-container-host1/web-1', 'bad container-host1/web-5'],
    )
  })

  it('shows the failed container among more than fit, finds the others, and lists their dependencies', async () => {
    const reader = new PageReader()
    const service = (at: number) =>
      projectContainer('shop', `s${at}`, { dependencies: needs('s1'), ...(at === 40 && killed) })
    for (const host of numbers(10)) reader.report({ [`host${host}`]: numbers(40).map(service) })
    const page = await htmlOf(reader, 'projects/shop')
    assertMentions(page, 'id="container-host10/shop-s40-1"', '300 of 400', '39 dependencies')
    assert.doesNotMatch(page, /container-host10\/shop-s39-1|<svg/)
    assertMentions(await htmlOf(reader, 'projects/shop?q=s39+host10'), 'container-host10/shop-s39-1', '1 of 400')
  })

  it('suggests near names for an unknown project', async () => {
    const reader = withBlog()
    assert.equal((await reader.render('projects/blgo')).status, 404)
    matchSnapshot((await reader.open('projects/blgo')).lead)
  })
})

describe('projects on other pages', () => {
  it('lead the overview, which shows each container once and leaves out the private network', async () => {
    const reader = withBlog({ db: killed })
    const meta = { [containerMarks.container]: blog().host1[0]!.id }
    reader.register({ name: 'host1', services: [{ name: 'blog-nginx', meta }, { name: privateNetworkService }] })
    reader.report(blog({ db: killed }))
    matchSnapshot((await reader.open('')).withoutLastSection)
  })

  it('are on the page of a host, which is not called healthy while a container is down', async () => {
    const { lines } = await withBlog({ db: killed }).open('hosts/host3')
    matchSnapshot(lines.slice(0, lines.indexOf('Instances')))
  })

  it('are found by name, site, service and image', async () => {
    const reader = withBlog()
    for (const words of ['blog', 'example.com', 'postgres'])
      matchSnapshot((await reader.open(`search?q=${words}`)).lines)
  })

  it('are rendered again when a report changes', async () => {
    const reader = withBlog()
    for (const address of ['', 'projects', 'projects/blog', 'projects/x', 'hosts', 'hosts/host1', 'dns', 'search?q=b'])
      assertMentions(
        (await reader.render(address)).topics.map(({ kind }) => kind),
        'containerReports',
      )
  })

  it('are hidden as far as the token may not read their services', async () => {
    const { node, client, token, signIn } = guardedPage()
    node.apply({ type: 'catalog.register', node: node.node, checks: [] })
    for (const changes of [{}, killed]) {
      const web = projectContainer('blog', 'web', { dependencies: needs('vault') })
      const hidden = [projectContainer('blog', 'vault', changes), projectContainer('payroll', 'app', changes)]
      node.apply(reportCommand(node.node.name, [web, ...hidden]))
    }
    await signIn(token('reader', 'node_prefix "" { policy = "read" } service "blog-web" { policy = "read" }'))
    for (const address of ['', 'projects', 'projects/blog', 'hosts/golden', 'search?q=l']) {
      const { html } = await client.open(address)
      assert.match(html, /blog/, address)
      assert.doesNotMatch(html, /vault|payroll/, address)
    }
    assert.equal((await client.open('projects/payroll')).status, 404)
  })
})

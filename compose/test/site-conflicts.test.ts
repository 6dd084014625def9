/** Two projects that ask for the same sites or names. `slow/site-pairs.test.ts` checks the decisions with the real Traefik. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { previewProject } from '../deploy/src/cli/commands/plan.ts'
import { performCommand } from './compose-commands.ts'
import { pastedLabels } from './pasted-labels.ts'
import { ProjectBench } from './project-bench.ts'
import { resolvedProject, type ServiceEntry } from './project-file.ts'
import { composeRequest } from './proxy-bench.ts'

type Labels = Record<string, string>

const site = (name: string, host: string, service = name): Labels => ({
  'traefik.enable': 'true',
  [`traefik.http.routers.${name}.rule`]: `Host(\`${host}\`)`,
  [`traefik.http.services.${service}.loadbalancer.server.port`]: '80',
})
const shop = site('web', 'shop.example.com')
const sharing = { 'rollcall.share-names': 'true' }

describe('the sites and names of two projects', function () {
  this.timeout(60_000)
  let bench: ProjectBench
  beforeEach(() => {
    bench = new ProjectBench()
  })
  afterEach(() => bench.close())

  function up(project: string, labels: Labels, status = 0, entry: ServiceEntry = {}): Promise<string> {
    bench.projectName = project
    return bench.apply({ web: { labels, keys: { network_mode: 'bridge' }, ...entry } }, status)
  }

  const containersOf = (project: string) =>
    bench.containers.filter(({ Labels }) => Labels['com.docker.compose.project'] === project)

  async function planErrors(name: string, labels: Labels): Promise<string> {
    const project = resolvedProject(name, bench.directory, { web: { labels } })
    const local = { project, directory: bench.directory, services: ['web'], isRolling: false, removesOrphans: false }
    let errors: string[] = []
    await bench.run(async (cluster, open) => {
      errors = (await previewProject(open(cluster), local)).errors
      return 0
    })
    return errors.join('\n')
  }

  function createThroughContext(project: string, labels: Labels): Promise<unknown> {
    const request = composeRequest('web', { labels: { ...labels, 'com.docker.compose.project': project } })
    return bench.command(async (client) => {
      await client.stream({ method: 'POST', path: '/images/create?fromImage=app&tag=1' }).then((body) => body.toArray())
      return client.call('POST', `/containers/create?name=${project}-web-1`, { ...request, Image: 'app:1' })
    })
  }

  it('refuses a staging copy before any change, and accepts the pasted labels', async () => {
    await up('shop', shop)
    const refusal = await up('staging', shop, 1)
    matchSnapshot(refusal)
    assert.deepEqual(containersOf('staging'), [])
    assert.equal(await planErrors('staging', shop), refusal)
    await up('staging', pastedLabels(refusal).web!)
  })

  const middleware = (users: string): Labels => ({ 'traefik.http.middlewares.auth.basicauth.users': users })
  const conflicts: Record<string, [first: Labels, second: Labels, mention: string]> = {
    'a router': [shop, site('web', 'blog.example.com', 'blog'), 'router "web"'],
    'a service': [shop, site('blog', 'blog.example.com', 'web'), 'service "web"'],
    'a name in another case': [shop, site('WEB', 'blog.example.com', 'blog'), 'router "web"'],
    'a host name': [shop, site('blog', 'Shop.Example.com'), 'the site shop.example.com'],
    'the service that a router gets': [
      site('shop', 'shop.example.com', 'web'),
      { 'traefik.enable': 'true', 'traefik.http.routers.web.rule': 'Host(`blog.example.com`)' },
      'service "web"',
    ],
    'a middleware with other settings': [
      { ...shop, ...middleware('a:$1$first') },
      {
        ...site('blog', 'blog.example.com'),
        'traefik.http.routers.blog.middlewares': 'auth@docker',
        ...middleware('b:$1$second'),
      },
      'middleware "auth"',
    ],
  }
  for (const [name, [first, second, mention]] of Object.entries(conflicts))
    it(`refuses a conflict over ${name}`, async () => {
      await up('shop', first)
      const refusal = await up('blog', second, 1)
      assertMentions(refusal, mention, 'project shop')
      assert.doesNotMatch(refusal, /\$second/)
      const pasted = pastedLabels(refusal).web!
      if ('traefik.http.routers.blog.middlewares' in second) {
        assert.equal(pasted['traefik.http.routers.blog.middlewares'], 'blog-auth@docker')
        pasted['traefik.http.middlewares.blog-auth.basicauth.users'] = 'b:$1$second'
      }
      await up('blog', pasted)
    })

  it('accepts an equal middleware, and a middleware of another project that a router only names', async () => {
    await up('shop', { ...shop, ...middleware('a:$1$first') })
    await up('blog', { ...site('blog', 'blog.example.com'), ...middleware('a:$1$first') })
    await up('wiki', { ...site('wiki', 'wiki.example.com'), 'traefik.http.routers.wiki.middlewares': 'auth@docker' })
  })

  it('shares a site only if both projects have the label', async () => {
    await up('blue', shop)
    assertMentions(await up('green', { ...shop, ...sharing }, 1), 'rollcall.share-names', 'project blue')
    await up('blue', { ...shop, ...sharing })
    await up('green', shop, 1)
    await up('green', { ...shop, ...sharing })
    // The label does not let another site lead to the shared service.
    assertMentions(await up('green', { ...site('other', 'green.example.com', 'web'), ...sharing }, 1), 'service "web"')
  })

  it('keeps the claims of a stopped project, and frees them with down', async () => {
    await up('shop', shop)
    await bench.expect('compose stop')
    await up('staging', shop, 1)
    bench.projectName = 'shop'
    await bench.expect('compose down')
    await up('staging', shop)
  })

  it('keeps the claims of a project whose host is down', async () => {
    await up('shop', shop, 0, { host: 'host2' })
    const Tags = Object.entries(shop).map(([key, value]) => `${key}=${value}`)
    const Service = { Service: 'shop-web', Tags, Meta: { 'registrator-container': containersOf('shop')[0]!.Id } }
    await bench.agent.json(
      '/v1/catalog/register',
      'PUT',
      JSON.stringify({ Node: 'host2', Address: '10.0.0.2', Service }),
    )
    bench.engineOf('host2').isDown = true
    assertMentions(await up('staging', shop, 1), 'project shop')
  })

  it('refuses the labels of an image', async () => {
    await up('shop', shop)
    assertMentions(
      await up('staging', { 'traefik.enable': 'true' }, 1, { image: 'site:1' }),
      'project shop',
      'The image of web',
    )
    assert.deepEqual(containersOf('staging'), [])
  })

  it('lets both projects of an existing conflict deploy, but not widen the conflict', async () => {
    await up('shop', {
      ...shop,
      ...site('admin', 'admin.example.com'),
      'traefik.http.routers.admin.service': 'admin',
      'traefik.http.routers.web.service': 'web',
    })
    await up('staging', {})
    Object.assign(containersOf('staging')[0]!.Labels, shop)
    await up('staging', { ...shop, 'traefik.http.routers.web.priority': '30' }, 0, { image: 'app:2' })
    assertMentions(await up('staging', site('web', 'admin.example.com'), 1), 'admin.example.com')
    await up('shop', shop, 0, { image: 'app:2' })
  })

  it('asks nobody when an update claims nothing new', async () => {
    await up('shop', shop)
    const requests: string[] = []
    bench.agent.intercept = (request) => void requests.push(request)
    await up('shop', shop, 0, { image: 'app:2' })
    assert.deepEqual(
      requests.filter((request) => request.includes('claims')),
      [],
    )
    await up('shop', site('web', 'www.example.com'))
    assert.ok(requests.some((request) => request.includes('claims')))
  })

  it('refuses a client of the context', async () => {
    await up('shop', shop)
    await assert.rejects(createThroughContext('staging', shop), /project shop/)
    await createThroughContext('blog', site('blog', 'blog.example.com'))
  })

  it('refuses a site that another up has claimed, before that up has a container', async () => {
    const project = resolvedProject('shop', bench.directory, { web: { labels: shop } })
    const status = await bench.runCompose(project, ['up', '-d'], async (run) => {
      await assert.rejects(createThroughContext('staging', shop), /project shop/)
      await performCommand(run, ['up', '-d'], ['web'])
      return 0
    })
    assert.equal(status, 0)
    assert.deepEqual(containersOf('staging'), [])
    assert.deepEqual((await bench.agent.client.kv.list('rollcall/deploy/claims/')).value, [])
  })

  it('lets exactly one of several commands at the same time have a site', async () => {
    const results = await Promise.allSettled(['one', 'two', 'three'].map((name) => createThroughContext(name, shop)))
    assert.deepEqual(results.map(({ status }) => status).sort(), ['fulfilled', 'rejected', 'rejected'])
    assert.equal(['one', 'two', 'three'].flatMap(containersOf).length, 1)
  })

  it('lets a rollback continue without the site and the names that another project has taken since', async () => {
    const rule = 'Host(`shop.example.com`) || Host(`old.example.com`)'
    await up('shop', { ...shop, 'traefik.http.routers.web.rule': rule })
    await up('shop', site('store', 'shop.example.com'))
    await up('blog', site('web', 'old.example.com'))
    matchSnapshot((await bench.expect('rollback --yes shop')).match(/^Warning: .*/gm)?.join('\n') ?? '')
    const { Labels } = containersOf('shop')[0]!
    assert.deepEqual(Object.fromEntries(Object.entries(Labels).filter(([key]) => key.startsWith('traefik.'))), {
      'traefik.enable': 'true',
      'traefik.http.routers.shop-web.rule': 'Host(`shop.example.com`)',
      'traefik.http.routers.shop-web.priority': `${rule.length}`,
      'traefik.http.services.shop-web.loadbalancer.server.port': '80',
    })
    await bench.expect('compose down')
    await up('shop', { ...shop, 'traefik.http.routers.web.rule': rule })
    assert.equal(containersOf('shop')[0]!.Labels['traefik.http.routers.web.rule'], rule)
  })

  describe('with a middleware that a second service of the project names', () => {
    const office = (range: string): Labels => ({ 'traefik.http.middlewares.office.ipallowlist.sourcerange': range })
    const reference = 'traefik.http.routers.admin.middlewares'
    const file = {
      web: { labels: { ...shop, ...office('192.0.2.7/32') } },
      admin: { labels: { ...site('admin', 'admin.example.com'), [reference]: 'office' } },
    }
    async function defineInBlog(): Promise<void> {
      await up('blog', { ...site('blog', 'blog.example.com'), ...office('0.0.0.0/0') })
      bench.projectName = 'shop'
    }

    it('advises the new name for both services', async () => {
      await defineInBlog()
      const { web, admin } = pastedLabels(await bench.apply(file, 1))
      assert.equal(admin?.[reference], 'shop-office')
      await bench.apply({ web: { labels: web! }, admin: { labels: admin! } })
    })

    it('gives both services the new name in a rollback', async () => {
      await bench.apply(file)
      await bench.apply({ web: { labels: shop }, admin: {} })
      await defineInBlog()
      await bench.expect('rollback --yes shop')
      assert.equal(bench.find('admin')?.container.Labels[reference], 'shop-office')
    })
  })

  describe('in the catalog', () => {
    const named = (SERVICE_NAME: string): ServiceEntry => ({ keys: { environment: { SERVICE_NAME } } })

    it("refuses another project's SERVICE_NAME, and accepts the pasted label", async () => {
      await up('shop', {}, 0, named('web'))
      const refusal = await up('staging', {}, 1, named('web'))
      assertMentions(refusal, 'service name "web"', 'project shop', 'rollcall.share-names')
      await up('staging', pastedLabels(refusal).web!, 0, named('web'))
      await up('shop', {}, 0, { ...named('web'), image: 'app:2' })
    })

    it('lets a rollback continue without the name and the tags that another project has taken since', async () => {
      const SERVICE_TAGS = 'blue,traefik.enable=true,traefik.http.routers.web.rule=Host(`shop.example.com`)'
      await up('shop', {}, 0, { keys: { environment: { SERVICE_NAME: 'web', SERVICE_TAGS } } })
      await up('shop', {})
      await up('blog', shop, 0, named('web'))
      await bench.expect('rollback --yes shop')
      const { Labels } = containersOf('shop')[0]!
      assert.equal(Labels.SERVICE_NAME, 'shop-web')
      assert.equal(Labels.SERVICE_TAGS, 'blue')
    })

    for (const name of ['consul', 'Rollcall-Entry'])
      it(`refuses the name ${name}`, async () => {
        assertMentions(await up('shop', {}, 1, named(name)), `SERVICE_NAME: shop-${name}`)
        await up('shop', { SERVICE_NAME: `shop-${name}` }, 0, named(name))
      })
  })
})

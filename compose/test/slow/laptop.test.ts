/** `status`, `ui` and completion as on a laptop: through real ssh to three agents with ACLs, in Chromium. The tests depend on their order. */
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { get } from 'node:http'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { connect } from 'registry/connect'
import { Cluster, Process } from '../../../registry/test/processes/cluster.ts'
import { launchChromium } from '../../../registry/test/web/chromium.ts'
import { ProjectReporter } from '../../../registry/test/web/project-reporter.ts'
import { blog } from '../../../registry/test/web/sample-projects.ts'
import { connected, Visitor } from '../../../registry/test/web/visitor.ts'
import { assertMentions } from '../../../test/mentions.ts'
import { until } from '../../../test/until.ts'
import { writeSettings } from '../../deploy/src/cli/access/settings.ts'
import { LogBench } from '../log-bench.ts'
import { type SshBench, useSsh } from '../ssh-bench.ts'

describe('the plugin on a laptop', () => {
  const management = randomUUID()
  const cluster = new Cluster(3)
  const administrator = connect({ address: `${cluster.host(3).address}:8500`, token: management }, {})
  const environment = {
    DOCKER_CONFIG: cluster.folder,
    CONSUL_HTTP_TOKEN: '',
    CONSUL_HTTP_TOKEN_FILE: '',
    ROLLCALL_ENGINES: '',
  }
  const started: Process[] = []
  const reporter = new ProjectReporter()
  let bench: SshBench
  let browser: Browser | undefined
  let visitor: Visitor

  afterEach(async () => {
    await visitor.leave()
    await Promise.all(started.splice(0).map((each) => each.signal('SIGTERM')))
  })
  // Each host's loopback is the address of its agent.
  useSsh((next) => {
    bench = next
    bench.redirectLoopback()
  })
  before(async function () {
    browser = await launchChromium()
    if (browser === undefined) return this.skip()
    const file = join(cluster.folder, 'acl.json')
    const tokens = { initial_management: management, agent: management }
    writeFileSync(file, JSON.stringify({ acl: { enabled: true, default_policy: 'deny', tokens } }))
    for (const host of cluster.hosts)
      host.start('-server', '-bootstrap-expect=3', `-retry-join=${cluster.host(1).address}`, `-config-file=${file}`)
    const { SecretID: token } = await until('a deploy token', () =>
      administrator.people.grant({ Name: 'ann@laptop', Kind: 'laptop' }),
    )
    const hosts = cluster.hosts.map(({ name, address }) => ({ name, url: `ssh://${address}` }))
    await writeSettings(environment, { entry: hosts[0]!.url, hosts, token })
  })
  beforeEach(async () => {
    visitor = await Visitor.arrive(browser!)
  })
  after(async () => {
    reporter.stop()
    await browser?.close()
    await cluster.end()
  })

  function start(line: string, variables = {}): Process {
    const words = [join(import.meta.dirname, '../../deploy/src/main.ts'), ...line.split(' ')]
    started.push(new Process(words, process.execPath, { ...environment, ...variables }))
    return started.at(-1)!
  }

  async function run(line: string, status = 0): Promise<string> {
    const command = start(line)
    assert.equal((await command.ended).code, status, command.output)
    return command.output
  }

  const urlOf = async (command: Process) => (await command.shows(/^http:\S+(?=\n)/m))[0]

  async function open(url: string): Promise<Page> {
    const page = await visitor.context.newPage()
    await page.goto(url)
    await connected(page)
    return page
  }

  async function assertLive(page: Page, name: string): Promise<void> {
    await administrator.agent.registerService({ Name: name })
    await page.getByRole('link', { name }).first().waitFor()
  }

  it('status says how to deploy the first project', async () => {
    await until('a healthy cluster', async () => (await administrator.operator.status()).Problems.length === 0)
    assertMentions(await run('status'), 'docker rollcall compose up -d')
  })

  it("status gives the deploy token the administrator's answers", async () => {
    for (const [at, containers] of Object.values(blog()).entries())
      await reporter.report(cluster.host(at + 1), containers, management)
    await until('all reports', async () => (await administrator.operator.projects()).value[0]?.Hosts.length === 3)
    const { Overview } = JSON.parse(await run('status --format json'))
    assert.equal(Overview.Uncertainty, '')
    assert.deepEqual(Overview, (await administrator.operator.status()).Overview)
    assertMentions(await run('status blog'), 'https://blog.example.com', /^web +host2, host3 +2 of 2 /m)
    assertMentions(await run('status blgo', 1), '"blgo"', 'blog')
  })

  it('completes projects and services, but no name that a shell would expand', async () => {
    const services = { db: { replicas: {}, volumes: [], paths: {} } }
    const record = JSON.stringify({ format: 1, services, adoptedDirectories: {}, fileHosts: [], containers: [] })
    for (const name of ['blog', 'b$HOME']) await administrator.kv.put(`rollcall/deploy/projects/${name}`, record)
    assert.equal(await run('__complete rollcall status b'), 'blog\n:4\n')
    assert.equal(await run('__complete rollcall restore --at 2h blog '), 'db\n:4\n')
  })

  it('ui starts a browser without a secret in its arguments or cookies, and updates the pages', async () => {
    const command = start('ui', { BROWSER: bench.script('browser', `echo "$@" >${bench.file('opened')}`) })
    const url = await urlOf(command)
    const file = await until('the browser', () => new URL(readFileSync(bench.file('opened'), 'utf8')))
    assert.equal(statSync(file).mode & 0o777, 0o600)
    const page = await open(file.href)
    assert.equal(page.url(), url)
    assertMentions(String(await page.locator('a.reader').textContent()), 'ann@laptop')
    await page.locator('nav a[href=services]').click()
    await page.waitForURL(`${url}services`)
    await assertLive(page, 'first')
    assert.deepEqual(
      (await visitor.context.cookies()).map(({ name }) => name),
      ['rollcall-zone'],
    )
    assert.deepEqual(visitor.complaints, [])
    assert.equal((await command.signal('SIGINT')).code, 0)
    assert.equal(existsSync(file), false)
  })

  it('ui follows logs through ssh, and exits while a page follows them', async () => {
    const engines = new LogBench()
    const socket = bench.file('logs.sock')
    await once(engines.host1.server.listen(socket), 'listening')
    try {
      const web = engines.host1.run('web')
      web.print('first line')
      const command = start('ui --no-open', {
        ROLLCALL_ENGINES: `host1=ssh://${cluster.host(1).address}${socket},host2=none,host3=none`,
        CONSUL_HTTP_ADDR: '',
        CONSUL_HTTP_TOKEN: management,
      })
      const page = await open(`${await urlOf(command)}projects/blog`)
      await page.getByText('first line').waitFor()
      web.print('second line')
      await page.getByText('second line').waitFor()
      assert.equal((await command.signal('SIGINT')).code, 0)
      await page.locator('.log-warnings', { hasText: 'docker rollcall ui' }).waitFor()
      await until('the end of the request', () => web.followers.size === 0)
    } finally {
      engines.close()
    }
  })

  it('ui refuses requests without its URL, and forms of other sites', async () => {
    const url = await urlOf(start('ui --no-open'))
    const { origin, port } = new URL(url)
    const statusOf = async (address: string, headers = {}) =>
      (await once(get(address, { headers }), 'response'))[0].resume().statusCode
    assert.equal(await statusOf(url), 200)
    for (const path of ['/', '/ui/', '/ui/live', `/${'0'.repeat(32)}/ui/`, '/v1/status/leader'])
      assert.equal(await statusOf(origin + path, { referer: `${origin}/ui/` }), 403, path)
    assert.equal(await statusOf(url, { host: `example.com:${port}` }), 403)
    assert.equal(await statusOf(`${origin}/v1/status/leader`, { referer: url }), 200)
    assert.equal(await statusOf(`${origin}/v1/kv/rollcall/deploy/projects/blog`, { referer: url }), 403)
    const form = {
      method: 'POST',
      body: 'sign-out=1',
      headers: { origin: 'http://127.0.0.1:1' },
      redirect: 'manual',
    } as const
    assert.equal((await fetch(`${url}sign-in`, form)).status, 403)
    await assert.rejects(statusOf(url.replace('127.0.0.1', cluster.host(1).address)), { code: 'ECONNREFUSED' })
    assertMentions(await run(`ui --port ${port}`, 1), port, '--port')
  })

  it('ui lets the user change to another token', async () => {
    const url = await urlOf(start('ui --no-open'))
    const page = await open(`${url}sign-in`)
    assert.equal(await page.locator('nav a[href=access]').count(), 0)
    await page.locator('#sign-out button').click()
    await page.locator('#secret').fill(management)
    await page.keyboard.press('Enter')
    await page.locator('nav a[href=access]').waitFor()
    assert.deepEqual(
      (await visitor.context.cookies()).map(({ name }) => name),
      ['rollcall-zone'],
    )
  })

  it('an open page and both commands go on when the connected host falls silent', async () => {
    const page = await open(`${await urlOf(start('ui --no-open'))}services`)
    cluster.host(1).process?.child.kill('SIGSTOP')
    await page.locator('#lost').waitFor()
    await assertLive(page, 'second')
    await until(
      'a problem of the project',
      async () => (await administrator.operator.projects()).value[0]?.Problems?.length,
    )
    assertMentions(await run('status blog', 3), 'host1', /^nginx +host1 +0 of 1 /m)
    await open(await urlOf(start('ui --no-open')))
  })
})

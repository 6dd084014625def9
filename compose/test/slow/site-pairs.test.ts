/**
 * Deploys random pairs of projects whose labels overlap. The plugin decides on doubles of the engines. Each container that it creates
 * then gets a web server on loopback, and the registrator's tags in a real agent, which a real Traefik reads.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { connect } from 'registry/connect'
import { requestProxy } from '../../../registrator/src/entry/proxy-request.ts'
import { traefikTags, withAddressTag } from '../../../registrator/src/services/traefik-labels.ts'
import { Random } from '../../../registry/src/io/random.ts'
import { Cluster, Process } from '../../../registry/test/processes/cluster.ts'
import { byEffort } from '../../../test/effort.ts'
import { freePort } from '../../../test/free-port.ts'
import { until } from '../../../test/until.ts'
import { pastedLabels } from '../pasted-labels.ts'
import { ProjectBench } from '../project-bench.ts'

type Labels = Record<string, string>

const projects = ['shop', 'blog']
const loopback = '127.0.0.1'
const seeds = process.env.SEEDS?.split(',').map(Number) ?? Array.from({ length: byEffort(8, 100) }, (_, at) => at + 1)

function randomLabels(random: Random, project: string): Labels {
  const pick = <T>(items: T[]): T => random.pick(items)!
  const name = () => pick(['web', 'app', project])
  const alternative = () => {
    const host = pick([
      'Host(`a.test`)',
      'Host(`a.test`)',
      'Host(`b.test`)',
      'Host(`c.test`)',
      'HostRegexp(`^[ab]\\.test$`)',
    ])
    return host + pick(['', '', ' && PathPrefix(`/api`)', ' && PathPrefix(`/api/v2`)'])
  }
  const router = `traefik.http.routers.${name()}`
  const labels: Labels = { 'traefik.enable': 'true' }
  labels[`${router}.rule`] = Array.from({ length: pick([1, 1, 2]) }, alternative).join(' || ')
  if (random.chance(0.2)) labels[`${router}.priority`] = pick(['2', '1000'])
  if (random.chance(0.7)) {
    const service = name()
    labels[`traefik.http.services.${service}.loadbalancer.server.port`] = '80'
    if (random.chance(0.5)) labels[`${router}.service`] = service + pick(['', '@docker'])
  }
  if (random.chance(0.5)) {
    const middleware = name()
    labels[`traefik.http.middlewares.${middleware}.headers.customresponseheaders.X-Mark`] = pick([project, 'both'])
    labels[`${router}.middlewares`] = middleware + pick(['', '@docker'])
  }
  return labels
}

const valueEndingWith = (labels: Labels, end: string) => Object.entries(labels).find(([key]) => key.endsWith(end))?.[1]

/** The shortest request for each host name in the rule. */
const addressesIn = (labels: Labels): [host: string, path: string][] =>
  [...(valueEndingWith(labels, '.rule') ?? '').matchAll(/Host\(`(.*?)`\)(?: && PathPrefix\(`(.*?)`\))?/g)].map(
    ([, host = '', path = '/']) => [host, path],
  )

describe('random pairs of projects behind Traefik', () => {
  const cluster = new Cluster(1)
  const { agent } = connect({ timeout: 10_000 }, { CONSUL_HTTP_ADDR: `${cluster.host(1).address}:8500` })
  const servers = new Map<string, Server>()
  const outcomes = { accepted: 0, refused: 0, withheld: 0 }
  let traefik: Process
  let port: number
  let loads = 0

  before(async () => {
    await cluster.begin()
    for (const name of [...projects, 'loaded']) {
      const server = createServer((_, response) => response.end(name))
      servers.set(name, server)
      await once(server.listen(0, loopback), 'listening')
    }
    port = await freePort()
    const program = execFileSync(`${import.meta.dirname}/../../../scripts/tools/peer-traefik.sh`, { encoding: 'utf8' })
    const flags = [
      '--global.checknewversion=false',
      `--entrypoints.web.address=${loopback}:${port}`,
      `--providers.consulcatalog.endpoint.address=${cluster.host(1).address}:8500`,
      '--providers.consulcatalog.exposedbydefault=false',
      '--providers.consulcatalog.refreshinterval=50ms',
      '--providers.providersthrottleduration=10ms',
    ]
    traefik = new Process(flags, program.trim())
  })
  after(async () => {
    await traefik.killNow()
    for (const server of servers.values()) server.close().closeAllConnections()
    await cluster.end()
  })

  async function visit(site: string, path: string) {
    const response = await requestProxy({ host: loopback, port, isHttps: false, site, path, timeout: 30_000 })
    return { project: await text(response), mark: response.headers['x-mark'] }
  }

  function register(name: string, labels: Labels): Promise<void> {
    const Port = (servers.get(name)!.address() as AddressInfo).port
    const exposed = { containerPort: 80, protocol: 'tcp', reachablePort: Port } as const
    const Tags = withAddressTag(traefikTags(labels, [exposed], true).tagsOf(exposed), `${loopback}:${Port}`)
    return agent.registerService({ ID: name, Name: `${name}-web`, Address: loopback, Port, Tags })
  }

  /** Traefik may read the new site `loaded` together with older entries, but not twice in a row. */
  async function load(running: Map<string, Labels>): Promise<void> {
    for (const project of projects) await register(project, running.get(project) ?? { 'traefik.enable': 'false' })
    for (let round = 0; round < 2; round++) {
      const site = `load${++loads}.example`
      await register('loaded', { 'traefik.enable': 'true', 'traefik.http.routers.loaded.rule': `Host(\`${site}\`)` })
      await until('Traefik has loaded the catalog', async () => (await visit(site, '/')).project === 'loaded')
    }
  }

  for (const seed of seeds)
    it(`sends each request to its own project, with seed ${seed}`, async () => {
      const random = new Random(seed)
      const bench = new ProjectBench()
      const story: string[] = []
      const running = new Map<string, Labels>()
      /** A rollback may leave a project without its visitors, until the project gets other labels. */
      const withheld = new Set<string>()
      const files = new Map<string, Labels>()
      const formerLabels = new Map<string, Labels | undefined>()
      const up = async (labels: Labels) => {
        story.push(`${bench.projectName}: up ${JSON.stringify(labels)}`)
        bench.file = { web: { labels, keys: { network_mode: 'bridge' } } }
        const status = await bench.type('compose up -d')
        if (status !== 0) return status
        formerLabels.set(bench.projectName, files.get(bench.projectName))
        files.set(bench.projectName, labels)
        return 0
      }
      try {
        for (let step = 0; step < 9; step++) {
          const project = projects[step % 2]!
          // The project takes what the other project has just given up, which the other project may then roll back to.
          const given = random.chance(0.5) ? formerLabels.get(projects[(step + 1) % 2]!) : undefined
          bench.projectName = project
          if (step > 3 && random.chance(0.5)) {
            story.push(`${project}: rollback`)
            const status = await bench.type(`rollback --yes ${project}`)
            if (status !== 0) assert.match(bench.log.join('\n'), /has no (earlier )?revision/)
            if (bench.log.some((line) => line.includes('takes no visitors'))) {
              withheld.add(project)
              outcomes.withheld++
            }
          } else if ((await up(given ?? randomLabels(random, project))) === 0) {
            withheld.delete(project)
            outcomes.accepted++
          } else {
            outcomes.refused++
            if (random.chance(0.5)) {
              assert.equal(await up(pastedLabels(bench.log.join('\n')).web!), 0, [...story, ...bench.log].join('\n'))
              withheld.delete(project)
            }
          }
          for (const { Labels } of bench.containers.filter(({ Labels }) =>
            projects.includes(Labels['com.docker.compose.project']!),
          ))
            running.set(Labels['com.docker.compose.project']!, Labels)
          await load(running)
          // Traefik takes turns among the containers of a service.
          for (const [name, labels] of running)
            for (const [host, path] of withheld.has(name) ? [] : addressesIn(labels))
              for (let turn = 0; turn < 2; turn++) {
                const expected = { project: name, mark: valueEndingWith(labels, 'X-Mark') }
                const found = await visit(host, path)
                assert.deepEqual(found, expected, [...story, `${host}${path}: ${JSON.stringify(found)}`].join('\n'))
              }
        }
      } finally {
        bench.close()
      }
    })

  it('has seen each decision of the plugin', function () {
    if (process.env.SEEDS) this.skip()
    for (const [outcome, count] of Object.entries(outcomes)) assert.ok(count > 0, `nothing was ${outcome}`)
  })
})

/** Two projects with sites that survive the loss of any of three hosts, in one store without a cluster. Tests take that apart. */
import { type BackupReport, backupMeta, recoveryService } from '../../src/api/backup-reports.ts'
import { containerMarks } from '../../src/api/container-meta.ts'
import { qualifiedName, type ReportedContainer } from '../../src/api/container-reports.ts'
import { entryService, floatingService, siteName } from '../../src/api/entry-point.ts'
import type { Notice } from '../../src/api/notices.ts'
import { type Ownership, ownershipKey, ownershipText } from '../../src/api/ownership.ts'
import type { ClusterStatusShape } from '../../src/api/shapes.ts'
import { clusterStatusSteps } from '../../src/diagnosis/cluster-status.ts'
import { SingleNode } from '../api/single-node.ts'
import { type Changes, exited, mounted } from '../reported-containers.ts'
import { PageReader } from './page-reader.ts'
import { needs, projectContainer, reportCommand } from './sample-projects.ts'

export const now = Date.UTC(2026, 0, 31, 9)
export const minute = 60_000
const hosts = ['host1', 'host2', 'host3']

export interface SiteSetup {
  servers?: string[]
  proxies?: string[]
  hasFloatingAddress?: boolean
}

export class SampleSites extends PageReader {
  static async create(setup: SiteSetup = {}): Promise<SampleSites> {
    const sites = SampleSites.#withServers(setup)
    for (const name of hosts)
      sites.run(name, 'blog', 'web', { urls: ['https://blog.example.com'], dependencies: needs('db') })
    for (const name of ['host1', 'host2']) sites.run(name, 'wiki', 'app', { urls: ['https://wiki.example.com'] })
    sites.run('host3', 'blog', 'db', mounted('blog_data'))
    sites.run('host2', 'blog', 'worker')
    sites.run('host1', 'blog', 'migrate', exited('finished'))
    sites.#startOwnServices(setup)
    sites.backUp('host3', {})
    await sites.own('db')
    await sites.own('worker', { owner: 'host2', standby: 'host1' })
    return sites
  }

  static withoutProjects(): SampleSites {
    const sites = SampleSites.#withServers({})
    sites.#startOwnServices({})
    return sites
  }

  static #withServers({ servers = hosts }: SiteSetup): SampleSites {
    const identity = { id: '', name: 'host1', datacenter: 'dc1', host: '10.0.0.1', port: 8300 }
    const sites = new SampleSites(new SingleNode({ identity }))
    sites.node.options.clock.wall = () => now
    sites.setServers(Object.fromEntries(servers.map((name) => [name, 'alive'])))
    return sites
  }

  #startOwnServices({ servers = hosts, proxies = hosts, hasFloatingAddress = true }: SiteSetup): void {
    for (const name of servers) this.backUp(name)
    for (const name of proxies) {
      const meta = { address: '10.0.0.50', ...(name === proxies[0] && { held: 'yes' }) }
      this.offer(name, entryService, { https: 'yes' })
      if (hasFloatingAddress) this.offer(name, floatingService, meta)
    }
  }

  readonly #containers = new Map<string, ReportedContainer[]>()

  /** Adds or replaces the service's container on the host, and registers a container that has a site. */
  run(host: string, project: string, service: string, changes: Changes = {}, meta = {}): void {
    const container = projectContainer(project, service, { name: `${project}-${service}-${host}`, ...changes })
    const all = [...(this.#containers.get(host) ?? []).filter(({ id }) => id !== container.id), container]
    this.#containers.set(host, all)
    if (!this.api.members('lan').some(({ name }) => name === host)) this.report({ [host]: [] })
    const services = container.urls.map((url) => ({
      name: qualifiedName(container),
      tags: ['traefik.enable=true', `traefik.http.routers.${project}.rule=Host(\`${siteName(url)}\`)`],
      meta: { [containerMarks.container]: container.id, ...meta },
      checks: [{ id: qualifiedName(container), status: 'passing' }],
    }))
    this.register({ name: host, services })
    this.node.apply(reportCommand(host, all))
  }

  /** Registers a service with one check. */
  offer(host: string, name: string, meta: Record<string, string> = {}, status = 'passing'): void {
    this.register({ name: host, services: [{ name, meta, checks: [{ id: name, status }] }] })
  }

  /** Replaces the host's reports. The default is a recent backup of blog-db on host2. */
  backUp(host: string, ...changes: Partial<BackupReport>[]): void {
    const report: BackupReport = {
      ...{ kind: 'upload', project: 'blog', service: 'db', dataHost: '', target: 'host2', failure: '' },
      ...{ epoch: 1, interval: 5 * minute, at: now - 2 * minute, since: now - 600 * minute },
    }
    this.offer(host, recoveryService, backupMeta(changes.map((each) => ({ ...report, ...each }))))
  }

  /** By default, host3 owns the service of blog, and host2 is its armed standby. */
  async own(service: string, changes: Partial<Ownership> = {}, project = 'blog'): Promise<void> {
    const ownership: Ownership = {
      ...{
        serial: 1,
        plan: 'plan',
        epoch: 1,
        owner: 'host3',
        standby: 'host2',
        reason: '',
        changedAt: 0,
        takeovers: [],
      },
      ...{
        isExclusive: true,
        isArmed: true,
        isSuspended: false,
        isStarting: false,
        isLossless: false,
        isReturn: false,
      },
    }
    await this.node.request(
      'PUT',
      `/v1/kv/${ownershipKey(project, service)}`,
      ownershipText({ ...ownership, ...changes }, now),
    )
  }

  /** Lets the sidecar of the host's Traefik report a notice about each subject. */
  notice(node: string, kind: string, subject = 'blog.example.com', ...others: string[]): void {
    const notice = { kind, reason: 'responds with status 502', service: '', since: now - minute, facts: {} }
    this.#setNotices(
      node,
      [subject, ...others].map((each) => ({ ...notice, subject: each })),
    )
  }

  clearNotices(node: string): void {
    this.#setNotices(node, [])
  }

  #setNotices(node: string, notices: Notice[]): void {
    this.node.apply({ type: 'notices.set', node, source: 'program/entry', notices })
    if (node === 'host1') Object.assign(this.api, { notices: { own: () => notices } })
  }

  /** Makes the host unreachable. The loss becomes the only event. */
  failAt(node: string, at: number): void {
    this.fail(node)
    const event = { id: 1, index: 1, kind: 'member-failed', node, at }
    const value = [{ ...this.api.view.clusterEvents().value[Symbol.iterator]().next().value, ...event }]
    Object.assign(this.node.store, { clusterEvents: () => ({ value }) })
  }

  /** host3 has failed, and host2 is starting the database. */
  async beginTakeover(): Promise<void> {
    this.fail('host3')
    await this.own('db', { owner: 'host2', standby: 'host3', isArmed: false, isStarting: true })
  }

  status(): ClusterStatusShape {
    return [...clusterStatusSteps(this.api, this.node.options)].at(-1) as ClusterStatusShape
  }
}

/** Reads pages of the web page as a person does: the text of `<main>`, from one store without a cluster. */
import assert from 'node:assert/strict'
import type { AgentApi } from '../../src/agent/agent-api.ts'
import type { ReportedContainer } from '../../src/api/container-reports.ts'
import type { CheckResult, Member, NodeName, ServiceDefinition } from '../../src/model.ts'
import { serfHealthId } from '../../src/model.ts'
import { PageRenderer, type RenderedPage } from '../../src/web/page-renderer.ts'
import type { WebServices } from '../../src/web/web-options.ts'
import { SingleNode } from '../api/single-node.ts'
import { check as sampleCheck, service as sampleService } from '../store/samples.ts'
import { pageDns } from './page-dns.ts'
import { type PageWords, pageWords, plainText } from './page-words.ts'
import { reportCommand } from './sample-projects.ts'

type RegisteredCheck = Partial<CheckResult> & Pick<CheckResult, 'id'>

interface RegisteredHost {
  name: NodeName
  /** Default: passing. */
  serfHealth?: 'passing' | 'critical'
  /** The checks of the host. */
  checks?: RegisteredCheck[]
  /** Services with their checks. */
  services?: (Partial<ServiceDefinition> & { name: string; checks?: RegisteredCheck[] })[]
}

export const samplePageClient = {
  mayWrite: true,
  timeZone: 'UTC',
  isConfidential: true,
  signInKey: '',
  clientAddress: '127.0.0.1',
}

export class PageReader {
  readonly node: SingleNode
  client = { ...samplePageClient }
  services: Partial<WebServices> = {}
  /** Change it to have other members or another leader. */
  readonly api: AgentApi

  constructor(node = new SingleNode()) {
    this.node = node
    this.api = Object.create(node.api)
  }

  /** Members besides the one that a `SingleNode` has; all are servers, and voters while they are in `peers`. */
  setServers(statuses: Readonly<Record<NodeName, Member['status']>>): void {
    const names = Object.keys(statuses)
    const members = names.map((name, at): Member => {
      const tags = { role: 'consul', id: name, port: '8300', dc: 'dc1' }
      return {
        name,
        address: { host: `10.0.0.${at + 1}`, port: 8301 },
        status: statuses[name] as Member['status'],
        tags,
        incarnation: 1,
      }
    })
    const peers = members.map(({ address }) => `${address.host}:8300`)
    Object.assign(this.api, { members: () => members, peers: () => peers, leader: () => peers[0] })
  }

  register({ name, serfHealth = 'passing', checks = [], services = [] }: RegisteredHost): void {
    const node = { ...this.node.node, id: '', name, address: '10.0.0.9' }
    const gossip = { id: serfHealthId, name: 'Serf Health Status', status: serfHealth }
    this.node.apply({ type: 'catalog.register', node, checks: [gossip, ...checks].map((check) => checkResult(check)) })
    for (const { checks: own = [], ...given } of services) {
      const service = sampleService(given.name, given)
      this.node.apply({
        type: 'catalog.register',
        node,
        service,
        checks: own.map((check) => checkResult(check, service.id)),
      })
    }
  }

  /** Registers the hosts, and stores their reports of project containers. */
  report(hosts: Readonly<Record<NodeName, readonly ReportedContainer[]>>): void {
    for (const [name, containers] of Object.entries(hosts)) {
      if (this.node.store.node(name).value === undefined) this.register({ name })
      const tags = { role: 'node', id: name, dc: 'dc1' }
      const others = this.api.members('lan').filter((each) => each.name !== name)
      const member: Member = { name, address: { host: '10.0.0.9', port: 8301 }, status: 'alive', tags, incarnation: 1 }
      Object.assign(this.api, { members: () => [...others, member] })
      this.node.apply(reportCommand(name, containers))
    }
  }

  /** Makes a host of `report` unreachable. */
  fail(name: NodeName): void {
    const members = this.api.members('lan').map((each) => (each.name === name ? { ...each, status: 'failed' } : each))
    Object.assign(this.api, { members: () => members })
    this.register({ name, serfHealth: 'critical' })
  }

  /** The text between the tags, with single spaces. */
  async read(address: string): Promise<string> {
    return (await this.open(address)).text
  }

  async open(address: string): Promise<PageWords & { text: string }> {
    const { body } = await this.render(address)
    const main = /<main[^>]*>(.*)<\/main>/s.exec(String(body))?.[1] as string
    return { ...pageWords(main), text: plainText(main) }
  }

  async render(address: string): Promise<RenderedPage> {
    const { clock, log } = this.node.options
    const dns = pageDns(this.node, this.api)
    const renderer = new PageRenderer(this.api, {
      clock,
      log,
      build: '0.2.0',
      valueBytesMax: 1024,
      dns,
      ...this.services,
    })
    const page = await renderer.render(address, this.client)
    assert.ok('body' in page, `${address} is no page`)
    return page
  }
}

function checkResult(check: RegisteredCheck, serviceId = ''): CheckResult {
  return sampleCheck(check.id, { serviceId, type: 'ttl', ...check })
}

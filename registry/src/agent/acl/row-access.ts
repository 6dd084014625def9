/** Which rows of the store one token may read. The rights are looked up for each check, so they are always current. */

import type { Access, Authorizer, Resource } from '../../acl/access.ts'
import { type ContainerReport, qualifiedName } from '../../api/container-reports.ts'
import { type DeploymentShape, hostsOfChange } from '../../api/deployments.ts'
import { missingKeysKind, type Notice } from '../../api/notices.ts'
import { guardingService } from '../../api/resources.ts'
import type { Check, ClusterEvent, Node, Service } from '../../model.ts'
import type { Indexed, Location } from '../../store/view.ts'
import type { TokenAccess } from '../agent-api.ts'
import type { ResourceAnswer } from '../resources/resources.ts'

export interface NodeContents {
  node: Node
  services: Service[]
  checks: Check[]
}

export class RowAccess {
  readonly #access: TokenAccess
  #whole: { authorizer?: Authorizer; resources: Map<Resource, boolean> } = { resources: new Map() }

  constructor(access: TokenAccess) {
    this.#access = access
  }

  may(resource: Resource, name: string, access: Access = 'read'): boolean {
    return this.#access.authorizer.allows(resource, access, name)
  }

  /** Whether every possible name may be read. Called for each list, so cached while the token's rights stay the same. */
  readsAll(resource: Resource, prefix = ''): boolean {
    const { authorizer } = this.#access
    if (prefix !== '') return authorizer.allowsAllBelow(resource, 'read', prefix)
    if (this.#whole.authorizer !== authorizer) this.#whole = { authorizer, resources: new Map() }
    const known = this.#whole.resources.get(resource)
    if (known !== undefined) return known
    const found = authorizer.allowsAllBelow(resource, 'read', '')
    this.#whole.resources.set(resource, found)
    return found
  }

  get readsCatalog(): boolean {
    return this.readsAll('node') && this.readsAll('service')
  }

  check({ node, serviceName }: Check): boolean {
    return this.may('node', node) && (serviceName === '' || this.may('service', serviceName))
  }

  notices(node: string, all: readonly Notice[]): Notice[] {
    if (!this.may('node', node)) return []
    return all
      .filter(({ service }) => service === '' || this.may('service', service))
      .map((each) =>
        each.kind !== missingKeysKind || this.may('acl', '') ? each : { ...each, subject: '', reason: '' },
      )
  }

  /** The readable containers, without their dependencies on other services. A project shows only through its containers. */
  report({ containers }: ContainerReport): ContainerReport {
    const may = (project: string, service: string) => this.may('service', qualifiedName({ project, service }))
    const readable = containers
      .filter(({ project, service }) => may(project, service))
      .map((each) => ({ ...each, dependencies: each.dependencies.filter(({ service }) => may(each.project, service)) }))
    return { projects: [...new Set(readable.map(({ project }) => project))], containers: readable }
  }

  /** The readable containers of a host, and only their volumes. */
  resources(host: ResourceAnswer): ResourceAnswer {
    if (typeof host === 'string' || this.readsAll('service')) return host
    const Containers = host.Containers.filter((each) => this.may('service', guardingService(each)))
    const volumes = new Set(Containers.flatMap(({ Volumes }) => Volumes))
    return { ...host, Containers, Volumes: host.Volumes.filter(({ Name }) => volumes.has(Name)) }
  }

  /** The changes of readable services on readable hosts. A reason can name any service or host, and so requires the whole catalog. */
  deployment(deployment: DeploymentShape): DeploymentShape | undefined {
    if (this.readsCatalog) return deployment
    const Changes = deployment.Changes.filter(
      (change) =>
        this.may('service', qualifiedName({ project: deployment.Project, service: change.Service })) &&
        hostsOfChange(change).every((host) => this.may('node', host)),
    )
    return Changes.length === 0 ? undefined : { ...deployment, Reason: '', Changes }
  }

  location({ node, service }: Location): boolean {
    return this.may('node', node.name) && this.may('service', service.name)
  }

  event({ kind, node, service, key }: ClusterEvent): boolean {
    if (/^(?:token-|policy-|role-|method-|login|logout)/.test(kind)) return this.may('acl', '')
    if (key !== '') return this.may('key', key)
    return (service === '' || this.may('service', service)) && (node === '' || this.may('node', node))
  }

  /** Filters rows. Returns the answer itself if every row may be read, so that its cached texts stay valid. */
  some<Row>(found: Indexed<Row[]>, keep: (row: Row) => boolean): Indexed<Row[]> {
    const value = found.value.filter(keep)
    return value.length === found.value.length ? found : { index: found.index, value, leftOut: true }
  }

  one<Row>(found: Indexed<Row | undefined>, keep: (row: Row) => boolean): Indexed<Row | undefined> {
    if (found.value === undefined || keep(found.value)) return found
    return { index: found.index, value: undefined, leftOut: true }
  }

  node(found: Indexed<NodeContents | undefined>): Indexed<NodeContents | undefined> {
    const readable = this.one(found, ({ node }) => this.may('node', node.name))
    const { value } = readable
    if (value === undefined || this.readsAll('service')) return readable
    const services = value.services.filter(({ name }) => this.may('service', name))
    if (services.length === value.services.length) return readable
    const checks = value.checks.filter((check) => this.check(check))
    return { index: found.index, value: { node: value.node, services, checks }, leftOut: true }
  }
}

export function filtered<Row>(rows: Iterable<Row>, keep: (row: Row) => boolean): Iterable<Row> {
  return {
    *[Symbol.iterator]() {
      for (const row of rows) if (keep(row)) yield row
    },
  }
}

/**
 * Alias checks: each has the status of the checks of another service or node. For a service of this agent they follow its
 * checks as soon as one changes; for a node by name they poll the catalog once a second (Consul 1.8: a blocking query).
 */
import { type AliasedCheck, type AliasResult, aliasResult } from '../../health/alias-check.ts'
import type { CheckState, Checks } from '../../health/checks.ts'
import { type LocalCheckRow, localAliasResults } from '../../health/local-aliases.ts'
import type { CheckId, Millis, NodeName, ServiceId } from '../../model.ts'

const pollInterval: Millis = 1_000

/** Where alias checks look up services and nodes. */
export interface AliasSources {
  /** Whether the service is registered at this agent. */
  hasService(id: ServiceId): boolean
  /** The node in the catalog, if it is there. */
  node(name: NodeName): { services: { id: ServiceId }[]; checks: AliasedCheck[] } | undefined
}

export class AliasChecks {
  readonly #checks: Checks
  readonly #sources: AliasSources
  readonly #self: NodeName
  #nextPoll: Millis = Number.NEGATIVE_INFINITY

  /** @param self the name of this node: an alias of this node does not count itself among the node's checks */
  constructor(checks: Checks, self: NodeName, sources: AliasSources) {
    this.#checks = checks
    this.#self = self
    this.#sources = sources
  }

  /** @param changed a check of this agent was added, removed or changed since the last call */
  update(now: Millis, changed: boolean): void {
    const pollsCatalog = now >= this.#nextPoll
    if (pollsCatalog) this.#nextPoll = now + pollInterval
    if (!pollsCatalog && !changed) return
    if (pollsCatalog) this.#followNodes(now)
    const states = this.#checks.list()
    if (!states.some(({ definition }) => definition.how.type === 'alias')) return
    const results = localAliasResults(states.map(localRow), (id) => this.#sources.hasService(id))
    for (const [id, result] of results) this.#checks.reportAlias(id, result, now)
  }

  #followNodes(now: Millis): void {
    const aliases = this.#checks
      .list()
      .flatMap(({ definition: { id, how } }) => (how.type === 'alias' && how.node !== '' ? [{ ...how, id }] : []))
    for (const [node, followers] of Map.groupBy(aliases, ({ node }) => node)) {
      const resultOf = this.#ofNode(node)
      for (const { id, service } of followers) this.#checks.reportAlias(id, resultOf(service, id), now)
    }
  }

  /** Reads the node once for all its alias checks. For an unknown node this differs from Consul 1.8.7, whose process ends. */
  #ofNode(node: NodeName): (service: ServiceId, alias: CheckId) => AliasResult {
    const found = this.#sources.node(node)
    if (found === undefined) return () => ({ status: 'critical', output: `Node ${node} could not be found` })
    const isSelf = node.toLowerCase() === this.#self.toLowerCase()
    const services = new Set(found.services.map(({ id }) => id))
    const deciding = decidingChecks(found.checks)
    return (service, alias) => {
      const rows = ['', service].flatMap((id) => deciding.get(id) ?? []).sort((a, b) => a.position - b.position)
      return aliasResult(rows, { node, service, exists: services.has(service) }, isSelf ? alias : undefined)
    }
  }
}

/** The two worst checks of each service. The second decides if the first is the alias check itself. */
function decidingChecks(checks: AliasedCheck[]): Map<ServiceId, (AliasedCheck & { position: number })[]> {
  const severity = ({ status }: AliasedCheck) => ['warning', 'critical'].indexOf(status)
  const rows = checks.map((check, position) => ({ ...check, position })).sort((a, b) => severity(b) - severity(a))
  const byService = Map.groupBy(rows, ({ serviceId }) => serviceId)
  for (const group of byService.values()) group.splice(2)
  return byService
}

function localRow({ definition: { id, name, serviceId, how }, status, output }: CheckState): LocalCheckRow {
  const follows = how.type === 'alias' && how.node === '' ? how.service : undefined
  return { id, name, status, output, serviceId, follows }
}

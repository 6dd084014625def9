/** Decides whether an NXDOMAIN name is a cluster name that a program needs, and which part of it is missing. */
import type { AgentApi } from '../../agent/agent-api.ts'
import { askedInstances, portNameIn } from '../../api/port-names.ts'
import { Refused } from '../../errors.ts'
import type { Name } from '../../formats/dns/message.ts'
import { hostIn } from '../../formats/typed-values.ts'
import { isHealthy } from '../../health/worst-status.ts'
import { nearestWord } from '../../lib/nearest-word.ts'
import { consulServiceId } from '../../model.ts'
import type { CatalogReads } from '../../store/view.ts'
import type { DnsSettings } from '../dns-options.ts'
import { subjectOf, textOf, zoneOf } from '../name.ts'

export interface Absence {
  /** `form`: the label `service` or `node` is missing, as in `web.consul`. `permission`: DNS's token may not read it. */
  lacking: 'service' | 'node' | 'query' | 'datacenter' | 'form' | 'permission'
  /** The name of the service, the node or the query. */
  wanted: string
  tag?: string | undefined
  domain: string
}

export interface AbsenceSources extends Pick<AgentApi, 'view' | 'identity' | 'local' | 'queries' | 'datacenters'> {
  /** The catalog as the token of DNS may read it. */
  readonly dns: { readonly view: CatalogReads }
}

/** A judge for the agent's current state. It returns undefined for a name that exists by now, or does not count. */
export function absenceJudge(agent: AbsenceSources, settings: DnsSettings): (name: Name) => Absence | undefined {
  let checked: ReadonlySet<string | undefined> | undefined
  return (name) => {
    const zone = zoneOf(name, settings.domains)
    const found = zone && lackingPart(name, name.length - zone.length, agent, settings)
    if (zone === undefined || found === undefined) return undefined
    // The agent's own checks ask, too, and they fail with the reason.
    checked ??= checkedHosts(agent)
    if (checked.has(textOf(name).slice(0, -1).toLowerCase()) || checked.has(found.wanted)) return undefined
    return { ...found, domain: zone.join('.') }
  }
}

/** @param depth the number of labels before the domain */
function lackingPart(
  name: Name,
  depth: number,
  agent: AbsenceSources,
  settings: DnsSettings,
): Omit<Absence, 'domain'> | undefined {
  const subject = subjectOf(name, settings)
  const unless = (exists: (view: CatalogReads) => boolean, found: Omit<Absence, 'domain'>) => {
    if (exists(agent.dns.view)) return undefined
    return exists(agent.view) ? { ...found, lacking: 'permission' as const } : found
  }
  if ('datacenter' in subject && subject.datacenter !== undefined) {
    // The catalog of another datacenter is not known here, and only servers know which ones there are.
    const isKnown = agent.datacenters.knows(subject.datacenter)
    if (subject.kind === 'emptyNonTerminal' && isKnown !== true) return { lacking: 'form', wanted: subject.datacenter }
    return subject.kind === 'service' && subject.onlySrv === undefined && isKnown === false
      ? { lacking: 'datacenter', wanted: subject.service }
      : undefined
  }
  switch (subject.kind) {
    case 'service': {
      const { service, tag } = subject
      // Rollcall's own programs ask for `consul`, and so does a resolver that appends its search domain to a whole name.
      if (service === consulServiceId || (tag !== undefined && isCompleted(tag, service, agent.view))) return undefined
      const answers = (view: CatalogReads) =>
        askedInstances(view, service, tag).some((instance) => isHealthy(instance, settings.onlyPassing))
      return unless(answers, { lacking: 'service', wanted: service, tag })
    }
    case 'node': {
      const { node } = subject
      // The registrator of a protected host finds its agent by that name.
      if (node.includes('.') || node === agent.identity.name.toLowerCase()) return undefined
      return unless((view) => view.node(node).value !== undefined, { lacking: 'node', wanted: node })
    }
    case 'query':
      return hasQuery(agent, subject.query) ? undefined : { lacking: 'query', wanted: subject.query }
    case 'unknown': {
      // `web.services.consul` and `web.dc1.consul`, but not `github.com.consul`.
      const [wanted = '', second = ''] = name.map((label) => label.toLowerCase())
      const isMeant = second === settings.datacenter || nearestWord(second, ['service']) !== undefined
      return depth === 2 && isMeant ? { lacking: 'form', wanted } : undefined
    }
    default:
      return undefined
  }
}

/**
 * Whether it looks like an outside name with the search domain appended: `example.com.service.consul` has the form of a tag and a
 * service. Top-level domains consist of letters.
 */
function isCompleted(tag: string, service: string, view: CatalogReads): boolean {
  if (/^_|\./.test(portNameIn(tag) ?? tag)) return true
  return /^([a-z]+|xn--.*)$/.test(service) && view.instances(service).value.length === 0
}

function hasQuery({ queries }: AbsenceSources, name: string): boolean {
  try {
    return queries.resolve(name) !== undefined
  } catch (error) {
    // There is a template, which cannot be filled in for this name.
    if (error instanceof Refused) return true
    throw error
  }
}

function checkedHosts({ local }: AbsenceSources): Set<string | undefined> {
  const targets = local
    .checks()
    .map(({ definition: { how } }) => ('url' in how ? how.url : 'target' in how ? how.target : ''))
  return new Set(targets.map((target) => hostIn(target)?.toLowerCase().replace(/\.$/, '')))
}

/**
 * Names that programs ask DNS for and nobody has, from the notices of all hosts (`dns/missing-names.ts`): how often, from where, and
 * why. The reason is found in the reader's own state of the cluster, so it is current and names nothing that the reader may not see.
 */
import type { Notice } from '../api/notices.ts'
import { isAskedFor, portNameIn } from '../api/port-names.ts'
import { shownTag } from '../api/secrets.ts'
import { count, shortened } from '../lib/counts.ts'
import type { Millis, NodeName } from '../model.ts'
import { byName, type ClusterState, type HostState, type InstanceState } from './cluster-state.ts'
import { hasDnsName, namesInsteadOfPort } from './dns-names.ts'
import { leftOutReason } from './left-out-reason.ts'
import { nearNames } from './near-names.ts'
import { type Phrase, phrase, time } from './phrase.ts'
import { failedLookups } from './projects/failed-lookups.ts'

export interface MissingName {
  name: string
  /** The multi-host project whose containers ask for the name. */
  project?: string
  /** The service, the host or the prepared query in the name. */
  wanted: string
  /** The missing part, as in `Absence` of `dns/explain/name-absence.ts`; `health`: all instances are left out; `container`: none of the project runs. */
  lacking: string
  /** A lower bound of how often the name was asked for. */
  times: number
  since: Millis
  hosts: NodeName[]
  /** The name has been asked for over minutes, and still is. */
  isPersistent: boolean
  /** `Queried at least 100 times since 14:02:11 by 172.17.0.5 on host1.` */
  asked: Phrase
  /** Explains the absence in sentences. Lazy, since comparing names costs time. */
  why: () => string
}

interface Asking {
  host: NodeName
  notice: Notice
}

interface PlacedInstance extends InstanceState {
  host: HostState
}

/** The missing names: the persistent ones first, then the frequent ones. */
export function missingNames(state: ClusterState): MissingName[] {
  const askings = state.hosts
    .flatMap(({ node, notices }) => notices.map((notice): Asking => ({ host: node.name, notice })))
    .filter(({ notice }) => notice.kind === 'missing-name')
  if (askings.length === 0) return failedLookups(state)
  const all = state.hosts.flatMap((host) => host.instances.map((instance) => ({ ...instance, host })))
  const byService = Map.groupBy(all, ({ service }) => service.name.toLowerCase())
  return [...Map.groupBy(askings, ({ notice }) => notice.subject).values()]
    .flatMap((each) => missingName(each, byService.get((each[0] as Asking).notice.service) ?? [], state) ?? [])
    .concat(failedLookups(state))
    .sort(
      (one, other) =>
        Number(other.isPersistent) - Number(one.isPersistent) ||
        other.times - one.times ||
        byName(one.name, other.name),
    )
}

const listedMax = 50

/** The missing names as the page and `registry dns` list them. */
export const listedMissingNames = (state: ClusterState): MissingName[] => missingNames(state).slice(0, listedMax)

/** Undefined if the name exists by now, so the notice is outdated. @param instances the instances of the service in the name */
function missingName(
  askings: readonly Asking[],
  instances: readonly PlacedInstance[],
  state: ClusterState,
): MissingName | undefined {
  const [{ notice }] = askings as [Asking]
  const { subject: name, service: wanted } = notice
  const { lacking: reported = '', tag = '', domain = '' } = notice.facts
  const matching = instances.filter(({ service }) => reported === 'service' && isAskedFor(service, tag || undefined))
  if (matching.some(({ isLeftOut }) => !isLeftOut)) return undefined
  const isHost = state.hosts.some(({ node }) => node.name.toLowerCase() === wanted)
  if (reported === 'node' && isHost) return undefined
  // The reader may not see it either.
  if (reported === 'permission' && !isHost && instances.length === 0) return undefined
  const lacking = matching.length > 0 ? 'health' : reported
  const times = askings.reduce((sum, { notice }) => sum + (Number(notice.facts.times) || 1), 0)
  const since = Math.min(...askings.map(({ notice }) => notice.since))
  const often = times < 10 ? 'at least once' : `at least ${count(times, 'time')}`
  return {
    name,
    wanted,
    lacking,
    times,
    since,
    hosts: askings.map(({ host }) => host),
    isPersistent: askings.some(({ notice }) => notice.facts.persistent === 'true'),
    asked: phrase`Queried ${often} since ${time(since)} by ${shortened(askings.flatMap(clientsOf))}.`,
    why: () => (lacking === 'health' ? leftOut(matching) : reason({ lacking, wanted, tag, domain }, instances, state)),
  }
}

function clientsOf({ host, notice }: Asking): string[] {
  return (notice.facts.clients?.match(/\S+/g) ?? ['an application']).map((client) => `${client} on ${host}`)
}

function leftOut(instances: readonly PlacedInstance[]): string {
  const [{ host, checks }] = instances as [PlacedInstance]
  const reason = leftOutReason({ node: host.node, checks: [...host.checks, ...checks] })
  const subject = instances.length === 1 ? 'The only instance is' : `All ${instances.length} instances are`
  return `${subject} excluded from DNS: ${reason.replace(/\.$/, '')}.`
}

const tagsMax = 4

function reason(
  { lacking, wanted, tag, domain }: Record<'lacking' | 'wanted' | 'tag' | 'domain', string>,
  instances: readonly InstanceState[],
  state: ClusterState,
): string {
  const near = (all: readonly string[], kind: string) => {
    const same = all.filter((each) => each.toLowerCase() === wanted)
    return (same.length > 0 ? same : nearNames(wanted, all)).map((each) => `${each}.${kind}.${domain}`)
  }
  const services = near([...state.services.keys()].filter(hasDnsName), 'service')
  const hosts = near(
    state.hosts.map(({ node }) => node.name),
    'node',
  )
  switch (lacking) {
    case 'service': {
      if (instances.length === 0) return `There is no service named ${wanted}.${thereAre(services)}`
      if (portNameIn(tag) !== undefined) {
        const others = namesInsteadOfPort({ service: wanted, tag, domain }, instances, (name) =>
          state.services.has(name),
        )
        return `No instance of ${wanted} has a port named ${portNameIn(tag)}.${thereAre(others)}`
      }
      const tags = [...new Set(instances.flatMap(({ service }) => service.tags.map(shownTag)))].filter(hasDnsName)
      const tagged = [...new Set([...nearNames(tag, tags), ...tags])].slice(0, tagsMax)
      const names = [...services, ...tagged.map((each) => `${each}.${wanted}.service.${domain}`)]
      return `No instance of ${wanted} has the tag ${tag}.${thereAre(names)}`
    }
    case 'node':
      return `There is no host named ${wanted}.${thereAre(hosts)}`
    case 'form':
      return `The name must end in service.${domain} or node.${domain}.${thereAre([...services, ...hosts])}`
    case 'datacenter':
      return `There is no datacenter with that name.${thereAre(services)}`
    case 'query':
      return `There is no prepared query named ${wanted}.${thereAre(services)}`
    case 'permission':
      return 'The name exists, but the ACL token that the agent uses for DNS does not have permission to read it.'
    default:
      // An agent of a newer build knows more reasons.
      return 'The name does not exist.'
  }
}

/** Suggests the names, after a space; '' without names. */
export const thereAre = (names: readonly string[]): string =>
  names.length === 0 ? '' : ` Did you mean ${names.join(' or ')}?`

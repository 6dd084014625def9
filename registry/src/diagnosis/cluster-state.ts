/**
 * The cluster as pages show it: hosts in the order of their names, each with its instances and their health, and how many servers
 * answer. Made from this agent's copy of the catalog and from gossip, without asking anybody.
 */

import type { RuleFault } from '../acl/rule-faults.ts'
import type { LoginsApi } from '../agent/acl/logins.ts'
import type { AclApi, LocalApi, MembersApi, NoticesApi, SelfApi } from '../agent/agent-api.ts'
import { agentFormats } from '../agent/format-versions/agent-formats.ts'
import { withoutStaleNames } from '../agent/members/stale-names.ts'
import { syncProblemOf } from '../agent/members/sync-problems.ts'
import { rotationStatus } from '../agent/security/rotation-steps.ts'
import { containerPhase, isUnconfirmed } from '../api/container-meta.ts'
import type { DeviceShape, TunnelHostShape } from '../api/network-peers.ts'
import type { Notice } from '../api/notices.ts'
import type { RotationStatus } from '../api/plugin/rotation.ts'
import type { JobName, JobState } from '../api/plugin/scheduled-jobs.ts'
import { resourceNotices } from '../api/resources.ts'
import { shownText, withoutSecrets } from '../api/secrets.ts'
import type { Isolation } from '../gossip/isolation.ts'
import { isHealthy } from '../health/worst-status.ts'
import { addressText } from '../io/address.ts'
import type { Steps } from '../lib/steps.ts'
import {
  type Check,
  type ClusterEvent,
  consulServiceId,
  isLive,
  isReadReplica,
  isWitness,
  type Member,
  type Node,
  nodeMaintenanceId,
  privateNetworkService,
  type Service,
  type ServiceName,
  serfHealthId,
  serviceMaintenancePrefix,
  type Term,
} from '../model.ts'
import { majority } from '../raft/quorum.ts'
import type { Naming } from '../store/naming.ts'
import { caseFolded } from '../store/table.ts'
import type { CatalogReads, EventReads, StoreView } from '../store/view.ts'
import { type Health, healthOf, instanceHealth, silent, unchecked } from './health.ts'
import { type NetworkHost, networkHosts } from './network-hosts.ts'
import { isStillOpen } from './problems/access-problems.ts'
import { type ProjectState, projectStateSteps } from './projects/project-state.ts'

/** The parts of an agent by which the cluster is judged. None of them asks another agent. */
export interface ClusterApi extends SelfApi, Pick<MembersApi, 'members' | 'leader' | 'peers' | 'poolState'> {
  readonly view: CatalogReads &
    EventReads &
    Pick<
      StoreView,
      | 'containerReports'
      | 'deployments'
      | 'naming'
      | 'networkPeers'
      | 'notices'
      | 'ownerships'
      | 'parseHistory'
      | 'recordedProjects'
      | 'replacedContainers'
      | 'scheduledJobs'
      | 'security'
      | 'uncopiedMounts'
    >
  readonly local: Pick<LocalApi, 'services'>
  readonly notices: Pick<NoticesApi, 'own'>
  readonly acl: Pick<AclApi, 'defaultPolicy'>
  readonly logins: Pick<LoginsApi, 'ruleFaults'>
  readonly snapshots: { readonly term: Term }
}

export interface InstanceState {
  service: Service
  /** The instance's own checks; those of the host count, too. */
  checks: readonly Check[]
  health: Health
  /** DNS leaves the instance out, because of its checks or the host's. */
  isLeftOut: boolean
}

export interface HostState {
  node: Node
  /** `external`: registered through the API, and no agent runs there. */
  role: 'leader' | 'server' | 'agent' | 'external'
  /** The host only votes. */
  isWitness?: boolean
  /** The version of Rollcall; '' when it is not known. */
  build: string
  /** This is the host of the reporting agent. */
  isOwn: boolean
  isSilent: boolean
  /** Set if the host's agent runs inside the tunnel. */
  tunnel?: TunnelHostShape | undefined
  /** Why the host's running agent cannot write to the catalog. */
  syncProblem?: ReturnType<typeof syncProblemOf>
  /** The checks of the host itself, not of its instances. */
  checks: readonly Check[]
  health: Health
  /** The host's instances, without the service `consul`, under which servers register themselves. */
  instances: readonly InstanceState[]
  /** The notices of the host's components. None while it is silent: they may be outdated. */
  notices: readonly Notice[]
}

/** How many instances a service has, and how many of them answer: on hosts that are there, and not left out of DNS. */
export interface ServiceCounts {
  instances: number
  answering: number
  /** How many of the answering instances no check vouches for. */
  unchecked: number
}

interface ServerCounts {
  voters: number
  /** The number of voters that gossip hears. */
  answering: number
  /** How many voters may be lost before nothing can be written. */
  spare: number
  /** Names of the voters that gossip does not hear, or their addresses. */
  away: string[]
  /** Names of the read replicas without a vote, which the other fields do not count. */
  nonVoting: string[]
  /** Names of the live read replicas that the leader has not demoted. */
  undemoted: string[]
}

export interface NetworkState {
  hosts: readonly NetworkHost[]
  /** The hosts that are not silent, and whose paths are therefore current. */
  running: readonly NetworkHost[]
  own: NetworkHost | undefined
  devices: readonly DeviceShape[]
}

export interface ClusterState {
  /** The hosts in the order of `byName`. */
  hosts: readonly HostState[]
  services: ReadonlyMap<ServiceName, ServiceCounts>
  /** Without the isolated clones, so that a clone causes no problem and counts in no answer. */
  projects: readonly ProjectState[]
  /** With the isolated clones. Only for lists of projects and containers. */
  allProjects: readonly ProjectState[]
  scheduledJobs: readonly (JobName & JobState)[]
  network: NetworkState
  servers: ServerCounts
  hasLeader: boolean
  /** Set while this agent reaches no other one, and none has given a reason. */
  isolation: Isolation | undefined
  /** This agent's current address. The catalog may have a former one until there is a leader. */
  ownAddress: string
  naming: Naming
  /** The cluster is protected, but for requests without a token. */
  isStillOpen: boolean
  rotation: RotationStatus
  /** Empty for a reader without `acl:read`. */
  ruleFaults: readonly RuleFault[]
}

/**
 * Builds the state in steps of one host or one service of a project. Reads the catalog and the reports of containers at the same moment.
 * @param hidesOutput leaves out what checks say
 * @param knownMembers the members, if the caller knows their status better than gossip
 */
export function* clusterStateSteps(
  api: ClusterApi,
  hidesOutput = false,
  knownMembers?: readonly Member[],
): Steps<ClusterState> {
  yield* api.view.parseHistory()
  const catalog = api.view.catalogSnapshot()
  const lan = knownMembers ?? api.members('lan')
  const leader = api.leader()
  const onlyPassing = api.configuration().DNSOnlyPassing === true
  const reader = {
    catalog,
    hidesOutput,
    onlyPassing,
    hasLeader: leader !== '',
    spellings: new Map<string, ServiceName>(),
  }
  const members = new Map(lan.map((member) => [caseFolded(member.name), member]))
  const agents = agentFormats([...members.values()], { servers: [] })
  const builds = new Map(agents.map(({ name, build }) => [caseFolded(name), build]))
  const nodes = catalog.nodes().value
  const known = new Set(nodes.map(({ name }) => caseFolded(name)))
  const joining = [...members.values()].filter((member) => isLive(member) && !known.has(caseFolded(member.name)))
  const notices = noticesByHost(api)
  const tunnels = new Map(api.view.networkPeers().value.Hosts.map((row) => [caseFolded(row.Name), row]))
  const reports = api.view.containerReports().value
  const scheduledJobs = api.view.scheduledJobs()
  const recorded = api.view.recordedProjects()
  // A full disk is a problem of its host, and should name the clones that fill the disk.
  const isAboutClone = ({ kind, facts }: Notice): boolean =>
    kind !== resourceNotices.data && recorded.get(facts.project ?? '')?.clone !== undefined
  const projectFacts = {
    recorded,
    scheduledJobs,
    hasLeader: leader !== '',
    hidesHosts: hidesHosts(catalog),
    replaced: api.view.replacedContainers(),
    ownerships: api.view.ownerships(),
    uncopied: api.view.uncopiedMounts(),
    history: api.view.deployments().map(({ deployment }) => deployment),
  }
  const hosts: HostState[] = []
  const services = new Map<ServiceName, ServiceCounts>()
  for (const node of [...nodes, ...joining.map(joiningNode)]) {
    const name = caseFolded(node.name)
    const member = members.get(name)
    const state = known.has(name) ? hostState(reader, node, member) : joiningHost(node)
    const reported = state.isSilent ? [] : (notices.get(name) ?? []).filter((each) => !isAboutClone(each))
    const host = {
      ...state,
      isOwn: name === caseFolded(api.identity.name),
      role: member === undefined ? formerRole(reader, node) : roleOf(member, leader),
      ...(member && isWitness(member.tags) && { isWitness: true }),
      tunnel: tunnels.get(name),
      build: builds.get(name) ?? '',
      notices: reported.map((notice) => ({ ...notice, reason: shownText(notice.reason) })),
    }
    hosts.push(host)
    countInstances(host, services)
    yield
  }
  hosts.sort((one, other) => byName(one.node.name, other.node.name))
  const allProjects = yield* projectStateSteps(hosts, reports, projectFacts)
  const { isolation, refusals } = api.poolState()
  const isSingleHost =
    leader !== '' && !hidesHosts(catalog) && lan.filter(({ status }) => status !== 'left').length === 1
  return {
    hosts,
    services,
    projects: allProjects.filter(({ clone }) => clone === undefined),
    allProjects,
    scheduledJobs,
    network: networkState(api, hosts),
    servers: serverCounts(api, catalog, lan),
    hasLeader: leader !== '',
    isolation: refusals.length > 0 || isSingleHost ? undefined : isolation,
    ownAddress: api.identity.address,
    naming: api.view.naming,
    isStillOpen: isStillOpen(api),
    rotation: rotationStatus(api.view.security.security, api.members('lan')),
    ruleFaults: api.logins.ruleFaults(),
  }
}

function networkState({ view, local, identity }: ClusterApi, states: readonly HostState[]): NetworkState {
  const { Hosts, Devices: devices } = view.networkPeers().value
  const isEntry = ({ name }: { name: ServiceName }) => name === privateNetworkService
  const stored = states.flatMap(({ instances }) => instances.find(({ service }) => isEntry(service))?.service ?? [])
  // The catalog lacks the changes that this agent could not write while its paths were down.
  const registered = Hosts.length === 0 ? [] : local.services().filter(({ definition }) => isEntry(definition))
  const hosts = networkHosts(
    [...stored, ...registered.map(({ definition }) => ({ ...definition, node: identity.name }))],
    Hosts,
  )
  const heard = new Set(states.filter(({ isSilent, isOwn }) => isOwn || !isSilent).map(({ node }) => node.name))
  const running = hosts.filter(({ name }) => heard.has(name))
  return { hosts, running, own: running.find(({ name }) => name === identity.name), devices }
}

function noticesByHost({ view, notices, identity }: ClusterApi): Map<string, Notice[]> {
  const all = new Map<string, Notice[]>()
  for (const list of view.notices)
    all.set(caseFolded(list.node), [...(all.get(caseFolded(list.node)) ?? []), ...list.notices])
  return all.set(caseFolded(identity.name), notices.own())
}

/** A member that the leader has not written into the catalog yet, or cannot while there is none. */
function joiningNode({ name, address, tags }: Member): Node {
  const indexes = { createIndex: 0, modifyIndex: 0 }
  const { id = '', dc = '' } = tags
  return { id, name, address: address.host, datacenter: dc, taggedAddresses: null, meta: null, ...indexes }
}

const joiningHost = (node: Node): Omit<HostState, 'isOwn' | 'role' | 'build' | 'notices'> => ({
  node,
  isSilent: false,
  checks: [],
  health: { tone: 'good', word: 'joining', cause: undefined },
  instances: [],
})

const collator = new Intl.Collator('en', { numeric: true })
/** `host2` comes before `host10`. */
export const byName = (one: string, other: string) => collator.compare(one, other)

/** Sorts instances by the names of their services, then by port. */
export const byService = ({ service: one }: InstanceState, { service: other }: InstanceState) =>
  byName(one.name, other.name) || one.port - other.port

interface HostReader {
  catalog: Pick<CatalogReads, 'node'>
  onlyPassing: boolean
  hidesOutput: boolean
  hasLeader: boolean
  /** The first spelling of each service: names that differ in case alone are one for DNS and the API. */
  spellings: Map<string, ServiceName>
}

function inFirstSpelling(service: Service, spellings: HostReader['spellings']): Service {
  const key = caseFolded(service.name)
  const name = spellings.get(key)
  if (name === undefined) spellings.set(key, service.name)
  return name === undefined || name === service.name ? service : { ...service, name }
}

function hostState(
  { catalog, onlyPassing, hidesOutput, hasLeader, spellings }: HostReader,
  node: Node,
  member: Member | undefined,
): Omit<HostState, 'isOwn' | 'role' | 'build' | 'notices'> {
  const { services = [], checks: stored = [] } = catalog.node(node.name).value ?? {}
  const checks = hidesOutput ? stored.map(withoutOutput) : stored
  const own: Check[] = []
  const ofServices = new Map<string, Check[]>()
  for (const check of checks) {
    const known = ofServices.get(check.serviceId)
    if (check.serviceId === '') own.push(check)
    else if (known === undefined) ofServices.set(check.serviceId, [check])
    else known.push(check)
  }
  const ownHealth = healthOf(own)
  // Without a leader nobody writes into the catalog what gossip knows.
  const isUnheard = member === undefined ? !hasLeader && hasAgent(own) : member.status === 'failed'
  const isSilent = ownHealth.word === silent.word || isUnheard
  return {
    node,
    isSilent,
    syncProblem: member && syncProblemOf(member),
    checks: own,
    health: isSilent ? { ...silent, cause: ownHealth.cause } : ownHealth,
    instances: services
      .filter(({ id }) => id !== consulServiceId)
      .map((service) => {
        const checks = ofServices.get(service.id) ?? []
        const all = [...own, ...checks]
        const isLeftOut = !isHealthy({ checks: all }, onlyPassing)
        const health = instanceHealth({ service, checks: all })
        return {
          service: inFirstSpelling(withoutSecrets(service), spellings),
          checks,
          health: isSilent ? { ...silent, cause: health.cause } : health,
          isLeftOut,
        }
      }),
  }
}

/** The words of the registrator stay: they say that a container starts, is being stopped, or was not seen yet. */
const withoutOutput = (check: Check): Check =>
  check.output === '' ||
  ['draining', 'unanswered', 'starting'].includes(containerPhase(check) ?? '') ||
  isUnconfirmed(check)
    ? check
    : { ...check, output: '' }

/** A member's address as `AgentApi.leader` and `peers` have it. */
const rpcAddress = ({ address, tags }: Member) => addressText({ host: address.host, port: Number(tags.port) })

/**
 * Members by RPC address. A server that came back under another name is two members for up to three days: the live one
 * counts, not the name that it had.
 */
export function membersByRpcAddress(members: readonly Member[]): ReadonlyMap<string, Member> {
  const found = new Map<string, Member>()
  for (const member of members) {
    const address = rpcAddress(member)
    if (isLive(member) || !found.has(address)) found.set(address, member)
  }
  return found
}

const hasAgent = (checks: readonly Check[]) => checks.some(({ id }) => id === serfHealthId)

/** The role of a non-member. After a start, gossip knows only hosts that answered, until a leader adds the rest. */
function formerRole({ catalog, hasLeader }: HostReader, node: Node): HostState['role'] {
  const { services = [], checks = [] } = catalog.node(node.name).value ?? {}
  if (hasLeader || !hasAgent(checks)) return 'external'
  return services.some(({ id }) => id === consulServiceId) ? 'server' : 'agent'
}

function roleOf(member: Member, leader: string): HostState['role'] {
  if (member.tags.role !== 'consul') return 'agent'
  return rpcAddress(member) === leader ? 'leader' : 'server'
}

function countInstances({ instances, isSilent }: HostState, services: Map<ServiceName, ServiceCounts>): void {
  for (const { service, isLeftOut, health } of instances) {
    const counts = services.get(service.name) ?? { instances: 0, answering: 0, unchecked: 0 }
    counts.instances++
    if (!isLeftOut && !isSilent) counts.answering++
    if (health === unchecked) counts.unchecked++
    services.set(service.name, counts)
  }
}

/** Whether there are hosts that the reader may not see. Servers among them count as well: nothing is known against them. */
export const hidesHosts = (view: Pick<CatalogReads, 'nodes'>): boolean => view.nodes().leftOut === true

/** Whether there are hosts, services or project containers that the reader may not see. */
export const hidesRows = (view: ClusterApi['view']): boolean =>
  hidesHosts(view) || view.services().leftOut === true || view.containerReports().leftOut === true

export function serverCounts(
  api: ClusterApi,
  catalog: Pick<CatalogReads, 'nodes' | 'node'>,
  members: readonly Member[] = api.members('lan'),
): ServerCounts {
  const voters = api.peers()
  const byAddress = membersByRpcAddress(members)
  const away = voters.flatMap((address) => {
    const name = byAddress.get(address)?.name ?? serverNameAt(catalog, address)
    if (name === undefined) return hidesHosts(catalog) ? [] : [address]
    return members.some((member) => member.name === name && isLive(member)) ? [] : [name]
  })
  const answering = voters.length - away.length
  const replicas = withoutStaleNames(members).filter(({ tags, status }) => isReadReplica(tags) && status !== 'left')
  const votes = (member: Member) => voters.includes(rpcAddress(member))
  const namesOf = (some: Member[]) => some.map(({ name }) => name).sort(byName)
  return {
    voters: voters.length,
    answering,
    spare: answering - majority(voters.length),
    away: away.sort(byName),
    nonVoting: namesOf(replicas.filter((member) => !votes(member))),
    undemoted: namesOf(replicas.filter((member) => votes(member) && isLive(member))),
  }
}

/** The catalog's name for a server that has not answered since this agent started, or has another address by now. */
export function serverNameAt(catalog: Pick<CatalogReads, 'nodes' | 'node'>, address: string): string | undefined {
  const isThere = ({ name, address: host }: Node) =>
    address.includes(host) &&
    catalog
      .node(name)
      .value?.services.some(({ id, port }) => id === consulServiceId && addressText({ host, port }) === address)
  return catalog.nodes().value.find(isThere)?.name
}

/** When a host was lost, or a check turned. Undefined unless the last event about the subject led to its present state. */
export class ChangeTimes {
  readonly #events: Iterable<ClusterEvent>
  #lastEvents: Map<string, ClusterEvent> | undefined

  constructor(view: EventReads) {
    this.#events = view.clusterEvents().value
  }

  /** When the host was lost; wall clock. */
  hostLost({ name }: Node): number | undefined {
    const event = this.#last(name, membership)
    return event?.kind === 'member-failed' ? event.at : undefined
  }

  checkTurned({ node, id, status, createIndex, modifyIndex }: Check): number | undefined {
    const event = this.#last(node, id)
    if (event === undefined || event.index < createIndex) return undefined
    if (event.kind !== 'maintenance' && event.status !== status) return undefined
    const mayBeSkipped = event.index < Math.min(modifyIndex, this.#last('', skipped)?.index ?? 0)
    return mayBeSkipped ? undefined : event.at
  }

  /** The earliest time since which a check can have waited for a container's start, which is no event. */
  startBegan({ node, id, serviceId }: Check): number {
    const events = [this.#last(node, registration(serviceId)), this.#last(node, id)]
    return Math.max(...events.map((event) => event?.at ?? Number.NEGATIVE_INFINITY))
  }

  /** The events are read only when something is wrong. */
  #last(node: string, subject: string): ClusterEvent | undefined {
    if (this.#lastEvents === undefined) {
      this.#lastEvents = new Map()
      for (const event of this.#events) {
        const key = keyOf(event.node, subjectOf(event))
        if (!this.#lastEvents.has(key)) this.#lastEvents.set(key, event)
      }
    }
    return this.#lastEvents.get(keyOf(node, subject))
  }
}

/** Subjects other than check ids. */
const [membership, skipped] = ['\0\0member', '\0\0skipped']

function subjectOf({ kind, instance, check }: ClusterEvent): string {
  if (kind.startsWith('member-')) return membership
  if (kind === 'events-skipped') return skipped
  if (kind === 'maintenance') return maintenanceCheck(instance)
  return kind === 'service-registered' ? registration(instance) : check
}

const maintenanceCheck = (instance: string) =>
  instance === '' ? nodeMaintenanceId : `${serviceMaintenancePrefix}${instance}`
const registration = (instance: string) => `\0${instance}`
const keyOf = (node: string, check: string) => JSON.stringify([caseFolded(node), check])

/**
 * Keeps the catalog in line with the gossip members: a node for each with its `serfHealth` check, and the `consul`
 * service for servers. Compares all members with all nodes. Rows that agents register themselves are not touched.
 */

import {
  type CheckResult,
  consulServiceId,
  isLive,
  type Member,
  type NodeDefinition,
  type NodeId,
  type NodeName,
  privateNetworkService,
  type ServiceDefinition,
  serfHealthId,
} from '../../model.ts'
import type { Command } from '../../store/command.ts'
import type { StoreView } from '../../store/view.ts'
import { unconfirmedTag } from '../local/container-guard.ts'
import { withoutStaleNames } from '../members/stale-names.ts'
import { cutOffCheck, cutOffCheckId, reachesLeader, syncProblemOf } from '../members/sync-problems.ts'
import { type ServerMember, serverOf } from '../servers/bootstrap.ts'
import type { ServerSituation } from '../servers/server-changes.ts'
import { abandonmentDuties } from './abandoned-hosts.ts'
import { replacementDuties } from './replaced-containers.ts'
import { witnessDuties } from './witness-marks.ts'

export interface CatalogSituation extends Pick<ServerSituation, 'configuration' | 'statuses'> {
  datacenter: string
  self: NodeId
  members: readonly Member[]
  view: StoreView
  /** Whether this node has been missing from gossip long enough to be deregistered. */
  gone: (name: NodeName) => boolean
  /** Whether this member has been unable to write long enough to take its instances out of DNS (`members/sync-problems.ts`). */
  isCutOff: (name: NodeName) => boolean
  /** The member that first got no answer from this one; '' if that is not known. */
  accuser: (name: NodeName) => NodeName
}

type Duty = { log: string; command: Command }

export function catalogDuties(situation: CatalogSituation): Duty[] {
  const { datacenter, members, view, self, gone } = situation
  const duties: Duty[] = []
  const names = new Set<string>()
  const present = new Set(withoutStaleNames(members))
  const living = new Map(members.filter(isLive).map((member) => [member.name, member]))
  for (const member of members) {
    if (member.tags.dc !== datacenter) continue
    names.add(member.name.toLowerCase())
    // A stale name of an agent that was renamed says nothing about the agent.
    if (!present.has(member)) continue
    const known = view.node(member.name).value
    if (isTaken(known, member, members)) continue
    const isSelf = member.tags.id === self
    duties.push(...witnessDuties(view, member))
    duties.push(...abandonmentDuties(view, member.name), ...replacementDuties(view, member.name))
    if (member.status === 'left' && !isSelf) {
      if (known !== undefined) {
        duties.push({
          log: `member '${member.name}' left, deregistering`,
          command: { type: 'catalog.deregister', node: member.name, cause: departureCause(known) },
        })
      }
    } else if (isLive(member) || isSelf) {
      const owner = view.nodeById(member.tags.id ?? '')
      // Two live agents with one id, from a copied data directory, would take the node from each other forever.
      if (owner !== undefined && owner.name !== member.name && living.get(owner.name)?.tags.id === owner.id) continue
      if (known !== undefined && stillVotes(known.node.id, member, situation)) {
        if (!isUpToDate(known, member, false)) {
          const log = `member '${member.name}' has a new node ID, marking it critical until the old server is removed`
          duties.push({ ...register(member, false, known.node, replacedCause), log })
        }
      } else if (known !== undefined && known.node.id !== '' && known.node.id !== member.tags.id) {
        // The host came back with an empty disk: the services of the former agent are gone.
        duties.push({
          log: `member '${member.name}' has a new node ID, deregistering the old node`,
          command: { type: 'catalog.deregister', node: member.name, cause: replacedCause },
        })
        duties.push(register(member, true, undefined, arrivalCause(member)))
      } else if (!isUpToDate(known, member, true) && !awaitsMarks(known, member)) {
        duties.push(register(member, true, known?.node, arrivalCause(member)))
      }
      if (known?.node.id === member.tags.id) duties.push(...cutOffDuties(known, member, situation))
    } else if (known !== undefined && member.status === 'failed' && !isUpToDate(known, member, false)) {
      duties.push(register(member, false, known.node, failureCause(known, situation.accuser(member.name))))
    }
  }
  // Nodes whose member was reaped, or left while there was no leader. A node without serfHealth never was an agent.
  for (const node of view.nodes().value) {
    if (names.has(node.name.toLowerCase()) || !gone(node.name)) continue
    if (!view.nodeChecks(node.name).value.some(({ id }) => id === serfHealthId)) continue
    duties.push({
      log: `member '${node.name}' reaped, deregistering`,
      command: { type: 'catalog.deregister', node: node.name, cause: 'no cluster member has this name' },
    })
  }
  return duties
}

/**
 * Whether the former id of a server that came back with a new one is still in the Raft configuration. Only the catalog links the
 * two ids by the node's name: if the new id were registered first, the former one would go on voting.
 */
function stillVotes(former: NodeId, member: Member, situation: CatalogSituation): boolean {
  const { datacenter, members, configuration, statuses } = situation
  const server = serverOf(member, datacenter)
  const listed = (id: NodeId) => configuration.servers.some((each) => each.id === id)
  if (server === undefined || server.id === former || !listed(former)) return false
  // The new id is a server of its own that took over the name, or the former agent lives under another name.
  if (listed(server.id) || members.some((each) => each.tags.id === former && isLive(each))) return false
  // A server of another cluster is not added, so it replaces none.
  return ['', configuration.cluster].includes(statuses.get(server.id)?.cluster ?? '')
}

/** A host that had failed is back, and the catalog still has the addresses that its containers had then. */
function awaitsMarks(known: Known, member: Member): boolean {
  return unconfirmedTag in member.tags && isUpToDate(known, member, false)
}

type Known = ReturnType<StoreView['node']>['value']

function cutOffDuties(known: Known, member: Member, { isCutOff }: CatalogSituation): Duty[] {
  const check = known?.checks.find(({ id }) => id === cutOffCheckId)
  if (check !== undefined && reachesLeader(member)) {
    const command: Command = { type: 'catalog.deregister', node: member.name, checkId: cutOffCheckId }
    return [{ log: `member '${member.name}' can update the catalog again`, command }]
  }
  const text = isCutOff(member.name) ? syncProblemOf(member)?.words : undefined
  if (known === undefined || text === undefined || text === check?.output) return []
  return [
    {
      log: `member '${member.name}' cannot update the catalog, marking it critical: ${text}`,
      command: { type: 'catalog.register', node: known.node, skipNodeUpdate: true, checks: [cutOffCheck(text)] },
    },
  ]
}

const replacedCause =
  'a new agent uses this name: the host returned with an empty data directory, or another host took the name'

function arrivalCause({ address }: Member): string {
  return `its agent is reachable at ${address.host}`
}

function failureCause({ services }: NonNullable<Known>, accuser: NodeName): string {
  const count = services.filter(({ id, name }) => id !== consulServiceId && name !== privateNetworkService).length
  const lost =
    count === 0 ? '' : `; ${count === 1 ? 'its instance was' : `its ${count} instances were`} removed from DNS`
  return `unreachable from ${accuser === '' ? 'other agents' : accuser}${lost}`
}

function departureCause({ checks }: NonNullable<Known>): string {
  const hadFailed = checks.some(({ id, status }) => id === serfHealthId && status === 'critical')
  return hadFailed ? 'removed with force-leave after it failed' : 'its agent left the cluster'
}

/**
 * Gossip takes "web" and "Web" for two names, the catalog and DNS for one. The first live member keeps the name; the other
 * gets an error when it registers.
 */
function isTaken(known: Known, member: Member, members: readonly Member[]): boolean {
  if (known === undefined || known.node.id === member.tags.id) return false
  const holds = ({ name, tags }: Member) =>
    tags.id === known.node.id && name !== member.name && name.toLowerCase() === member.name.toLowerCase()
  return members.some((other) => holds(other) && isLive(other))
}

/** The catalog shows this member with this health, and a healthy server with its `consul` service. */
function isUpToDate(known: Known, member: Member, healthy: boolean): boolean {
  const health = known?.checks.find(({ id }) => id === serfHealthId)
  if (health?.status !== (healthy ? 'passing' : 'critical')) return false
  const server = serverOf(member, member.tags.dc ?? '')
  const service = known?.services.find(({ id }) => id === consulServiceId)
  if (!healthy) return true
  // On an agent that is not a server (any more), a service called `consul` is managed by that agent.
  if (server === undefined) return true
  const { version: listed, non_voter } = service?.meta ?? {}
  return (
    service?.port === server.rpcAddress.port &&
    listed === version(member) &&
    (non_voter === 'true') === server.readReplica
  )
}

function register(member: Member, healthy: boolean, known: NodeDefinition | undefined, cause: string): Duty {
  const server = serverOf(member, member.tags.dc ?? '')
  const address = member.address.host
  const node: NodeDefinition = known ?? {
    id: member.tags.id ?? '',
    name: member.name,
    address,
    datacenter: member.tags.dc ?? '',
    taggedAddresses: null,
    meta: null,
  }
  return {
    log: `member '${member.name}' ${healthy ? 'joined, marking health alive' : 'failed, marking health critical'}`,
    command: {
      type: 'catalog.register',
      node,
      // The agent itself registers its address and meta.
      skipNodeUpdate: true,
      ...(healthy && server !== undefined ? { service: consulService(server, version(member)) } : {}),
      checks: [serfHealth(healthy)],
      cause,
    },
  }
}

/** The version from the member's own tag (`1.14.11:commit`), so that leaders of all builds write the same. */
const version = (member: Member) => (member.tags.build ?? '').replace(/:.*$/, '')

function consulService({ rpcAddress: { port }, readReplica }: ServerMember, version: string): ServiceDefinition {
  return {
    id: consulServiceId,
    name: 'consul',
    tags: [],
    address: '',
    port,
    taggedAddresses: null,
    // As Consul registers them; here there is one version of each protocol.
    meta: {
      non_voter: String(readReplica),
      raft_version: '3',
      serf_protocol_current: '2',
      serf_protocol_max: '5',
      serf_protocol_min: '1',
      version,
    },
    weights: { passing: 1, warning: 1 },
    enableTagOverride: false,
  }
}

function serfHealth(healthy: boolean): CheckResult {
  return {
    id: serfHealthId,
    name: 'Serf Health Status',
    status: healthy ? 'passing' : 'critical',
    notes: '',
    output: healthy ? 'Agent alive and reachable' : 'Agent not live or unreachable',
    serviceId: '',
    type: '',
    definition: {},
  }
}

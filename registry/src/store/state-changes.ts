/**
 * The changes that a command made to the catalog and the sessions, and the resulting events (`cluster-events.ts`). The
 * parts of the state note their changes while the command is applied, so events tell exactly what happened. A
 * registration that changes nothing makes none, and neither does the service `consul`, which follows its server.
 *
 * The words made here are part of the replicated state: agents of all builds that share a level must write the same.
 */
import { isDeepStrictEqual } from 'node:util'
import { containerPhase, isStarting, startedCause } from '../api/container-meta.ts'
import type { FormatVersion } from '../format-versions.ts'
import {
  type Check,
  type ClusterEvent,
  consulServiceId,
  type NodeName,
  nodeMaintenanceId,
  privateNetworkService,
  type Service,
  type Session,
  serfHealthId,
  serviceMaintenancePrefix,
} from '../model.ts'
import { containerEvents } from './container-events.ts'
import type { HostReport } from './container-reports.ts'
import { containerReportsFormat, newerApiFormat } from './migrations/log-levels.ts'
import type { PeerEvent } from './network/network-peers.ts'

export type StateChange =
  | { type: 'service'; before: Service | undefined; after: Service }
  | { type: 'service-removed'; before: Service }
  | { type: 'check'; before: Check | undefined; after: Check }
  | { type: 'check-removed'; before: Check }
  /** Comes before the changes of its services and checks. */
  | { type: 'node-removed'; node: NodeName; services: readonly Service[]; checks: readonly Check[] }
  | { type: 'containers'; before: HostReport; after: HostReport }
  | { type: 'networkPeers'; events: PeerEvent[] }
  /** An event that the command states itself. */
  | { type: 'event'; kind: ClusterEvent['kind']; node: NodeName }
  /** A session ended that held these keys, and its owner did not end it. */
  | { type: 'locks-lost'; session: Session; keys: readonly string[]; why: string }
  /** A change of a token, a policy or a role. */
  | ({ type: 'acl'; news?: string | (() => string) } & Pick<ClusterEvent, 'kind' | 'acl' | 'aclName'> & {
        count?: number
      })

/** An event without its place in the log. Absent texts are ''. */
export type EventDraft = Pick<ClusterEvent, 'kind'> &
  Partial<
    Pick<
      ClusterEvent,
      | 'node'
      | 'service'
      | 'instance'
      | 'check'
      | 'checkName'
      | 'key'
      | 'status'
      | 'count'
      | 'acl'
      | 'aclName'
      | 'project'
    >
  > & {
    /** A function is called only if the event is kept. */
    cause?: string | (() => string)
  }

/** The most events for the keys that a session loses at once. With more keys, the last event counts the rest. */
const keysMax = 5

/** @param cause why the command was written; '' if it does not say */
export function eventsOf(changes: readonly StateChange[], cause: string, level: FormatVersion): EventDraft[] {
  const left = new Set<NodeName>()
  return changes.flatMap((change) => eventOf(change, cause, left, level))
}

/** @param left members that the command has removed so far: their services and checks went with them */
function eventOf(
  change: StateChange,
  cause: string,
  left: Set<NodeName>,
  level: FormatVersion,
): EventDraft | EventDraft[] {
  switch (change.type) {
    case 'service':
      return serviceEvent(change.before, change.after, cause, level)
    case 'containers':
      return containerEvents(change.before, change.after)
    case 'networkPeers':
      return change.events.map((event) => ({ ...event, cause: joined(event.cause ?? '', cause) }))
    case 'service-removed': {
      const { before } = change
      return left.has(before.node) || isConsul(before) ? [] : instanceEvent('service-deregistered', before, cause)
    }
    case 'check':
      return checkEvent(change.before, change.after, cause, level)
    case 'check-removed': {
      const { before } = change
      return isMaintenance(before) && !left.has(before.node) ? maintenanceEvent('maintenance-ended', before, cause) : []
    }
    case 'node-removed': {
      const { node, services, checks } = change
      // The node has no agent: the events of its services are enough.
      if (!checks.some(({ id }) => id === serfHealthId)) return []
      left.add(node)
      const count = services.filter((service) => !isConsul(service)).length
      const instances = count === 0 ? '' : `${count} ${count === 1 ? 'instance' : 'instances'} deregistered with it`
      return { kind: 'member-left', node, cause: joined(cause, instances) }
    }
    case 'event':
      return { kind: change.kind, node: change.node, cause }
    case 'locks-lost':
      return lockEvents(change)
    case 'acl': {
      const { type, news = '', ...event } = change
      return { ...event, cause: () => joined(cause, typeof news === 'string' ? news : news()) }
    }
  }
}

function isConsul({ id, name }: Service): boolean {
  return id === consulServiceId || name === consulServiceId
}

function isMaintenance({ id }: Check): boolean {
  return id === nodeMaintenanceId || id.startsWith(serviceMaintenancePrefix)
}

function joined(...parts: string[]): string {
  return parts.filter((part) => part !== '').join('; ')
}

function instanceEvent(
  kind: ClusterEvent['kind'],
  { node, name, id }: Service,
  cause: EventDraft['cause'] & {},
): EventDraft {
  return { kind, node, service: name, instance: id, cause }
}

function serviceEvent(
  before: Service | undefined,
  after: Service,
  cause: string,
  level: FormatVersion,
): EventDraft | [] {
  if (isConsul(after)) return []
  if (before === undefined) return instanceEvent('service-registered', after, cause)
  // The Meta of the private network changes with each container, which has its own event.
  const isNetwork = level >= containerReportsFormat && after.name === privateNetworkService
  if (isNetwork && before.address === after.address && before.port === after.port) return []
  return instanceEvent('service-changed', after, () => joined(cause, news(before, after)))
}

const settings = ['meta', 'taggedAddresses', 'weights', 'enableTagOverride', 'socketPath', 'locality'] as const

/** The changes of an instance that was registered already, in words. */
function news(before: Service, after: Service): string {
  const isSame = (field: keyof Service) => isDeepStrictEqual(before[field], after[field])
  const address = after.address === '' ? `port ${after.port}` : `address ${after.address} port ${after.port}`
  return joined(
    isSame('name') ? '' : `it was ${before.name}`,
    isSame('address') && isSame('port') ? '' : `new ${address}`,
    isSame('tags') ? '' : after.tags.length === 0 ? 'no tags any more' : `new tags ${after.tags.join(', ')}`,
    isSame('ports') ? '' : 'other named ports',
    settings.every(isSame) ? '' : 'new settings',
  )
}

function checkEvent(before: Check | undefined, after: Check, cause: string, level: FormatVersion): EventDraft | [] {
  const { id, status, output } = after
  if (id === serfHealthId) return memberEvent(before, after, cause)
  if (isMaintenance(after)) return before === undefined ? maintenanceEvent('maintenance', after, after.notes) : []
  // A container's wait for its first health check is no event. The result is one, even if a failure keeps the status.
  const starts = (check: Check | undefined) => level >= newerApiFormat && check !== undefined && isStarting(check)
  if (after.serviceId === consulServiceId || starts(after) || !(starts(before) || hasTurned(before, after))) return []
  const isDraining = status !== 'passing' && containerPhase({ output }) === 'draining'
  const text = output === '' || (isDraining && cause !== '') ? cause : output
  return {
    ...ofCheck(after),
    kind: isDraining ? 'draining' : 'check-changed',
    check: id,
    checkName: after.name,
    status,
    cause: starts(before) && status === 'passing' ? startedCause : text,
  }
}

/** Whether a check's change is an event. A new check counts from its first result on, and its first success is expected. */
function hasTurned(before: Check | undefined, { status, output }: Check): boolean {
  const isFirst =
    before === undefined ||
    (before.status !== 'passing' && before.output === '' && before.modifyIndex === before.createIndex)
  return isFirst ? status !== 'passing' && output !== '' : before.status !== status
}

function memberEvent(before: Check | undefined, { node, status, output }: Check, cause: string): EventDraft | [] {
  const isWell = status === 'passing'
  if (before !== undefined && (before.status === 'passing') === isWell) return []
  const kind = !isWell ? 'member-failed' : before === undefined ? 'member-joined' : 'member-returned'
  return { kind, node, cause: cause === '' ? output : cause }
}

function maintenanceEvent(kind: ClusterEvent['kind'], check: Check, cause: string): EventDraft {
  return { ...ofCheck(check), kind, cause }
}

function ofCheck({ node, serviceName, serviceId }: Check): Pick<EventDraft, 'node' | 'service' | 'instance'> {
  return { node, service: serviceName, instance: serviceId }
}

function lockEvents({ session, keys, why }: Extract<StateChange, { type: 'locks-lost' }>): EventDraft[] {
  const { node, id, name } = session
  const cause = `session ${name === '' ? id : name} ended: ${why}`
  const each = keys.length > keysMax ? keys.slice(0, keysMax - 1) : keys
  const events: EventDraft[] = each.map((key) => ({ kind: 'lock-lost', node, key, cause }))
  const rest = keys.length - each.length
  return rest === 0
    ? events
    : [...events, { kind: 'lock-lost', node, count: rest, cause: `${rest} more keys; ${cause}` }]
}

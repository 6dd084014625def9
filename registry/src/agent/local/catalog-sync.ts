/**
 * One run of anti-entropy: makes the catalog's rows of this node match the local registrations (Consul §6.1: an agent
 * is authoritative for its own node). `differences` is pure and returns the commands; `CatalogSync.run` writes them.
 * Rows that belong to the leader (the check `serfHealth`, on servers the service `consul`) are not touched.
 *
 * When the token of a registration has ended, the agent's own token writes the registrations that the leader had
 * accepted (`accepted-registrations.ts`). It never stands in for a token that exists and is denied.
 */

import { abandonedCheckId } from '../../api/abandoned-hosts.ts'
import { containerPhase } from '../../api/container-meta.ts'
import { AclNotFound, NoLeader, PermissionDenied, Refused, Stopped } from '../../errors.ts'
import { minimumFormat } from '../../format-versions.ts'
import type { Log } from '../../io/io.ts'
import {
  type Check,
  type CheckId,
  type CheckResult,
  consulServiceId,
  type Millis,
  type NodeDefinition,
  type Service,
  type ServiceDefinition,
  type ServiceId,
  serfHealthId,
} from '../../model.ts'
import type { Command } from '../../store/command.ts'
import { newerServiceFields } from '../../store/format-fields.ts'
import type { CatalogReads, StoreView } from '../../store/view.ts'
import type { AccessControl } from '../acl/access-control.ts'
import type { LocalApi } from '../agent-api.ts'
import { isAbandoned } from '../leader/abandoned-hosts.ts'
import { withoutReplaced } from '../leader/replaced-containers.ts'
import type { AcceptedRegistrations } from './accepted-registrations.ts'
import type { LocalState } from './local-state.ts'
import type { Registered } from './registration-notes.ts'
import {
  nodeRemedy,
  type RefusedWrite,
  type RegisteredTokens,
  registrationKey,
  registrationRemedy,
} from './registration-tokens.ts'
import type { SyncedTags } from './synced-tags.ts'

/** A command that removes one difference, and what to log once it is written. */
interface Difference {
  command: Command
  logMessage: string
  /** The command also writes the tags of this service. */
  syncsTagsOf?: ServiceDefinition
}

/** This node as it should be in the catalog. */
export interface LocalNode {
  node: NodeDefinition
  server: boolean
  services: ServiceDefinition[]
  checks: CheckResult[]
  /** Whether a check that differs only in its output can be written later (`check_update_interval`). */
  outputMayWait: (id: string) => boolean
  /** A cache: services that equal their row in the catalog, with that row. Neither object is ever modified, only replaced. */
  matched: WeakMap<ServiceDefinition, Service>
  syncedTags: Pick<SyncedTags, 'differ' | 'record'>
}

/** This node's rows in the catalog; undefined: the catalog does not have the node. */
type CatalogNode = { node: NodeDefinition; services: Service[]; checks: Check[] } | undefined

const concurrentWritesMax = 64
const blockedLogInterval: Millis = 60_000

export function differences(local: LocalNode, catalog: CatalogNode): Difference[] {
  const { node } = local
  const steps: Difference[] = []
  if (catalog === undefined || !same(nodeFields(node), nodeFields(catalog.node))) {
    steps.push({ command: { type: 'catalog.register', node, checks: [] }, logMessage: 'Synced node info' })
  }
  const rows = new Map(catalog?.services.map((row) => [row.id, row]))
  for (const service of local.services) {
    const row = rows.get(service.id)
    rows.delete(service.id)
    const step = isLeaders(service.id, local) ? undefined : serviceDifference(service, row, local)
    if (step !== undefined) steps.push(step)
  }
  const removed = [...rows.keys()].filter((id) => !isLeaders(id, local))
  for (const serviceId of removed) {
    steps.push({
      command: { type: 'catalog.deregister', node: node.name, serviceId },
      logMessage: `Deregistered service '${serviceId}'`,
    })
  }
  const written = steps.flatMap(({ command }) => ('checks' in command ? command.checks.map(({ id }) => id) : []))
  return [...steps, ...checkDifferences(local, catalog, new Set(written), new Set(removed))]
}

/** On a server, the service `consul` is registered by the leader. */
function isLeaders(id: ServiceId, { server }: LocalNode): boolean {
  return server && id === consulServiceId
}

function serviceDifference(
  service: ServiceDefinition,
  row: Service | undefined,
  local: LocalNode,
): Difference | undefined {
  const { node, checks, matched, syncedTags } = local
  const tagsAreNew = service.enableTagOverride && syncedTags.differ(service)
  if (row !== undefined && !tagsAreNew && matched.get(service) === row) return undefined
  const keepsTags = row !== undefined && service.enableTagOverride && !tagsAreNew
  const wanted = keepsTags ? { ...service, tags: row.tags } : service
  if (row !== undefined && same(serviceFields(wanted), serviceFields(row))) {
    matched.set(service, row)
    if (tagsAreNew) syncedTags.record(service)
    return undefined
  }
  // Register the checks in the same command: a service without checks would count as healthy.
  const own = checks.filter(({ serviceId }) => serviceId === service.id)
  const step: Difference = {
    command: { type: 'catalog.register', node, skipNodeUpdate: true, service: wanted, checks: own },
    logMessage: `Synced service '${service.id}'`,
  }
  return keepsTags ? step : { ...step, syncsTagsOf: service }
}

/**
 * @param written checks that are written together with their service
 * @param removedServices their checks are removed with them
 */
function checkDifferences(
  local: LocalNode,
  catalog: CatalogNode,
  written: ReadonlySet<CheckId>,
  removedServices: ReadonlySet<ServiceId>,
): Difference[] {
  const { node } = local
  const steps: Difference[] = []
  const belongsToLeader = ({ id, serviceId }: CheckResult) =>
    id === serfHealthId || id === abandonedCheckId || isLeaders(serviceId, local)
  const rows = new Map(catalog?.checks.map((row) => [row.id, row]))
  for (const check of local.checks) {
    const row = rows.get(check.id)
    rows.delete(check.id)
    if (belongsToLeader(check) || written.has(check.id)) continue
    if (row !== undefined && same(checkFields(check), checkFields(row))) {
      // Urgent outputs: the first one explains the status, a default check's says whether it counts, Docker's whether a start failed.
      const isUrgent =
        row.output === '' ||
        [row, check].map(containerPhase).some((phase) => phase === 'unanswered' || phase === 'starting')
      if (row.output === check.output || (!isUrgent && local.outputMayWait(check.id))) continue
    }
    steps.push({
      command: { type: 'catalog.register', node, skipNodeUpdate: true, checks: [check] },
      logMessage: `Synced check '${check.id}'`,
    })
  }
  for (const row of rows.values()) {
    if (belongsToLeader(row) || removedServices.has(row.serviceId)) continue
    steps.push({
      command: { type: 'catalog.deregister', node: node.name, checkId: row.id },
      logMessage: `Deregistered check '${row.id}'`,
    })
  }
  return steps
}

/**
 * Why this node must not be registered now: another live agent has its name or its id. The store would refuse the one and
 * accept the other, and each retry would be one more entry of the log. Undefined once the other agent has failed.
 */
export function identityConflict(node: NodeDefinition, view: CatalogReads): string | undefined {
  const isLive = (name: string) =>
    view.nodeChecks(name).value.some(({ id, status }) => id === serfHealthId && status !== 'critical')
  const named = view.node(node.name).value?.node
  if (named !== undefined && named.id !== '' && named.id !== node.id && isLive(named.name)) {
    return `node name ${node.name} is reserved by node ${named.id} (${named.address}); start this agent with a different -node name`
  }
  const owner = view.nodeById(node.id)
  if (owner !== undefined && owner.name !== node.name && isLive(owner.name)) {
    return (
      `node ID ${node.id} is in use by the running node ${owner.name} (${owner.address}); ` +
      'if you renamed this agent, wait until the old name is marked as failed; if you ' +
      'copied the data directory, set a different -node-id'
    )
  }
  return undefined
}

const nodeFields = (node: NodeDefinition) => [node.id, node.address, node.datacenter, node.taggedAddresses, node.meta]
/** Stored digests are made of this list, so a service without the newer fields has nothing in their place. */
const serviceFields = (service: ServiceDefinition) => [
  service.name,
  service.tags,
  service.address,
  service.port,
  service.taggedAddresses,
  service.meta,
  service.weights,
  service.enableTagOverride,
  ...Object.entries(newerServiceFields(service, minimumFormat)),
]
const checkFields = ({ name, status, notes, serviceId, type, interval, timeout }: CheckResult) => [
  name,
  status,
  notes,
  serviceId,
  type,
  interval,
  timeout,
]

/**
 * Deep equality: keys of maps in any order, elements of lists in theirs; null, {} and [] are equal. Fast, since every
 * change of one registration compares all of them.
 */
function same(a: unknown, b: unknown): boolean {
  if (a === b) return true
  if (isEmpty(a) || isEmpty(b)) return isEmpty(a) && isEmpty(b)
  if (typeof a !== 'object' || typeof b !== 'object' || Array.isArray(a) !== Array.isArray(b)) return false
  const [one, other] = [a, b] as [Record<string, unknown>, Record<string, unknown>]
  for (const key in one) if (!Object.hasOwn(other, key) || !same(one[key], other[key])) return false
  for (const key in other) if (!Object.hasOwn(one, key)) return false
  return true
}
function isEmpty(value: unknown): boolean {
  if (value === null || value === undefined) return true
  if (typeof value !== 'object') return false
  for (const _ in value) return false
  return true
}

/** The registration that a command of `differences` is about; undefined for the node. */
function subjectOf(command: Command): Registered | undefined {
  if (command.type === 'catalog.deregister') {
    return command.serviceId === undefined ? { check: command.checkId ?? '' } : { service: command.serviceId }
  }
  if (command.type !== 'catalog.register') return undefined
  const [check] = command.checks
  if (command.service !== undefined) return { service: command.service.id }
  return check && { check: check.id }
}

/** A check of a service counts as accepted when its service does. */
const digestKey = (serviceId: ServiceId, checkId: CheckId = '') =>
  serviceId === '' ? `check ${checkId}` : `service ${serviceId}`

function digestKeyOf(command: Command): string {
  if (command.type !== 'catalog.register') return ''
  const [check] = command.checks
  return digestKey(command.service?.id ?? check?.serviceId ?? '', check?.id)
}

/** The instance that the catalog shows as healthy for as long as this command is not written, although it is critical. */
function hiddenFailure(command: Command, catalog: CatalogNode): ServiceId | undefined {
  if (command.type !== 'catalog.register') return undefined
  const failed = command.checks.find(({ status }) => status === 'critical')?.serviceId
  const isShown = catalog?.checks.some(({ serviceId, status }) => serviceId === failed && status === 'critical')
  return isShown ? undefined : catalog?.services.find(({ id }) => id === failed)?.id
}

/** The cause of a difference that no client asked for: a restart, or a change by another writer. */
function causeOf(command: Command, catalog: CatalogNode): string {
  if (command.type === 'catalog.deregister' && command.serviceId !== undefined) return 'not registered with its agent'
  if (command.type !== 'catalog.register' || command.service === undefined) return ''
  const { id } = command.service
  return catalog?.services.some((row) => row.id === id) === true ? '' : 'still registered with its agent'
}

interface CatalogSyncOptions {
  node: NodeDefinition
  server: boolean
  local: LocalApi & Pick<LocalState, 'resumeChecks' | 'causes'> & RegisteredTokens
  syncedTags: SyncedTags
  accepted: AcceptedRegistrations
  /** A view at least as new as this agent's last acknowledged write; otherwise the next run would undo that write. */
  view: () => Promise<StoreView>
  /** @param tokenKey '' for the anonymous token @throws PermissionDenied, AclNotFound */
  write: (command: Command, tokenKey: string) => Promise<unknown>
  acl: Pick<AccessControl, 'ownKey' | 'accessorOf' | 'digest'>
  now: () => Millis
  log: Log
  /** How long a change of a check's output alone may wait. Consul's `check_update_interval`: 5 minutes. */
  outputInterval: Millis
}

export class CatalogSync {
  readonly #options: CatalogSyncOptions
  /** The cache of `LocalNode.matched`. */
  readonly #matched = new WeakMap<ServiceDefinition, Service>()
  readonly #digests = new WeakMap<ServiceDefinition, string>()
  readonly #outputDue = new Map<string, Millis>()
  /** The writes that no token may do, and when that was logged. */
  readonly #blocked = new Map<string | undefined, Millis>()
  #consulSeen = false
  #lacksToken = false
  /** The writes that were refused in the last complete comparison. */
  refusedWrites: readonly RefusedWrite[] = []

  constructor(options: CatalogSyncOptions) {
    this.#options = options
  }

  /** On a server: the leader has not registered this server's `consul` service yet, as far as this agent knows. */
  get awaitsConsulService(): boolean {
    return this.#options.server && !this.#consulSeen
  }

  /** The catalog shows an instance as healthy that is critical or gone, and no token here may change that. */
  get lacksToken(): boolean {
    return this.#lacksToken
  }

  /** Compares everything once and writes the differences. Rejects if a write failed; it is always safe to run again. */
  async run(): Promise<void> {
    const { node, server, local, syncedTags, log } = this.#options
    try {
      const view = await this.#options.view()
      const conflict = identityConflict(node, view)
      if (conflict !== undefined) throw new Refused(conflict)
      const catalogNode = view.node(node.name).value
      local.resumeChecks(catalogNode?.checks ?? [])
      const localNode: LocalNode = {
        node,
        server,
        services: local.services().map(({ definition }) => definition),
        checks: local.checks().map(({ result }) => result),
        outputMayWait: (id) => this.#outputMayWait(id),
        matched: this.#matched,
        syncedTags,
      }
      if (this.awaitsConsulService && catalogNode?.services.some(({ id }) => id === consulServiceId) === true) {
        this.#consulSeen = true
        log('info', 'agent', `Synced service '${consulServiceId}'`)
      }
      const registered = isAbandoned(view, node.name) ? { ...localNode, services: [], checks: [] } : localNode
      const steps = differences(withoutReplaced(view, registered), catalogNode)
      const digests = await this.#noteAccepted(localNode, catalogNode)
      const failures = new Set<ServiceId>()
      const refused = new Map<string, RefusedWrite>()
      let keepsRemoved = false
      const writeStep = async ({ command, logMessage, syncsTagsOf }: Difference) => {
        const subject = subjectOf(command)
        const cause = subject && local.causes.get(subject)
        const refusal = await this.#write(
          { ...command, cause: cause ?? causeOf(command, catalogNode) } as Command,
          digests,
        )
        if (refusal !== undefined) {
          refused.set(refusal.subject, refusal)
          const failed = hiddenFailure(command, catalogNode)
          if (failed !== undefined) failures.add(failed)
          keepsRemoved ||= command.type === 'catalog.deregister' && command.serviceId !== undefined
          return
        }
        if (subject !== undefined && local.causes.get(subject) === cause) local.causes.set(subject, undefined)
        if (syncsTagsOf !== undefined) syncedTags.record(syncsTagsOf)
        if (command.type === 'catalog.register') for (const { id } of command.checks) this.#outputDue.delete(id)
        log('info', 'agent', logMessage)
      }
      // The node must exist before its services. Those are written concurrently, so that they share the log's disk writes.
      if (catalogNode === undefined) for (const step of steps.splice(0, 1)) await writeStep(step)
      while (steps.length > 0) {
        const outcomes = await Promise.allSettled(steps.splice(0, concurrentWritesMax).map(writeStep))
        for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
      }
      const withdrawn = await Promise.all([...failures].map((id) => this.#withdraw(id)))
      this.#lacksToken = keepsRemoved || withdrawn.includes(false)
      this.refusedWrites = [...refused.keys()].sort().map((subject) => refused.get(subject)!)
    } catch (error) {
      if (error instanceof Stopped) throw error
      const reason = (error as Error).message
      log('error', 'agent', `failed to sync remote state: ${error instanceof NoLeader ? 'No cluster leader' : reason}`)
      throw error
    }
  }

  /**
   * Notes which services and node checks the catalog has as they are here. Returns their digests, by `digestKey`; none while this agent
   * has no token that could stand in for theirs.
   */
  async #noteAccepted({ services, checks }: LocalNode, catalog: CatalogNode): Promise<ReadonlyMap<string, string>> {
    const { acl, accepted } = this.#options
    const digests = new Map<string, string>()
    if (acl.ownKey('work') === '') return digests
    const rows = new Map(catalog?.services.map((row) => [row.id, row]))
    const held: string[] = []
    for (const service of services) {
      const digest = this.#digests.get(service) ?? acl.digest(JSON.stringify([service.id, serviceFields(service)]))
      this.#digests.set(service, digest)
      digests.set(digestKey(service.id), digest)
      if (rows.has(service.id) && this.#matched.get(service) === rows.get(service.id)) held.push(digest)
    }
    for (const { id } of checks.filter(({ serviceId }) => serviceId === '')) {
      const key = digestKey('', id)
      digests.set(key, key)
      if (catalog?.checks.some((row) => row.id === id && row.serviceId === '') === true) held.push(key)
    }
    await accepted.keepOnly(new Set(digests.values()))
    for (const digest of held) accepted.set(digest, true)
    return digests
  }

  /**
   * Resolves to the refusal when no token may do this: the others go on, and the next comparison tries again.
   * @param digests as `#noteAccepted` returns them
   */
  async #write(command: Command, digests: ReadonlyMap<string, string>): Promise<RefusedWrite | undefined> {
    const { local, acl, accepted } = this.#options
    const registered = subjectOf(command)
    const key = registrationKey(registered, local, acl)
    const own = acl.ownKey('work')
    const digest = digests.get(digestKeyOf(command))
    const refusal = await this.#attempt(command, key)
    // A registration from the time when no token was needed is treated like one whose token has ended.
    const hasEnded = refusal instanceof AclNotFound || (refusal !== undefined && key === '')
    // A refused check says nothing about its service, which may have another token.
    const isOfServiceCheck =
      registered !== undefined && 'check' in registered && digest !== digestKey('', registered.check)
    if (digest !== undefined && !hasEnded && !isOfServiceCheck) accepted.set(digest, refusal === undefined)
    const mayStandIn =
      command.type === 'catalog.deregister' || (hasEnded && digest !== undefined && accepted.has(digest))
    const lastRefusal = refusal !== undefined && mayStandIn && own !== key ? await this.#attempt(command, own) : refusal
    if (refusal === undefined || lastRefusal === undefined) {
      this.#blocked.delete(JSON.stringify(registered))
      return undefined
    }
    this.#logBlocked(command, key, hasEnded)
    // For a removal, report the agent's own token.
    if (command.type === 'catalog.deregister') return this.#refusedWrite(command, own, lastRefusal)
    return this.#refusedWrite(command, key, refusal)
  }

  #refusedWrite(command: Command, key: string, refusal: Error): RefusedWrite {
    const { local, acl } = this.#options
    const isShared = key === '' || key === acl.ownKey('default')
    const token = isShared ? 'none' : refusal instanceof AclNotFound ? 'ended' : 'denied'
    const facts = { token, accessor: token === 'denied' ? acl.accessorOf(key) : '' } as const
    const registered = subjectOf(command)
    if (command.type !== 'catalog.register' || registered === undefined) {
      return { ...facts, subject: 'node', service: '', origin: 'agent' }
    }
    const serviceId = command.checks[0]?.serviceId
    const service =
      command.service ?? local.services().find(({ definition }) => definition.id === serviceId)?.definition
    return {
      ...facts,
      subject: 'service' in registered ? `service ${registered.service}` : `check ${registered.check}`,
      service: service?.name ?? '',
      origin: local.isConfigured(registered) ? 'file' : 'request',
    }
  }

  /** Resolves to the refusal of the token; undefined: it is written. */
  async #attempt(command: Command, key: string): Promise<PermissionDenied | AclNotFound | undefined> {
    try {
      await this.#options.write(command, key)
      return undefined
    } catch (error) {
      if (error instanceof PermissionDenied || error instanceof AclNotFound) return error
      throw error
    }
  }

  /** An instance whose failure cannot be written is removed, which the right to write the node allows. */
  async #withdraw(serviceId: ServiceId): Promise<boolean> {
    const { node, acl, log } = this.#options
    const cause = 'its health check is failing, and no token has permission to update the check'
    const command: Command = { type: 'catalog.deregister', node: node.name, serviceId, cause }
    const isDone = (await this.#attempt(command, acl.ownKey('work'))) === undefined
    if (isDone) log('warn', 'agent', `Deregistered service '${serviceId}': ${cause}`)
    return isDone
  }

  #logBlocked(command: Command, key: string, hasEnded: boolean): void {
    const { local, acl, log, node, now } = this.#options
    const registered = subjectOf(command)
    // Every registration of another service leads here again.
    const subject = JSON.stringify(registered)
    if (now() - (this.#blocked.get(subject) ?? Number.NEGATIVE_INFINITY) < blockedLogInterval) return
    this.#blocked.set(subject, now())
    const accessorID = acl.accessorOf(key)
    const change = command.type === 'catalog.deregister' ? 'deregistration' : 'registration'
    if (registered === undefined)
      log('warn', 'agent', 'Node info update blocked by ACLs', { node: node.id, accessorID, remedy: nodeRemedy })
    else {
      const kind = 'service' in registered ? 'Service' : 'Check'
      const remedy = change === 'registration' ? registrationRemedy(registered, local, hasEnded) : nodeRemedy
      log('warn', 'agent', `${kind} ${change} blocked by ACLs`, { ...registered, accessorID, remedy })
    }
  }

  #outputMayWait(id: string): boolean {
    const now = this.#options.now()
    const due = this.#outputDue.get(id)
    if (due === undefined) this.#outputDue.set(id, now + this.#options.outputInterval)
    return due === undefined || now < due
  }
}

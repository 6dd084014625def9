/**
 * The permissions that each command needs, in Consul's terms. `authorized-api.ts` checks every command of a client, and the
 * server that proposes a command for another agent checks again. A command that no client may write needs `operator:write`.
 */

import type { Access, Authorizer, RequiredPermission, Resource } from '../../acl/access.ts'
import { lookedUp } from '../../acl/refusal-message.ts'
import { Refused } from '../../errors.ts'
import {
  type NodeDefinition,
  type NodeName,
  type PreparedQuery,
  privateNetworkService,
  type ServiceId,
  type SessionId,
} from '../../model.ts'
import type { Command } from '../../store/command.ts'
import { normalizedId } from '../../store/kv/sessions.ts'
import { isSameName } from '../../store/network/network-peers.ts'
import type { Operation } from '../../store/operation.ts'
import type { CatalogReads, SessionReads, StoreView } from '../../store/view.ts'
import { hostOf } from '../security/host-tokens.ts'
import { missingForEntry } from './config-permissions.ts'

type Question = Pick<Authorizer, 'allows' | 'allowsAllBelow'>

/** Whether the cluster gave this token to a host that `token` may write: an agent that leaves removes its host's tokens. */
function isOfOwnHost(accessor: string, { acl }: StoreView, token: Question): boolean {
  const known = acl.token(accessor)
  const host = known && hostOf(known, acl)
  return host !== undefined && token.allows('node', 'write', host)
}

/** The first permission that is missing; undefined: the command may be written. Transactions: `refusedOperations`. */
export function missingPermission(
  command: Exclude<Command, { type: 'txn' }>,
  view: StoreView,
  token: Question,
): RequiredPermission | undefined {
  const first = (...needs: (RequiredPermission | undefined)[]) =>
    needs.find((need) => need !== undefined && !isMet(token, need))
  switch (command.type) {
    case 'kv.set':
    case 'kv.lock':
    case 'kv.unlock':
      return first(need('key', 'write', command.key))
    case 'kv.delete':
      return command.recurse === true ? missingBelow(token, command.key) : first(need('key', 'write', command.key))
    case 'catalog.register':
      return first(...registrationPermissions(command, view))
    case 'catalog.deregister':
      return first(deregistrationPermission(command, view, token))
    case 'session.create':
      return first(...nodePermissions('session', command.session.node, view))
    case 'session.destroy':
    case 'session.expire':
      return first(sessionPermission(command.id, view))
    case 'coordinates.update':
      return first(...command.updates.flatMap(({ node }) => nodePermissions('node', node, view)))
    case 'query.set': {
      const known = view.query(command.query.id).value
      return first(queryPermission(command.query, view, 'write'), known && storedQueryPermission(known, view, 'write'))
    }
    case 'query.delete': {
      const known = view.query(command.id).value
      return known && first(storedQueryPermission(known, view, 'write'))
    }
    case 'replacement.add':
    case 'replacement.take':
    case 'replacement.drop':
    case 'acl.token.set':
    case 'acl.token.expire':
    case 'acl.policy.set':
    case 'acl.policy.delete':
    case 'acl.role.set':
    case 'acl.role.delete':
    case 'acl.method.set':
    case 'acl.method.delete':
    case 'acl.rule.set':
    case 'acl.rule.delete':
    case 'security.begin':
    case 'security.advance':
    case 'security.aim':
    case 'security.addJoinToken':
    case 'security.useJoinToken':
    case 'security.removeJoinToken':
    case 'security.beginRotation':
    case 'security.advanceRotation':
    case 'security.addServer':
    case 'security.removeHost':
    case 'network.host.admit':
      return first(need('acl', 'write'))
    case 'acl.token.delete':
      return isOfOwnHost(command.accessor, view, token) ? undefined : first(need('acl', 'write'))
    case 'acl.bootstrap':
      // A reset is permitted by a file, which the leader checks itself (`acl-bootstrap.ts`).
      return command.reset === undefined ? undefined : first(need('acl', 'write'))
    case 'config.set':
      return missingForEntry(command.entry, 'write', token)
    case 'config.delete':
      return missingForEntry(command, 'write', token)
    case 'naming.use':
    case 'notices.set':
    case 'containers.update':
      return first(...nodePermissions('node', command.node, view))
    case 'network.host.set':
    case 'network.host.leave':
      return first(...tunnelHostPermissions(command.name, view))
    case 'network.host.delete':
      // `force-leave -prune` requires only `operator:write`.
      return token.allows('operator', 'write', '') ? undefined : first(...tunnelHostPermissions(command.name, view))
    case 'network.device.add':
    case 'network.device.delete':
    case 'naming.set':
    case 'defaultChecks.set':
    case 'autopilot.set':
    case 'tombstones.reap':
    case 'locks.undelay':
    case 'level.set':
    case 'event.add':
      return first(need('operator', 'write'))
    default:
      return command satisfies never
  }
}

/** The operations of a transaction that the token may not do. Reads of rows are left out of the results instead. */
export function refusedOperations(
  operations: readonly Operation[],
  view: StoreView,
  token: Question,
): { operation: number; missing: RequiredPermission }[] {
  return operations.flatMap((operation, position) => {
    const missing = missingForOperation(operation, view, token)
    return missing === undefined ? [] : [{ operation: position, missing }]
  })
}

function missingForOperation(operation: Operation, view: StoreView, token: Question): RequiredPermission | undefined {
  const missing = (command: Exclude<Command, { type: 'txn' }>) => missingPermission(command, view, token)
  switch (operation.type) {
    case 'kv.get':
    case 'kv.tree':
    case 'node.get':
    case 'service.get':
    case 'check.get':
      return undefined
    case 'kv.check':
    case 'kv.absent':
    case 'kv.session':
      return token.allows('key', 'read', operation.key) ? undefined : need('key', 'read', operation.key)
    case 'kv.set':
    case 'kv.delete':
    case 'kv.lock':
    case 'kv.unlock':
      return missing(operation)
    case 'node.set':
      return nodePermissions('node', operation.node.name, view).find((each) => !isMet(token, each))
    case 'node.delete':
      return missing({ type: 'catalog.deregister', node: operation.node })
    case 'service.set':
      return missing(registrationOn(operation.node, view, { service: operation.service, checks: [] }))
    case 'check.set': {
      const registration = registrationOn(operation.node, view, { checks: [operation.check] })
      return missing(registration) ?? missingForReplacedChecks(registration, view, token)
    }
    case 'service.delete':
      return missing({ type: 'catalog.deregister', node: operation.node, serviceId: operation.id })
    case 'check.delete':
      return missing({ type: 'catalog.deregister', node: operation.node, checkId: operation.id })
  }
}

export function need(resource: Resource, access: Access, name = ''): RequiredPermission {
  return { resource, access, name }
}

function isMet(token: Question, { resource, access, name }: RequiredPermission): boolean {
  return token.allows(resource, access, name)
}

/** One narrower rule without `write` refuses the deletion of the whole folder. */
function missingBelow(token: Question, prefix: string): RequiredPermission | undefined {
  return token.allowsAllBelow('key', 'write', prefix) ? undefined : need('key', 'write', prefix)
}

/** The store finds a node in any case of its name, but rules are case-sensitive: the stored name is checked as well. */
function nodePermissions(resource: 'node' | 'session', name: NodeName, view: CatalogReads): RequiredPermission[] {
  const known = view.node(name).value?.node.name ?? name
  return [...new Set([name, known])].map((each) => lookedUp(need(resource, 'write', each), name))
}

/** As `nodePermissions`, also for the spelling in the table of network peers, which outlasts the catalog's node. */
function tunnelHostPermissions(name: NodeName, view: StoreView): RequiredPermission[] {
  const { Hosts, Devices } = view.networkPeers().value
  const stored = [...Hosts.map(({ Name }) => Name), ...Devices.map(({ Host }) => Host)]
  const spellings = stored.filter((each) => each !== name && isSameName(each, name))
  return [
    ...nodePermissions('node', name, view),
    ...spellings.map((each) => lookedUp(need('node', 'write', each), name)),
  ]
}

type Registration = Extract<Command, { type: 'catalog.register' }>

function registrationOn(
  name: NodeName,
  view: CatalogReads,
  what: Pick<Registration, 'service' | 'checks'>,
): Registration {
  const known = view.node(name).value?.node
  const node: NodeDefinition = known ?? {
    id: '',
    name,
    address: '',
    datacenter: '',
    taggedAddresses: null,
    meta: null,
  }
  return { type: 'catalog.register', node, skipNodeUpdate: true, ...what }
}

/** Registering a service on an unchanged node needs only the service's permission. */
function registrationPermissions(
  { node, service, checks, skipNodeUpdate }: Registration,
  view: StoreView,
): RequiredPermission[] {
  const known = view.node(node.name).value
  const needs: RequiredPermission[] = []
  const isChanged = known === undefined || (skipNodeUpdate !== true && !isSameNode(known.node, node))
  if (isChanged) needs.push(...nodePermissions('node', node.name, view))
  const nameOf = (id: ServiceId) => known?.services.find((each) => each.id === id)?.name
  if (service !== undefined) {
    // Replacing an instance of another service needs the permission on both.
    const replaced = nameOf(service.id)
    needs.push(need('service', 'write', service.name))
    if (replaced !== undefined && replaced !== service.name) {
      needs.push(lookedUp(need('service', 'write', replaced), service.id))
    }
    // This service has the key that other hosts use to send to this one: a program on another host must not replace it.
    if (service.name === privateNetworkService) needs.push(...nodePermissions('node', node.name, view))
  }
  const ofNode = lookedUp(need('node', 'write', known?.node.name ?? node.name), node.name)
  for (const { serviceId } of checks) {
    const name = serviceId === '' ? undefined : (nameOf(serviceId) ?? service?.name)
    needs.push(name === undefined ? ofNode : lookedUp(need('service', 'write', name), serviceId))
  }
  return needs
}

/**
 * A check that replaces another one by its id also needs the permission on that one; otherwise a service could end its
 * node's health check. Checked for clients only: an agent owns its node, and has checked its clients.
 */
export function missingForReplacedChecks(
  { node, checks }: Pick<Registration, 'node' | 'checks'>,
  view: CatalogReads,
  token: Question,
): RequiredPermission | undefined {
  const known = view.node(node.name).value
  return checks
    .flatMap(({ id, serviceId }) => known?.checks.find((each) => each.id === id && each.serviceId !== serviceId) ?? [])
    .map((check) =>
      check.serviceId === ''
        ? lookedUp(need('node', 'write', check.node), node.name)
        : lookedUp(need('service', 'write', check.serviceName), check.id),
    )
    .find((needed) => !isMet(token, needed))
}

function isSameNode(known: NodeDefinition, given: NodeDefinition): boolean {
  const facts = ({ id, address, taggedAddresses, meta }: NodeDefinition) =>
    JSON.stringify([id, address, sorted(taggedAddresses), sorted(meta)])
  // A registration that names no id keeps the node's.
  return facts(known) === facts({ ...given, id: given.id === '' ? known.id : given.id })
}

const sorted = (record: Readonly<Record<string, string>> | null) => Object.entries(record ?? {}).sort()

type Deregistration = Extract<Command, { type: 'catalog.deregister' }>

/** The service's permission suffices for its instance and checks, and the node's for everything on it. */
function deregistrationPermission(
  { node, serviceId, checkId }: Omit<Deregistration, 'type'>,
  view: CatalogReads,
  token: Question,
): RequiredPermission {
  const known = view.node(node).value
  const ofNode = lookedUp(need('node', 'write', known?.node.name ?? node), node)
  if (isMet(token, ofNode)) return ofNode
  const service = known?.services.find(({ id }) => id === serviceId)?.name
  const check = known?.checks.find(({ id }) => id === checkId)?.serviceName
  const name = serviceId === undefined ? check : service
  return name === undefined || name === ''
    ? ofNode
    : lookedUp(need('service', 'write', name), serviceId ?? checkId ?? '')
}

/** Called for a refused deregistration: a missing row needs no permission. @throws Refused in Consul's words */
export function expectKnown({ node, serviceId, checkId }: Deregistration, view: CatalogReads): void {
  const { services = [], checks = [] } = view.node(node).value ?? {}
  if (serviceId !== undefined) {
    if (!services.some(({ id }) => id === serviceId)) throw new Refused(`Unknown service '${serviceId}'`)
  } else if (checkId !== undefined && !checks.some(({ id }) => id === checkId)) {
    throw new Refused(`Unknown check '${checkId}'`)
  }
}

/** The permission that a session needs; undefined: there is no such session. */
export function sessionPermission(
  id: SessionId,
  view: SessionReads,
  access: Access = 'write',
): RequiredPermission | undefined {
  const session = view.session(normalizedId(id)).value
  return session && lookedUp(need('session', access, session.node), id)
}

/** A query without a name belongs to its session. Undefined: it has no owner, since the session is gone. */
function queryPermission(
  { name, session, template }: { name: string; session: string; template: { type: string } },
  view: SessionReads,
  access: Access,
): RequiredPermission | undefined {
  if (isNamed({ name, template })) return need('query', access, name)
  return session === '' ? undefined : sessionPermission(session, view, access)
}

/** The permission for a query that was found by its id. */
export function storedQueryPermission(
  query: PreparedQuery,
  view: SessionReads,
  access: Access,
): RequiredPermission | undefined {
  const needed = queryPermission(query, view, access)
  return needed && lookedUp(needed, query.id)
}

/** A template without a name is for all names. */
export function isNamed({ name, template }: { name: string; template: { type: string } }): boolean {
  return name !== '' || template.type !== ''
}

/**
 * An agent as one token may use it. Everything that answers clients gets this API while access control is on, so
 * that no endpoint or page can show or change more than the token may, whatever it asks for. The permissions of an
 * endpoint as a whole are in its row of the table (`http/permissions.ts`).
 */

import type { Access, Resource } from '../../acl/access.ts'
import { PermissionDenied } from '../../errors.ts'
import { attributed, type Command } from '../../store/command.ts'
import type {
  AgentApi,
  NamesApi,
  NoticesApi,
  OperatorApi,
  Pool,
  SecurityApi,
  StateApi,
  TokenAccess,
  WriteResult,
} from '../agent-api.ts'
import { emptyPoolState } from '../members/pool-state.ts'
import { isOwnServerToken } from '../security/people-tokens.ts'
import {
  expectKnown,
  missingForReplacedChecks,
  missingPermission,
  need,
  sessionPermission,
} from './command-permissions.ts'
import type { LoginsApi } from './logins.ts'
import { queryRights } from './query-rights.ts'
import { restrictedLocal } from './restricted-local.ts'
import { RestrictedView } from './restricted-view.ts'
import { RowAccess } from './row-access.ts'

export function authorizedApi(agent: AgentApi, access: TokenAccess): AgentApi {
  const { acl, identity } = agent
  const rows = new RowAccess(access)
  const view = new RestrictedView(agent.view, access, acl.keyListPolicy)
  const expect = (resource: Resource, needed: Access, name = '') => {
    if (!rows.may(resource, name, needed)) throw new PermissionDenied(undefined, need(resource, needed, name))
  }
  return {
    get identity() {
      return agent.identity
    },
    view,
    acl,
    security: restrictedSecurity(agent.security, rows, expect),
    write: restrictedWrite(agent, view, access),
    local: restrictedLocal(agent.local, identity.name, access),
    keys: {
      async operate(operation) {
        expect('keyring', operation.type === 'list' ? 'read' : 'write')
        return agent.keys.operate(operation)
      },
    },
    operator: restrictedOperator(agent.operator, () => rows.may('acl', '', 'write'), expect),
    levels: {
      async status(stale) {
        expect('operator', 'read')
        return agent.levels.status(stale)
      },
      async raise() {
        expect('operator', 'write')
        return agent.levels.raise()
      },
    },
    events: {
      get list() {
        return agent.events.list.filter(({ name }) => rows.may('event', name))
      },
      fire(draft) {
        expect('event', 'write', draft.name)
        return agent.events.fire(draft)
      },
      waitForEvent: (wait, signal) => agent.events.waitForEvent(wait, signal),
    },
    suspects: restrictedSuspects(agent, rows),
    logins: restrictedLogins(agent.logins, rows, expect),
    bootstrapAcl: (token) => agent.bootstrapAcl(token),
    async writeAclAsServer(command) {
      if (!isOwnServerToken(agent, access)) throw new PermissionDenied(undefined, need('acl', 'write'))
      return agent.writeAclAsServer(command)
    },
    aclReplication: () => agent.aclReplication(),
    async renewSession(id) {
      const needed = sessionPermission(id, agent.view)
      if (needed !== undefined && !rows.may('session', needed.name, 'write'))
        throw new PermissionDenied(undefined, needed)
      return agent.renewSession(id)
    },
    ...restrictedReads(agent, view),
    coordinates: {
      get own() {
        return agent.coordinates.own
      },
      datacenters: () => agent.coordinates.datacenters(),
      async update(update) {
        expect('node', 'write', update.node)
        return agent.coordinates.update(update, access.key)
      },
    },
    queries: agent.queries.restrictedTo(queryRights(acl, access)),
    snapshots: {
      get term() {
        return agent.snapshots.term
      },
      async spool(bytes) {
        expect('acl', 'write')
        return agent.snapshots.spool(bytes)
      },
      async restore(source, restoring) {
        expect('acl', 'write')
        return agent.snapshots.restore(source, restoring ?? ((command) => agent.write(command, access.key)))
      },
    },
    datacenters: agent.datacenters,
    names: restrictedNames(agent.names, rows),
    ...restrictedReports(agent, access, expect),
    members: (pool) => agent.members(pool).filter(({ name }) => rows.may('node', name)),
    unresponsiveMembers: () => readableUnresponsiveMembers(agent, rows),
    ownMember() {
      expect('agent', 'read', identity.name)
      return agent.ownMember()
    },
    poolState: () => (rows.may('agent', identity.name) ? agent.poolState() : emptyPoolState),
    async join(addresses, pool: Pool) {
      expect('agent', 'write', identity.name)
      return agent.join(addresses, pool)
    },
    async leave(isForGood) {
      expect('agent', 'write', identity.name)
      return agent.leave(isForGood)
    },
    async forceLeave(name, prune, onlyWan) {
      expect('operator', 'write')
      return agent.forceLeave(name, prune, onlyWan)
    },
    leader: () => agent.leader(),
    peers: () => agent.peers(),
    wholeCatalog() {
      expect('operator', 'read')
      return agent.wholeCatalog()
    },
    statistics: () => agent.statistics(),
    configuration: () => agent.configuration(),
  }
}

function restrictedWrite(agent: AgentApi, view: RestrictedView, access: TokenAccess): StateApi['write'] {
  const signed = (command: Command) => attributed(command, access.accessor)
  // The permission that a command needs depends on rows that may not have arrived yet, such as the service of an instance.
  const write = async (command: Command, hasCaughtUp = false): Promise<WriteResult> => {
    const retry = () => agent.acl.catchUp().then(() => write(command, true))
    if (command.type === 'txn') {
      const { refused, readable, readableResults } = view.restrictedTransaction(command.operations)
      if (refused !== undefined && !hasCaughtUp) return retry()
      if (refused !== undefined) return { ...refused, index: agent.view.index }
      return readableResults(await agent.write(signed({ ...command, operations: readable }), access.key))
    }
    const missing =
      missingPermission(command, agent.view, access.authorizer) ??
      (command.type === 'catalog.register'
        ? missingForReplacedChecks(command, agent.view, access.authorizer)
        : undefined)
    if (missing !== undefined) {
      if (!hasCaughtUp) return retry()
      if (command.type === 'catalog.deregister') expectKnown(command, agent.view)
      throw new PermissionDenied(undefined, missing)
    }
    return agent.write(signed(command), access.key)
  }
  return (command) => write(command)
}

function restrictedSuspects(agent: AgentApi, rows: RowAccess): AgentApi['suspects'] {
  return {
    get hosts() {
      return new Set([...agent.suspects.hosts].filter((name) => rows.may('node', name)))
    },
    get leftOut() {
      return [...agent.suspects.hosts].some((name) => !rows.may('node', name))
    },
    get index() {
      return agent.suspects.index
    },
    waitForChange: (wait, signal) => agent.suspects.waitForChange(wait, signal),
  }
}

/** A token that can read no host causes no pings. */
async function readableUnresponsiveMembers(agent: AgentApi, rows: RowAccess): Promise<string[]> {
  const mayRead = (name: string) => rows.may('node', name)
  if (!agent.members('lan').some(({ name }) => mayRead(name))) return []
  return (await agent.unresponsiveMembers()).filter(mayRead)
}

/** The programs of a host report with a token that may write all services. */
function restrictedReports(
  { notices, containerReport, resources, identity: { name } }: AgentApi,
  access: TokenAccess,
  expect: (resource: Resource, needed: Access, name: string) => void,
): Pick<AgentApi, 'notices' | 'containerReport' | 'resources'> {
  const asReporter = <Result>(act: () => Result): Result => {
    if (!access.authorizer.allowsAllBelow('service', 'write', '')) expect('agent', 'write', name)
    return act()
  }
  const restricted: NoticesApi = {
    own: () => new RowAccess(access).notices(name, notices.own()),
    reportedBy: (program) =>
      access.authorizer.allowsAllBelow('service', 'write', '')
        ? notices.reportedBy(program)
        : new RowAccess(access).notices(name, notices.reportedBy(program)),
    report(source, list) {
      expect('agent', 'write', name)
      notices.report(source, list)
    },
    reportFor: (program, list) => asReporter(() => notices.reportFor(program, list)),
  }
  return {
    notices: restricted,
    containerReport: {
      get: () => asReporter(() => containerReport.get()),
      set: (report) => asReporter(() => containerReport.set(report)),
    },
    resources: {
      report: (sample) => asReporter(() => resources.report(sample)),
      async of(node) {
        const rows = new RowAccess(access)
        return rows.may('node', node) ? rows.resources(await resources.of(node)) : 'unknown'
      },
    },
  }
}

function restrictedLogins(
  logins: LoginsApi,
  rows: RowAccess,
  expect: (resource: Resource, access: Access) => void,
): LoginsApi {
  return {
    async expectUsable(method) {
      expect('acl', 'write')
      return logins.expectUsable(method)
    },
    login: (request) => logins.login(request),
    ruleFaults: () => (rows.may('acl', '') ? logins.ruleFaults() : []),
  }
}

function restrictedNames(names: NamesApi, rows: RowAccess): NamesApi {
  return {
    get scheme() {
      return names.scheme
    },
    get hasEntryPoint() {
      return names.hasEntryPoint
    },
    noteContainersSeen: () => void (rows.readsAll('service') && names.noteContainersSeen()),
    claimOf(service) {
      if (!rows.may('service', service)) return { holders: [], isFormer: false, isRouted: false }
      // A registrator needs no permission for nodes, but must learn that a name is taken.
      const unreadable = rows.may('service', service, 'write') ? 'digest' : 'hidden'
      return names.claimOf(service, (node) => (rows.may('node', node) ? 'name' : unreadable))
    },
    isFormer: (service) => names.isFormer(service) && rows.may('service', service),
    noteQuery: (service, client) => names.noteQuery(service, client),
  }
}

function restrictedReads(
  agent: AgentApi,
  view: AgentApi['view'],
): Pick<StateApi, 'read' | 'readNow' | 'waitForChange'> {
  return {
    // Each read passes here, also one from the cache: an async function would take three turns more.
    read: (freshness) =>
      agent.read(freshness).then(({ knownLeader, lastContact }) => ({ view, knownLeader, lastContact })),
    readNow(freshness) {
      const read = agent.readNow(freshness)
      return read && { view, knownLeader: read.knownLeader, lastContact: read.lastContact }
    },
    // A change of the rights ends the wait as well: the request then looks again.
    waitForChange: (topics, wait, signal) => agent.waitForChange([...topics, { kind: 'acl' }], wait, signal),
  }
}

function restrictedOperator(
  operator: OperatorApi,
  mayReplaceState: () => boolean,
  expect: (resource: Resource, access: Access) => void,
): OperatorApi {
  return {
    async servers(stale) {
      // A snapshot names the servers.
      if (!mayReplaceState()) expect('operator', 'read')
      return operator.servers(stale)
    },
    async removeServer(which) {
      expect('operator', 'write')
      return operator.removeServer(which)
    },
    async health() {
      expect('operator', 'read')
      return operator.health()
    },
    async clocks() {
      expect('operator', 'read')
      return operator.clocks()
    },
    async transferLeadership(to) {
      expect('operator', 'write')
      return operator.transferLeadership(to)
    },
  }
}

function restrictedSecurity(
  security: SecurityApi,
  rows: RowAccess,
  expect: (resource: Resource, access: Access) => void,
): SecurityApi {
  return {
    status: () => security.status(),
    rotation: {
      async status() {
        const status = await security.rotation.status()
        return {
          ...status,
          Waiting: status.Waiting.filter(({ Node }) => rows.may('node', Node)),
          LostHosts: status.LostHosts.filter((name) => rows.may('node', name)),
        }
      },
      async begin() {
        expect('acl', 'write')
        return security.rotation.begin()
      },
      async retire() {
        expect('acl', 'write')
        return security.rotation.retire()
      },
    },
    onRequestWithoutToken: (...client) => security.onRequestWithoutToken(...client),
    async protect(target) {
      expect('acl', 'write')
      return security.protect(target)
    },
    async addJoinToken(terms) {
      expect('acl', 'write')
      return security.addJoinToken(terms)
    },
    // The join token authorizes the host.
    admit: (request) => security.admit(request),
  }
}

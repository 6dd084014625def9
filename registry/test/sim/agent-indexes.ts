/**
 * Checks the index that long polls wait for: it must change whenever the answer does. Compares the answers before and
 * after each applied command. Only those that a command of its kind can change are compared.
 */
import type { Index } from '../../src/model.ts'
import type { Command } from '../../src/store/command.ts'
import type { Operation } from '../../src/store/operation.ts'
import type { Indexed, Location, StoreView } from '../../src/store/view.ts'
import { Violation } from './checkers.ts'

/** @throws Violation when an answer has changed after `apply`, and its index is not that of the command */
export function expectIndexesToMove(view: StoreView, command: Command, index: Index, apply: () => void): void {
  const questions = questionsOf(view, command)
  // Rows are immutable, so most answers can be compared by reference.
  const before = questions.map(([, ask]) => ask())
  apply()
  for (const [at, [question, ask]] of questions.entries()) {
    const after = ask()
    if (after.index !== index && textOf(after) !== textOf(before[at]!)) {
      throw new Violation(`${command.type} at ${index} changed ${question}, whose index stays at ${after.index}`)
    }
  }
}

type Question = [name: string, ask: () => Indexed<unknown>]

function questionsOf(view: StoreView, command: Command): Question[] {
  switch (command.type) {
    case 'kv.set':
    case 'kv.delete':
    case 'kv.lock':
    case 'kv.unlock':
      return aboutKey(view, command.key)
    case 'txn':
      return command.operations.flatMap((operation) => aboutOperation(view, operation))
    case 'catalog.register':
      return [...aboutNode(view, command.node.name), ...aboutService(view, command.service?.name)]
    case 'catalog.deregister':
      return [...aboutNode(view, command.node), ...aboutSessions(view)]
    case 'session.create':
    case 'session.destroy':
    case 'session.expire':
      return aboutSessions(view)
    case 'query.set':
    case 'query.delete':
      return [['the list of prepared queries', () => view.queries()]]
    case 'network.host.set':
    case 'network.host.admit':
    case 'network.host.leave':
    case 'network.host.delete':
    case 'network.device.add':
    case 'network.device.delete':
      return [['the network peers', () => view.networkPeers()]]
    case 'coordinates.update':
      return command.updates.flatMap(({ node }) => aboutCoordinates(view, node))
    case 'replacement.take':
      return [
        ['nodes', () => view.nodes()],
        ['services', () => view.services()],
        ['checks', () => view.checksInState('any')],
        ['coordinates', () => view.coordinates()],
        ['the list of prepared queries', () => view.queries()],
        ...aboutSessions(view),
      ]
    case 'replacement.add':
    case 'replacement.drop':
    case 'tombstones.reap':
    case 'locks.undelay':
    case 'autopilot.set':
    case 'level.set':
    case 'event.add':
    case 'acl.bootstrap':
    case 'acl.token.set':
    case 'acl.token.delete':
    case 'acl.token.expire':
    case 'acl.policy.set':
    case 'acl.policy.delete':
    case 'acl.role.set':
    case 'acl.role.delete':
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
    case 'naming.set':
    case 'naming.use':
    case 'notices.set':
    case 'containers.update':
    case 'defaultChecks.set':
    case 'acl.method.set':
    case 'acl.method.delete':
    case 'acl.rule.set':
    case 'acl.rule.delete':
    case 'config.set':
    case 'config.delete':
      return []
    default:
      return command satisfies never
  }
}

function aboutOperation(view: StoreView, operation: Operation): Question[] {
  return 'key' in operation ? aboutKey(view, operation.key) : []
}

function aboutKey(view: StoreView, key: string): Question[] {
  const prefix = key.slice(0, key.lastIndexOf('/') + 1)
  return [
    [`key ${key}`, () => view.kv(key)],
    [`keys under "${prefix}"`, () => view.kvWithPrefix(prefix)],
  ]
}

function aboutCoordinates(view: StoreView, node: string): Question[] {
  return [
    ['coordinates', () => view.coordinates()],
    [`the coordinates of node ${node}`, () => view.nodeCoordinates(node)],
  ]
}

/** The node with everything registered on it. */
function aboutNode(view: StoreView, node: string): Question[] {
  const services = new Set(view.node(node).value?.services.map(({ name }) => name))
  return [
    ['nodes', () => view.nodes()],
    [`node ${node}`, () => view.node(node)],
    [`the checks of node ${node}`, () => view.nodeChecks(node)],
    ['critical checks', () => view.checksInState('critical')],
    ['services', () => view.services()],
    ...aboutCoordinates(view, node),
    ...[...services].flatMap((service) => aboutService(view, service)),
  ]
}

function aboutService(view: StoreView, service: string | undefined): Question[] {
  if (service === undefined) return []
  return [
    [`instances of ${service}`, () => view.instances(service)],
    [`where ${service} is`, () => whereOnly(view.locations(service))],
    [`checks of ${service}`, () => view.serviceChecks(service)],
  ]
}

/** The answer may contain more than was asked for. */
function whereOnly({ index, value }: Indexed<Location[]>): Indexed<Location[]> {
  return { index, value: value.map(({ node, service }) => ({ node, service })) }
}

/** The end of a session releases or deletes keys. */
function aboutSessions(view: StoreView): Question[] {
  return [
    ['sessions', () => view.sessions()],
    ['all keys', () => view.kvWithPrefix('')],
  ]
}

function textOf({ value }: Indexed<unknown>): string {
  return JSON.stringify(value instanceof Map ? [...value] : value) ?? ''
}

/** Decides, before anything changes, whether a registration is accepted and how it changes nodes. Error texts are Consul's. */
import { isDeepStrictEqual } from 'node:util'
import { type Index, type Node, type NodeDefinition, type NodeName, serfHealthId } from '../../model.ts'
import type { Command } from '../command.ts'
import { separator } from '../table.ts'
import type { CatalogRows } from './rows.ts'

interface NodeChange {
  /** The node's name as it is spelled in rows. */
  name: NodeName
  /** Nodes to remove first, with their services and checks. */
  replaced: Node[]
  /** Undefined when the row does not change. */
  definition?: NodeDefinition
  /** The createIndex of the existing row, when its name or id changes. */
  createIndex?: Index
}

/**
 * Nodes are identified by id. When an id arrives with another name, its node is renamed, and loses its services and checks
 * until its agent registers them again. A name belongs to an id until the node is known to be dead.
 *
 * Unlike in Consul, a registration without an id keeps the node's id: a client that registers a service through the catalog on
 * an agent's node does not mean to remove its identity.
 */
export function nodeChange(
  rows: CatalogRows,
  node: NodeDefinition,
  skipNodeUpdate: boolean,
): NodeChange | { error: string } {
  const named = rows.node(node.name)
  if (named !== undefined && skipNodeUpdate) return { name: named.name, replaced: [] }
  const owner = node.id === '' ? undefined : rows.nodeById(node.id)
  const renamed = owner !== undefined && owner.name !== node.name
  if (named !== undefined && node.id !== '' && named.id !== node.id) {
    // An agent may take over a node without an id that has its name, but not while it changes its own name.
    if ((named.id !== '' || renamed) && isAlive(rows, named)) {
      const who = renamed ? `"${node.id}" (${node.address})` : `"${node.id}"`
      return {
        error:
          `failed inserting node: Error while renaming Node ID: ${who}: ` +
          `Node name ${node.name} is reserved by node ${named.id} with name ${named.name} (${named.address})`,
      }
    }
  }

  const replaced = new Set<Node>()
  if (renamed) replaced.add(owner)
  // Services and checks store the node's name as spelled, so a different spelling is a different node.
  if (named !== undefined && node.id !== '' && named.name !== node.name) replaced.add(named)
  const before = owner ?? named
  const definition: NodeDefinition = {
    id: node.id !== '' ? node.id : (named?.id ?? ''),
    name: node.id === '' && named !== undefined ? named.name : node.name,
    address: node.address,
    datacenter: node.datacenter,
    taggedAddresses: node.taggedAddresses,
    meta: node.meta,
  }
  const change = { name: definition.name, replaced: [...replaced] }
  if (before === undefined) return { ...change, definition }
  const { createIndex, modifyIndex, ...current } = before
  if (replaced.size === 0 && isDeepStrictEqual(current, definition)) return change
  return { ...change, definition, createIndex }
}

/** Like Consul, treats a node without a serfHealth check as one without an agent. */
function isAlive(rows: CatalogRows, node: Node): boolean {
  const serfHealth = rows.check(node.name, serfHealthId)
  return serfHealth !== undefined && serfHealth.status !== 'critical'
}

/** Why the service or one of the checks is refused. */
export function registrationError(
  rows: CatalogRows,
  change: NodeChange,
  { service, checks }: Extract<Command, { type: 'catalog.register' }>,
): string | undefined {
  const noKey = 'object missing primary index'
  if (change.name === '') return `failed inserting node: ${noKey}`
  if (service !== undefined && (service.id === '' || service.name === '')) {
    return `failed inserting service: failed inserting service: ${noKey}`
  }
  const names = [change.name, service?.id ?? '', service?.name ?? '', ...checks.map((check) => check.id)]
  if (names.some((name) => name.includes(separator))) return 'names and ids must not hold the character NUL'
  const losesServices = change.replaced.some((node) => node === rows.node(change.name))
  for (const check of checks) {
    if (check.serviceId !== '' && check.serviceId !== service?.id) {
      if (losesServices || rows.service(change.name, check.serviceId) === undefined) {
        return `failed inserting check: Missing service registration on node "${change.name}"`
      }
    }
    if (check.id === '') return `failed inserting check: failed inserting check: ${noKey} on node "${change.name}"`
  }
  return undefined
}

/**
 * Registers and deregisters nodes, services and checks. Semantics are those of Consul 1.8's state store, except where a comment
 * says otherwise. A refused command changes nothing.
 */

import { isDeepStrictEqual } from 'node:util'
import type { FormatVersion } from '../../format-versions.ts'
import {
  type Check,
  type CheckId,
  type CheckResult,
  type Index,
  type Node,
  type NodeDefinition,
  type NodeName,
  type RaftIndexes,
  type Service,
  type ServiceDefinition,
  serfHealthId,
} from '../../model.ts'
import type { Command, Result } from '../command.ts'
import { newerCheckFields, newerServiceFields } from '../format-fields.ts'
import { newerApiFormat } from '../migrations/log-levels.ts'
import type { StateChange } from '../state-changes.ts'
import type { Watchers } from '../watchers.ts'
import { ChangeIndexes, type ChangeIndexesState } from './change-indexes.ts'
import { InternPool } from './intern.ts'
import { nodeChange, registrationError } from './registration.ts'
import { CatalogRows, type CatalogTables } from './rows.ts'

/** Parts of the state that depend on rows of the catalog and are notified when these are removed. */
export interface Dependents {
  /** The node was removed, after its checks. */
  nodeRemoved(index: Index, node: NodeName): void
  /** The check was removed, or is critical. */
  checkFailed(index: Index, node: NodeName, id: CheckId): void
  changed(change: StateChange): void
  /** The level of the cluster. */
  level(): FormatVersion
}

export interface CatalogState {
  tables: CatalogTables
  changeIndexes: ChangeIndexesState
}

export class Catalog {
  /** The catalog's rows. Read-only for others: write through `register` and `deregister`. */
  readonly rows: CatalogRows
  readonly changeIndexes: ChangeIndexes
  readonly #dependents: Dependents
  readonly #pool = new InternPool()

  constructor(watchers: Watchers, dependents: Dependents, state?: CatalogState) {
    this.#dependents = dependents
    this.rows = new CatalogRows(state?.tables)
    this.changeIndexes = new ChangeIndexes(watchers, state?.changeIndexes)
  }

  /** The state as copy-on-write clones. */
  state(): CatalogState {
    return { tables: this.rows.tables(), changeIndexes: this.changeIndexes.state() }
  }

  /** @returns a function that restores the current state */
  savepoint(): () => void {
    const restore = [this.rows.savepoint(), this.changeIndexes.savepoint()]
    return () => {
      for (const back of restore) back()
    }
  }

  /** A row that is registered again unchanged keeps its modifyIndex and wakes no watcher. */
  register(index: Index, command: Extract<Command, { type: 'catalog.register' }>): Result {
    const change = nodeChange(this.rows, command.node, command.skipNodeUpdate ?? false)
    if ('error' in change) return change
    const refused = registrationError(this.rows, change, command)
    if (refused !== undefined) return { error: refused }
    for (const node of change.replaced) this.#removeNode(index, node)
    if (change.definition !== undefined) this.#putNode(index, change.definition, change.createIndex ?? index)
    if (command.service !== undefined) this.#putService(index, change.name, command.service)
    for (const check of command.checks) this.#putCheck(index, change.name, check)
    return { value: true }
  }

  /** Removing a service removes its checks; removing a node removes everything on it. Missing rows are not an error. */
  deregister(index: Index, command: Extract<Command, { type: 'catalog.deregister' }>): Result {
    const node = this.rows.node(command.node)
    if (node === undefined) return { value: true }
    if (command.serviceId !== undefined) {
      const service = this.rows.service(node.name, command.serviceId)
      if (service !== undefined) this.#removeService(index, service)
    } else if (command.checkId !== undefined) {
      const check = this.rows.check(node.name, command.checkId)
      if (check !== undefined) this.#removeCheckAlone(index, check)
    } else {
      this.#removeNode(index, node)
    }
    return { value: true }
  }

  #putNode(index: Index, definition: NodeDefinition, createIndex: Index): void {
    const { id, name, address, datacenter, taggedAddresses, meta } = definition
    this.rows.putNode({ id, name, address, datacenter, taggedAddresses, meta, createIndex, modifyIndex: index })
    this.changeIndexes.nodeChanged(index, name)
    for (const service of new Set(this.rows.servicesOf(name).map((each) => each.name))) {
      this.changeIndexes.locationChanged(index, service)
    }
  }

  #removeNode(index: Index, node: Node): void {
    const services = this.rows.servicesOf(node.name)
    this.#dependents.changed({ type: 'node-removed', node: node.name, services, checks: this.rows.checksOf(node.name) })
    for (const service of services) this.#removeService(index, service)
    for (const check of this.rows.checksOf(node.name)) this.#removeCheck(index, check)
    this.rows.removeNode(node)
    this.changeIndexes.nodeRemoved(index, node.name)
    this.#dependents.nodeRemoved(index, node.name)
  }

  #putService(index: Index, node: NodeName, definition: ServiceDefinition): void {
    const before = this.rows.service(node, definition.id)
    const after = serviceRow(node, definition, raftIndexes(index, before), this.#dependents.level())
    if (before !== undefined && isUnchanged(before, after)) return
    this.rows.putService(this.#pool.service(after))
    this.#dependents.changed({ type: 'service', before, after })
    if (before !== undefined && before.name !== after.name) this.#instanceRemoved(index, before)
    this.changeIndexes.serviceChanged(index, node, after.name)
    // Consul keeps the old service name and tags in checks until they are registered again; here they are updated.
    for (const check of this.rows.checksOfService(node, after.id)) {
      this.#replaceCheck(
        index,
        check,
        checkRow(node, check, after, raftIndexes(index, check), this.#dependents.level()),
      )
    }
  }

  #removeService(index: Index, service: Service): void {
    for (const check of this.rows.checksOfService(service.node, service.id)) this.#removeCheck(index, check)
    this.rows.removeService(service)
    this.#dependents.changed({ type: 'service-removed', before: service })
    this.#instanceRemoved(index, service)
  }

  /** Called after the instance was removed from the rows. */
  #instanceRemoved(index: Index, { node, name }: Service): void {
    if (this.rows.hasInstances(name)) this.changeIndexes.serviceChanged(index, node, name)
    else this.changeIndexes.serviceRemoved(index, node, name)
  }

  #putCheck(index: Index, node: NodeName, result: CheckResult): void {
    const service = result.serviceId === '' ? undefined : this.rows.service(node, result.serviceId)
    const before = this.rows.check(node, result.id)
    this.#replaceCheck(
      index,
      before,
      checkRow(node, result, service, raftIndexes(index, before), this.#dependents.level()),
    )
  }

  #replaceCheck(index: Index, before: Check | undefined, after: Check): void {
    if (before !== undefined && isUnchanged(before, after)) return
    this.rows.putCheck(this.#pool.check(after))
    this.#dependents.changed({ type: 'check', before, after })
    this.changeIndexes.checkChanged(index, before, after)
    if (after.status === 'critical') this.#dependents.checkFailed(index, after.node, after.id)
    if (before !== undefined && (before.serviceId !== after.serviceId || before.serviceName !== after.serviceName)) {
      this.#healthChanged(index, before)
    }
    this.#healthChanged(index, after)
  }

  /** Removes a check whose instance or node stays: the events show its failure as ended. Registrators end a pause this way. */
  #removeCheckAlone(index: Index, check: Check): void {
    if (this.#dependents.level() >= newerApiFormat && check.id !== serfHealthId) {
      const after = { ...check, status: 'passing', output: 'the check was removed' }
      this.#dependents.changed({ type: 'check', before: check, after })
    }
    this.#removeCheck(index, check)
  }

  #removeCheck(index: Index, check: Check): void {
    this.rows.removeCheck(check)
    this.#dependents.changed({ type: 'check-removed', before: check })
    this.changeIndexes.checkChanged(index, check, undefined)
    this.#healthChanged(index, check)
    this.#dependents.checkFailed(index, check.node, check.id)
  }

  /** A check of a node counts for every service on it. */
  #healthChanged(index: Index, { node, serviceId, serviceName }: Check): void {
    if (serviceId !== '') {
      if (this.rows.hasInstances(serviceName))
        this.changeIndexes.healthChanged(index, serviceName, { ofInstance: true })
      return
    }
    for (const service of new Set(this.rows.servicesOf(node).map((each) => each.name))) {
      this.changeIndexes.healthChanged(index, service, { ofInstance: false })
    }
  }
}

function raftIndexes(index: Index, before: RaftIndexes | undefined): RaftIndexes {
  return { createIndex: before?.createIndex ?? index, modifyIndex: index }
}

/** Compares everything but modifyIndex. `null` and `{}` differ, as in Consul. */
function isUnchanged<Row extends RaftIndexes>(before: Row, after: Row): boolean {
  return isDeepStrictEqual({ ...before, modifyIndex: 0 }, { ...after, modifyIndex: 0 })
}

/** Copies field by field: rows hold known fields only, in a fixed order, because snapshots are compared byte by byte. */
function serviceRow(
  node: NodeName,
  definition: ServiceDefinition,
  indexes: RaftIndexes,
  level: FormatVersion,
): Service {
  const { id, name, tags, address, port, taggedAddresses, meta, weights, enableTagOverride } = definition
  return {
    node,
    id,
    name,
    tags,
    address,
    port,
    taggedAddresses,
    meta,
    weights: { passing: weights.passing, warning: weights.warning },
    enableTagOverride,
    ...newerServiceFields(definition, level),
    createIndex: indexes.createIndex,
    modifyIndex: indexes.modifyIndex,
  }
}

function checkRow(
  node: NodeName,
  result: CheckResult,
  service: Service | undefined,
  indexes: RaftIndexes,
  level: FormatVersion,
): Check {
  const { id, name, status, notes, output, type, definition } = result
  return {
    node,
    id,
    name,
    status: status === '' ? 'critical' : status,
    notes,
    output,
    serviceId: service?.id ?? '',
    serviceName: service?.name ?? '',
    serviceTags: service?.tags ?? [],
    type,
    definition,
    ...newerCheckFields(result, level),
    createIndex: indexes.createIndex,
    modifyIndex: indexes.modifyIndex,
  }
}

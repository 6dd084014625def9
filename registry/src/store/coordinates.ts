/** The last reported network coordinate of each node. It requires a registered node, as in Consul, and is removed with it. */
import type { Index, NodeCoordinate, NodeName } from '../model.ts'
import type { CatalogRows } from './catalog/rows.ts'
import type { Result } from './command.ts'
import { caseFolded, separator, sortKey, Table } from './table.ts'
import type { Indexed } from './view.ts'
import type { Watchers } from './watchers.ts'

export interface CoordinateRow extends NodeCoordinate {
  modifyIndex: Index
}

export interface CoordinatesState {
  /** When a coordinate was last created, changed or removed. */
  changed: Index
  coordinates: Table<CoordinateRow>
}

export class Coordinates {
  readonly #watchers: Watchers
  #changed: Index
  /** The coordinates by node, then segment. */
  #coordinates: Table<CoordinateRow>

  constructor(watchers: Watchers, state: CoordinatesState = { changed: 0, coordinates: new Table() }) {
    this.#watchers = watchers
    this.#changed = state.changed
    this.#coordinates = state.coordinates
  }

  /** The state as copy-on-write clones. */
  state(): CoordinatesState {
    return { changed: this.#changed, coordinates: this.#coordinates.clone() }
  }

  /** @returns a function that restores the current state */
  savepoint(): () => void {
    const { changed, coordinates } = this.state()
    return () => {
      this.#changed = changed
      this.#coordinates = coordinates
    }
  }

  /**
   * Ignores unregistered nodes. Keeps the reported spelling of the name, which Consul shows; a later update of the same node
   * wins.
   */
  update(index: Index, updates: readonly NodeCoordinate[], rows: CatalogRows): Result {
    for (const { node, segment, coordinate } of updates) {
      if (rows.node(node) === undefined) continue
      const { vector, error, adjustment, height } = coordinate
      const row: CoordinateRow = {
        node,
        segment,
        coordinate: { vector: [...vector], error, adjustment, height },
        modifyIndex: index,
      }
      this.#coordinates.set(coordinateKey(row), row)
      this.#mark(index, node)
    }
    return { value: true }
  }

  nodeRemoved(index: Index, node: NodeName): void {
    if (this.#coordinates.deletePrefix(nodePrefix(node)).length > 0) this.#mark(index, node)
  }

  /** All coordinates, in node, then segment order. */
  all(): Indexed<NodeCoordinate[]> {
    return { index: Math.max(1, this.#changed), value: [...this.#coordinates.rows()] }
  }

  /** A node's coordinates, in segment order. The index moves only with them; without any it is that of all nodes. */
  ofNode(node: NodeName): Indexed<NodeCoordinate[]> {
    const value = this.#coordinates.withPrefix(nodePrefix(node))
    const index = value.length === 0 ? this.#changed : Math.max(...value.map(({ modifyIndex }) => modifyIndex))
    return { index: Math.max(1, index), value }
  }

  #mark(index: Index, node: NodeName): void {
    this.#changed = index
    this.#watchers.changed({ kind: 'coordinates' })
    this.#watchers.changed({ kind: 'coordinates', node })
  }
}

/** The sort key of a row. */
export function coordinateKey({ node, segment }: NodeCoordinate): string {
  return nodePrefix(node) + sortKey(segment)
}

function nodePrefix(node: NodeName): string {
  return sortKey(caseFolded(node) + separator)
}

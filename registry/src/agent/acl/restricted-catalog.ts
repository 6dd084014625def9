/** The catalog as of one moment, as one token may see it. */
import type { CatalogView, TaggedName } from '../../store/view.ts'
import { filtered, type RowAccess } from './row-access.ts'

export function restrictedCatalog(catalog: CatalogView, rows: RowAccess): CatalogView {
  if (rows.readsCatalog) return catalog
  return {
    nodes: () => rows.some(catalog.nodes(), ({ name }) => rows.may('node', name)),
    node: (name) => rows.node(catalog.node(name)),
    nodeIndex: (name) => catalog.nodeIndex(name),
    eachCheckInState: (state) => {
      const { index, value } = catalog.eachCheckInState(state)
      return { index, value: filtered(value, (check) => rows.check(check)) }
    },
    taggedNames: () => {
      const { index, value } = catalog.taggedNames()
      const readable = { index, value: readableNames(value, rows) }
      return hidesNames(catalog, rows) ? { ...readable, leftOut: true } : readable
    },
    everyInstance: function* () {
      for (const instances of catalog.everyInstance()) {
        const some = instances.filter((instance) => rows.location(instance))
        // Return the list itself if nothing is left out, so that caches for it stay valid.
        if (some.length > 0) yield some.length === instances.length ? instances : some
      }
    },
  }
}

function* readableNames(all: Iterable<readonly TaggedName[]>, rows: RowAccess): Generator<readonly TaggedName[]> {
  for (const named of all) yield named.filter(([name]) => rows.may('service', name))
}

/** Whether any name is hidden; stops at the first. */
function hidesNames(catalog: CatalogView, rows: RowAccess): boolean {
  if (rows.readsAll('service')) return false
  for (const names of catalog.taggedNames().value) if (names.some(([name]) => !rows.may('service', name))) return true
  return false
}

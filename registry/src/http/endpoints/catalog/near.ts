/**
 * `?near=`: sorts rows by estimated round-trip time from a node. Rows of nodes without coordinates keep their order,
 * and so do all rows when that node has none; as in Consul, that is no error. Uses the coordinates at the time of the
 * answer: a change of them wakes no blocking query.
 */

import type { SelfApi, StateApi } from '../../../agent/agent-api.ts'
import { sortByRoundTrip } from '../../../agent/queries/sort-by-round-trip.ts'
import type { NodeName } from '../../../model.ts'

/**
 * Undefined when the request does not ask for an order. `_agent` is the agent that received the request. (As in Consul,
 * `_ip` works for prepared queries only.)
 * @param nodeOf the node of a row; rows of one node must be adjacent
 */
export function nearSorter<Row>(
  api: SelfApi & StateApi,
  query: URLSearchParams,
  nodeOf: (row: Row) => NodeName,
): ((rows: readonly Row[]) => Row[]) | undefined {
  const near = query.size === 0 ? '' : (query.get('near') ?? '')
  if (near === '') return undefined
  return (rows) => {
    const { view, identity } = api
    // Sort nodes instead of rows: there are fewer of them.
    const nodes: { node: NodeName; rows: Row[] }[] = []
    for (const row of rows) {
      const node = nodeOf(row)
      const last = nodes.at(-1)
      if (last?.node === node) last.rows.push(row)
      else nodes.push({ node, rows: [row] })
    }
    const ordered = sortByRoundTrip(view, near === '_agent' ? identity.name : near, nodes, ({ node }) => node)
    return ordered.flatMap((each) => each.rows)
  }
}

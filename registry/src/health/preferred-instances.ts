/** Chooses among the healthy instances of one DNS answer while some hosts are suspected of having failed. Pure. */
import type { Check, Node, NodeName } from '../model.ts'

interface Candidate {
  node: Pick<Node, 'name'>
  checks: readonly Pick<Check, 'status'>[]
}

/**
 * Leaves out the instances on suspected hosts, and keeps the order. A suspicion may be wrong, so all instances stay if no other
 * instance would remain, or if only instances with warnings would replace a passing instance.
 */
export function preferredInstances<T extends Candidate>(
  instances: readonly T[],
  suspectedHosts: ReadonlySet<NodeName>,
): readonly T[] {
  const others = instances.filter(({ node }) => !suspectedHosts.has(node.name))
  const isEnough = others.some(hasNoWarning) || (others.length > 0 && !instances.some(hasNoWarning))
  return isEnough ? others : instances
}

function hasNoWarning({ checks }: Candidate): boolean {
  return checks.every(({ status }) => status !== 'warning')
}

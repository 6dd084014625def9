/** Answers the catalog lookups of other datacenters' DNS servers. */
import { askedInstances } from '../../api/port-names.ts'
import { BadRequest } from '../../errors.ts'
import { isHealthy } from '../../health/worst-status.ts'
import type { Random } from '../../io/random.ts'
import type { Instance } from '../../model.ts'
import type { StoreView } from '../../store/view.ts'
import type { LookupQuery, LookupResult } from '../agent-api.ts'

/** The most instances in a reply: more than any DNS response can hold. */
const instancesMax = 2000

/** @param query may come from another agent. @throws BadRequest if it is malformed */
export function lookUp(view: StoreView, query: LookupQuery, random: Random): LookupResult {
  const { index } = view
  if ('node' in query) {
    if (typeof query.node !== 'string') throw new BadRequest('expected a name')
    return { index, instances: [], node: view.node(query.node).value?.node }
  }
  const { service, tag, onlyPassing } = query
  if (typeof service !== 'string' || (tag ?? '') !== `${tag ?? ''}`) throw new BadRequest('expected a name and a tag')
  const named = askedInstances(view, service, tag ?? undefined)
  const healthy = named.filter((instance) => isHealthy(instance, onlyPassing === true))
  const chosen = healthy.length > instancesMax ? random.shuffle(healthy).slice(0, instancesMax) : healthy
  return { index, instances: chosen.map(withoutOutput), node: undefined }
}

/** Check outputs and notes can be long, and DNS does not need them. */
function withoutOutput(instance: Instance): Instance {
  return { ...instance, checks: instance.checks.map((check) => ({ ...check, output: '', notes: '', definition: {} })) }
}

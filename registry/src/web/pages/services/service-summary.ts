/** A service in one row: how many of its instances answer, where they are, and its tags. */

import { shownTag } from '../../../api/secrets.ts'
import { healthOf, uncheckedCount } from '../../../diagnosis/health.ts'
import type { LastChanges } from '../../../diagnosis/last-changes.ts'
import { isHealthy, worstStatus } from '../../../health/worst-status.ts'
import type { Instance, ServiceName } from '../../../model.ts'

/** States, the worst first. `down`: none in DNS, or the last container crashed. `partly`: some left out. `starting`: only starting ones are. */
export const states = ['down', 'partly', 'warning', 'starting', 'unchecked', 'passing'] as const

export type ServiceState = (typeof states)[number]

export interface ServiceSummary {
  name: ServiceName
  state: ServiceState
  instances: readonly Instance[]
  /** The number of instances that DNS returns. */
  answering: number
  hosts: number
  /** The tags, sorted. */
  tags: string[]
  /** When one of its instances last changed; wall clock. */
  since: number | undefined
}

/** @param instances at least one, all of one service. @param onlyPassing DNS leaves out warnings, too */
export function serviceSummary(
  instances: readonly Instance[],
  onlyPassing: boolean,
  changes: LastChanges,
): ServiceSummary {
  const hosts = new Set<string>()
  const tags = new Set<string>()
  let answering = 0
  let starting = 0
  let isWarning = false
  let since: number | undefined
  for (const instance of instances) {
    hosts.add(instance.node.name)
    for (const tag of instance.service.tags) tags.add(tag)
    const at = changes.of(instance)
    if (at !== undefined && !(since !== undefined && since >= at)) since = at
    if (healthOf(instance.checks).word === 'starting') starting++
    if (!isHealthy(instance, onlyPassing)) continue
    answering++
    isWarning ||= worstStatus(instance.checks) !== 'passing'
  }
  const count = instances.length
  const well = starting > 0 ? 'starting' : uncheckedCount(instances) > 0 ? 'unchecked' : 'passing'
  const state = answering + starting < count ? (answering === 0 ? 'down' : 'partly') : isWarning ? 'warning' : well
  const name = instances[0]?.service.name ?? ''
  return {
    name,
    state,
    instances,
    answering,
    hosts: hosts.size,
    tags: [...new Set([...tags].map(shownTag))].sort(),
    since,
  }
}

/**
 * The result of an alias check: the worst of the checks that it follows, in the words of Consul 1.8
 * (`agent/checks/alias.go`).
 */
import type { CheckId, CheckStatus, NodeName, ServiceId } from '../model.ts'

/** The fields of a followed check that matter here. */
export interface AliasedCheck {
  id: CheckId
  name: string
  /** The status may be any text. Only `warning` and `critical` count as failing. */
  status: string
  output: string
  /** The service of the check; '' for a check of the node. */
  serviceId: ServiceId
}

export interface AliasResult {
  status: CheckStatus
  output: string
}

const quoteStart = 'Aliased check '
/** Limits the nested quotes of an output. Alias checks that quote each other through the catalog would otherwise never come to rest. */
const quotesMax = 8
/** Limits the characters of an output, which many alias checks may repeat. An output of the default maximum size fits. */
const outputMax = 5000

/** The target that an alias check follows: a service of a node; '' is the node alone. */
interface AliasTarget {
  node: NodeName
  service: ServiceId
  /** The service is registered there, with or without checks. */
  exists: boolean
}

/**
 * The checks of the service and those of its node count: a service on an unhealthy node is unhealthy. Differs from
 * Consul: the alias check itself does not count. As a check of its own node it would stay critical for ever, because it
 * starts as critical.
 * @param checks all checks of one node, in any order
 */
export function aliasResult(
  checks: Iterable<AliasedCheck>,
  { node, service, exists }: AliasTarget,
  self: CheckId | undefined,
): AliasResult {
  if (service !== '' && !exists) {
    return { status: 'critical', output: `Service ${service} could not be found on node ${node}` }
  }
  let worst: AliasedCheck | undefined
  let any = false
  for (const check of checks) {
    if (check.id === self || (check.serviceId !== '' && check.serviceId !== service)) continue
    any = true
    if (check.status === 'critical') {
      if (worst?.status !== 'critical') worst = check
    } else if (check.status === 'warning') worst ??= check
  }
  if (worst !== undefined) {
    const status = worst.status === 'critical' ? 'critical' : 'warning'
    return { status, output: quoted(worst) }
  }
  return { status: 'passing', output: any ? 'All checks passing.' : 'No checks found.' }
}

function quoted({ name, output }: AliasedCheck): string {
  const whole = `${quoteStart}${JSON.stringify(name.slice(0, outputMax))} failing: ${output.slice(0, outputMax)}`
  const kept = whole
    .slice(0, outputMax)
    .split(quoteStart, quotesMax + 1)
    .join(quoteStart)
  return kept.length === whole.length ? whole : `${kept.toWellFormed()}...`
}

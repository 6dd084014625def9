/**
 * The check named "Docker" of a service. It carries the container state that only Docker knows: the result of its HEALTHCHECK,
 * a pause, and the time between the stop signal and the exit. The registrator updates it. Checks that the registry runs itself
 * (`SERVICE_CHECK_…`) are in `configured-check.ts`.
 */

import type { CheckRegistration } from 'registry/client'
import {
  dockerCheckHours,
  dockerCheckId,
  drainingOutput,
  startingOutput,
  unconfirmedOutput,
} from 'registry/container-marks'
import type { Container } from '../docker/container.ts'

export interface DockerCheckResult {
  status: 'passing' | 'critical'
  output: string
}

export interface DockerCheckRules {
  /** check: HEALTHCHECK becomes a check of the service; register: the service is registered only while healthy; off: ignored. */
  health: 'check' | 'register' | 'off'
  /** The effect of a pause on the services: a paused container answers no request. */
  paused: 'critical' | 'deregister' | 'keep'
  /** The effect of a stop signal on the services: they leave DNS while the container finishes its work. */
  drain: 'critical' | 'deregister' | 'off'
}

export const unconfirmed: DockerCheckResult = { status: 'critical', output: unconfirmedOutput }

/**
 * Undefined: no such check; 'absent': the container has no services for now.
 * @param holder the container that owns its network
 */
export function dockerCheckResult(
  { name, phase, state, health, startedAt }: Container,
  holder: Container | undefined,
  rules: DockerCheckRules,
): DockerCheckResult | 'absent' | undefined {
  if (phase === 'starting') return { status: 'critical', output: startingOutput }
  if (phase === 'stopping') return { status: 'critical', output: drainingOutput }
  if (state.stopping === true && rules.drain !== 'off') {
    return rules.drain === 'deregister' ? 'absent' : { status: 'critical', output: drainingOutput }
  }
  if (state.paused && rules.paused !== 'keep') {
    return rules.paused === 'deregister' ? 'absent' : { status: 'critical', output: 'The container is paused' }
  }
  // The container's own HEALTHCHECK asks at 127.0.0.1, and goes on passing.
  if (holder !== undefined && holder.networkMode !== 'host' && isLater(holder.startedAt, startedAt)) {
    return {
      status: 'critical',
      output: `${holder.name} was restarted, and this container still uses its old network; run docker restart ${name}`,
    }
  }
  if (health === undefined || rules.health === 'off') return undefined
  if (rules.health === 'register') return health.status === 'healthy' ? undefined : 'absent'
  const passing = health.status === 'healthy'
  const message = health.status === 'starting' ? startingOutput : health.output
  return {
    status: passing ? 'passing' : 'critical',
    output: message || `Docker reports the container as ${health.status}`,
  }
}

/** Compares two times of one engine. It writes them in one zone, and leaves out zeros at the end of the fraction. */
function isLater(one: string, other: string): boolean {
  const sortable = (time: string) => time.slice(0, 19) + (/\.(\d+)/.exec(time)?.[1] ?? '').padEnd(9, '0')
  return sortable(one) > sortable(other)
}

export function dockerCheckRegistration(serviceId: string, { status }: DockerCheckResult): CheckRegistration {
  return { CheckID: dockerCheckId(serviceId), Name: 'Docker', TTL: `${dockerCheckHours}h`, Status: status }
}

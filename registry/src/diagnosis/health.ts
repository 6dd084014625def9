/** The health of an instance or a host in one word, with the check that decides it. */

import { containerPhase, isStarting, isUnconfirmed } from '../api/container-meta.ts'
import { shownText } from '../api/secrets.ts'
import { isMaintenance, worstStatus } from '../health/worst-status.ts'
import { type Check, consulServiceId, type Instance, serfHealthId } from '../model.ts'

export type Tone = 'good' | 'warn' | 'bad'

/** The catalog accepts any text as a status; an unknown one counts as a warning. */
export function toneOf(status: string): Tone {
  return status === 'passing' ? 'good' : status === 'critical' ? 'bad' : 'warn'
}

export interface Health {
  tone: Tone
  /** `passing`, `starting`, `stopping`, `in maintenance`, `host silent`, or the status of the worst check. */
  word: string
  /** The check that decides; undefined while all pass. */
  cause: Check | undefined
}

const passing: Health = { tone: 'good', word: 'passing', cause: undefined }
/** The health of a host that gossip does not hear, and of everything on it. */
export const silent = { tone: 'bad', word: 'host silent' } as const

/** @param checks the instance's own and those of its node, or those of a node */
export function healthOf(checks: readonly Check[]): Health {
  // Fast path for the usual case, which matters with thousands of instances.
  if (checks.every(({ status }) => status === 'passing')) return passing
  const unheard = checks.find(({ id, status }) => id === serfHealthId && status === 'critical')
  if (unheard !== undefined) return { ...silent, cause: unheard }
  const maintenance = checks.find(({ id }) => isMaintenance(id))
  if (maintenance !== undefined) return { tone: 'warn', word: 'in maintenance', cause: maintenance }
  const stopping = checks.find((check) => check.status === 'critical' && containerPhase(check) === 'draining')
  if (stopping !== undefined) return { tone: 'warn', word: 'stopping', cause: stopping }
  // A starting instance's other checks cannot pass yet. A failure of its host still counts.
  const starting = checks.find(isStarting)
  const isHostWell = checks.every(({ serviceId, status }) => serviceId !== '' || status !== 'critical')
  if (starting !== undefined && isHostWell) return { tone: 'warn', word: 'starting', cause: starting }
  const word = worstStatus(checks)
  return {
    tone: toneOf(word),
    word,
    cause: checks.find(({ status }) => toneOf(status) === toneOf(word) && status !== 'passing'),
  }
}

/** A check's name within a sentence, where a name of several words needs quotes. */
export const quotedCheck = ({ name, id }: Pick<Check, 'name' | 'id'>): string => `"${name || id}"`

/** The health of an instance that is in DNS, although nothing shows that its program answers. */
export const unchecked: Health = { tone: 'good', word: 'runs, not checked', cause: undefined }

/** @param instance with its own checks and those of its node */
export function instanceHealth({ service, checks }: Pick<Instance, 'service' | 'checks'>): Health {
  const health = healthOf(checks)
  // The agents themselves are checked by gossip.
  return health !== passing || service.id === consulServiceId || checks.some(vouches) ? health : unchecked
}

export const uncheckedCount = (instances: readonly Instance[]): number =>
  instances.filter((instance) => instanceHealth(instance) === unchecked).length

export const startingCount = (instances: readonly Instance[]): number =>
  instances.filter(({ checks }) => healthOf(checks).word === 'starting').length

/** Checks of the host and the registrator's heartbeat say nothing about the program of an instance. */
const vouches = (check: Check) =>
  check.serviceId !== '' && !isHeartbeat(check) && containerPhase(check) !== 'unanswered'

/** Whether this is the check by which the registrator shows, for each service, that it works (`registrator -ttl`). */
export const isHeartbeat = ({ id, serviceId }: Pick<Check, 'id' | 'serviceId'>) =>
  id === `service:${serviceId}:heartbeat`

/** The check which shows that the registrator of these instances does not work: its heartbeat, or a service that it has yet to confirm. */
export function failedRegistratorCheck(instances: readonly { checks: readonly Check[] }[]): Check | undefined {
  const checks = instances.flatMap((instance) => instance.checks)
  return checks.find(isUnconfirmed) ?? checks.find((check) => check.status === 'critical' && isHeartbeat(check))
}

/** The operator's reason for maintenance; '' without one, where the API, like Consul's, writes a default sentence. */
export function maintenanceReason({ notes }: Pick<Check, 'notes'>): string {
  return /no reason was provided\. This is a default message\.$/.test(notes) ? '' : shownText(notes)
}

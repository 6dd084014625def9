/**
 * Compares the desired services with those registered at the agent, and returns the steps that make them equal. Pure; remembers
 * nothing of earlier steps. The field names of a step appear in the log.
 */

import type { AgentServiceShape, CheckRegistration, CheckShape } from 'registry/client'
import { containerPhase, defaultCheckId, dockerCheckId } from 'registry/container-marks'
import { privateNetworkTag, publishedPortTag } from 'registry/model'
import { comparedTags } from '../migrations/address-tag.ts'
import { type Desired, type DesiredService, heartbeatId } from '../services/desired-services.ts'
import { type DockerCheckResult, dockerCheckRegistration, unconfirmed } from '../services/docker-check.ts'
import { containerIdOf, hasNoOwner, isOfOtherEngine, isOwned, type Owner } from '../services/owner.ts'

export type Step =
  | { kind: 'register'; service: DesiredService; reason: string }
  | { kind: 'deregister'; id: string; name: string; reason: string }
  /** Update the service's Docker check; `isNew`: the check is not registered yet. */
  | { kind: 'tell'; id: string; condition: DockerCheckResult; isNew: boolean }
  /** Remove the service's Docker check. */
  | { kind: 'forget'; id: string }
  /** Set the service's default check, or remove it. Registering the whole service again would end its maintenance. */
  | { kind: 'check'; id: string; check: CheckRegistration | undefined }

interface Plan {
  /** The steps, registrations first, so that a renamed container is never without an instance. */
  steps: Step[]
  /** Services whose ids are registered by another owner. */
  conflicts: DesiredService[]
}

interface PlanOptions {
  owner: Owner
  /**
   * Take over services without a mark whose id gliderlabs/registrator would have generated, or a container asks for; and services
   * that this registrator registered before the engine was reinstalled and got another id.
   */
  adopt: { hostname: string } | undefined
}

/** @param services @param checks registered at the agent, by id */
export function plan(
  desired: Pick<Desired, 'services' | 'retained' | 'dockerChecks'>,
  services: Readonly<Record<string, AgentServiceShape>>,
  checks: Readonly<Record<string, CheckShape>>,
  options: PlanOptions,
): Plan {
  const ours = (service: AgentServiceShape) => isOwned(service.Meta, options.owner) || isAdopted(service, options)
  const steps: Step[] = []
  const conflicts: DesiredService[] = []
  for (const service of desired.services) {
    const actual = Object.hasOwn(services, service.ID) ? services[service.ID] : undefined
    // An id that a container asks for (`SERVICE_ID`) does not show which registrator registered it.
    const adopted =
      options.adopt !== undefined && (hasNoOwner(actual?.Meta) || isOfOtherEngine(actual?.Meta, options.owner))
    if (actual !== undefined && !ours(actual) && !adopted) {
      conflicts.push(service)
      continue
    }
    const condition = desired.dockerChecks.get(service.ID)
    const reason = actual === undefined ? 'new service' : difference(service, actual, checks)
    if (reason === undefined) {
      steps.push(...defaultCheckSteps(service, checks), ...conditionSteps(service.ID, condition, checks))
      continue
    }
    // Register the Docker check together with the service: an unhealthy container must not appear in DNS even for a moment.
    const Checks =
      condition === undefined ? service.Checks : [...service.Checks, dockerCheckRegistration(service.ID, condition)]
    steps.push({ kind: 'register', service: { ...service, Checks }, reason })
    // A registration has no field for the check's output, and does not change the status of an existing check.
    if (condition !== undefined) steps.push({ kind: 'tell', id: service.ID, condition, isNew: false })
  }
  const wanted = new Set(desired.services.map((service) => service.ID))
  for (const actual of Object.values(services)) {
    if (wanted.has(actual.ID) || !ours(actual) || desired.retained.has(containerIdOf(actual.Meta))) continue
    steps.push({ kind: 'deregister', id: actual.ID, name: actual.Service, reason: 'no container provides it' })
  }
  return { steps, conflicts }
}

/** The agent, or a registrator that saw Docker stop, has marked the service as unconfirmed. */
export const isMarked = (check: CheckShape | undefined): boolean =>
  containerPhase({ output: check?.Output }) === 'unconfirmed'

/** Steps for when Docker stops its containers: they return at other ports and addresses before a registrator knows. */
export function withdrawal(
  services: Readonly<Record<string, AgentServiceShape>>,
  checks: Readonly<Record<string, CheckShape>>,
  owner: Owner,
): Step[] {
  const own = Object.values(services).filter(({ Meta }) => isOwned(Meta, owner))
  return own.flatMap(({ ID }) => conditionSteps(ID, unconfirmed, checks))
}

function conditionSteps(
  id: string,
  condition: DockerCheckResult | undefined,
  checks: Readonly<Record<string, CheckShape>>,
): Step[] {
  const actual = checks[dockerCheckId(id)]
  if (condition === undefined) return actual === undefined ? [] : [{ kind: 'forget', id }]
  const isSame =
    actual?.Status === condition.status && isMarked(actual) === (containerPhase(condition) === 'unconfirmed')
  return isSame ? [] : [{ kind: 'tell', id, condition, isNew: actual === undefined }]
}

function defaultCheckSteps({ ID, Checks }: DesiredService, checks: Readonly<Record<string, CheckShape>>): Step[] {
  const check = Checks.find(({ CheckID }) => CheckID === defaultCheckId(ID))
  const actual = checks[defaultCheckId(ID)]
  // The id may be that of a check of another service, whose own id ends with `:port`.
  if (actual !== undefined && actual.ServiceID !== ID) return []
  return check?.Notes === actual?.Notes ? [] : [{ kind: 'check', id: ID, check }]
}

/** Why a service has to be registered again; undefined if nothing differs. */
function difference(
  desired: DesiredService,
  actual: AgentServiceShape,
  checks: Readonly<Record<string, CheckShape>>,
): string | undefined {
  if (actual.Service !== desired.Name) return `its registered name was ${actual.Service}`
  if (actual.Port !== desired.Port) return `its registered port was ${actual.Port}`
  if (actual.Address !== (desired.Address ?? ''))
    return `its registered address was ${actual.Address || "the node's address"}`
  if (actual.EnableTagOverride !== (desired.EnableTagOverride ?? false)) return 'its tag override differs'
  // With EnableTagOverride, other clients may change the tags after the registration.
  if (!actual.EnableTagOverride && !sameSet(comparedTags(actual.Tags), comparedTags(desired.Tags)))
    return 'its tags differ'
  if (!sameEntries(actual.Meta ?? {}, desired.Meta)) return 'its attributes differ'
  const { Passing, Warning } = desired.Weights ?? { Passing: 1, Warning: 1 }
  if (actual.Weights.Passing !== Passing || actual.Weights.Warning !== Warning) return 'its weights differ'
  // Agents add tagged addresses of their own.
  for (const [tag, { Address, Port }] of Object.entries(desired.TaggedAddresses ?? {})) {
    const there = actual.TaggedAddresses?.[tag]
    if (there?.Address !== Address || there.Port !== Port) return `its tagged address ${tag} differs`
  }
  const isPrivate = ({ TaggedAddresses }: Pick<DesiredService, 'TaggedAddresses'>) =>
    TaggedAddresses?.[privateNetworkTag]
  if (isPrivate(actual) && !isPrivate(desired)) return 'it is no longer in the private network'
  if (actual.TaggedAddresses?.[publishedPortTag] && !desired.TaggedAddresses?.[publishedPortTag])
    return 'its port is no longer published'
  // Compare only checks with our own ids; other clients may have attached more checks to the service.
  const ids = [`service:${desired.ID}`, heartbeatId(desired.ID)]
  const present = ids.filter((id) => checks[id]?.ServiceID === desired.ID)
  const compared = desired.Checks.filter(({ CheckID }) => CheckID !== defaultCheckId(desired.ID))
  const wanted = compared.map(({ CheckID = '' }) => CheckID)
  const renamed = compared.some(({ CheckID = '', Name }) => Name !== undefined && checks[CheckID]?.Name !== Name)
  return renamed || !sameSet(present, wanted) ? 'its checks differ' : undefined
}

function isAdopted(service: AgentServiceShape, { adopt, owner }: PlanOptions): boolean {
  if (adopt === undefined) return false
  const [hostname, ...rest] = service.ID.split(':')
  if (isOfOtherEngine(service.Meta, owner)) return hostname === adopt.hostname
  if (!hasNoOwner(service.Meta)) return false
  return hostname === adopt.hostname && /^[a-zA-Z0-9][a-zA-Z0-9_.-]*:\d+(:udp)?$/.test(rest.join(':'))
}

function sameSet(one: readonly string[], other: readonly string[]): boolean {
  const ones = new Set(one)
  const others = new Set(other)
  return ones.size === others.size && [...ones].every((item) => others.has(item))
}

function sameEntries(one: Readonly<Record<string, string>>, other: Readonly<Record<string, string>>): boolean {
  const keys = Object.keys(one)
  return keys.length === Object.keys(other).length && keys.every((key) => one[key] === other[key])
}

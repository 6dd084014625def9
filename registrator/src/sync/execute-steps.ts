/** Executes the steps of a plan at an agent. Does not retry: the next reconciliation plans again. */

import type { Client } from 'registry/client'
import { containerPhase, defaultCheckId, dockerCheckId } from 'registry/container-marks'
import { dockerCheckRegistration } from '../services/docker-check.ts'
import type { Step } from './plan.ts'

/** Limit of concurrent steps. The agent answers after the commit, and commits concurrent registrations together. */
const concurrencyMax = 16

/**
 * Steps of one service run in order, different services in parallel. Removals start after all registrations have ended, so that a
 * renamed container is never without an instance. A failed step does not delay other services.
 * @param causeOf for the registry's log of events
 */
export async function executeSteps(
  steps: readonly Step[],
  client: Client,
  causeOf: (step: Step) => string | undefined,
  onEnd: (step: Step, error?: Error) => void,
): Promise<void> {
  const isRemoval = ({ kind }: Step) => kind === 'deregister'
  for (const phase of [steps.filter((step) => !isRemoval(step)), steps.filter(isRemoval)]) {
    const queue = Map.groupBy(phase, stepServiceId).values()
    const next = async () => {
      for (const serviceSteps of queue) {
        for (const step of serviceSteps) {
          await executeStep(step, client, causeOf(step)).then(
            () => onEnd(step),
            (error) => onEnd(step, error as Error),
          )
        }
      }
    }
    await Promise.all(Array.from({ length: concurrencyMax }, next))
  }
}

export function stepServiceId(step: Step): string {
  return step.kind === 'register' ? step.service.ID : step.id
}

async function executeStep(step: Step, { agent }: Client, reason: string | undefined): Promise<void> {
  switch (step.kind) {
    case 'register':
      return agent.registerService(step.service, { replaceChecks: true, reason })
    case 'deregister':
      return agent.deregisterService(step.id, { reason })
    case 'tell': {
      const { id, condition, isNew } = step
      // A registration has no output, and without the mark's DNS would say that the name does not exist.
      const first =
        containerPhase(condition) === 'unconfirmed' ? { ...condition, status: 'passing' as const } : condition
      if (isNew) await agent.registerCheck({ ...dockerCheckRegistration(id, first), ServiceID: id })
      return agent.updateCheck(dockerCheckId(id), condition.status, condition.output, reason)
    }
    case 'forget':
      return agent.deregisterCheck(dockerCheckId(step.id))
    case 'check':
      if (step.check === undefined) return agent.deregisterCheck(defaultCheckId(step.id))
      return agent.registerCheck({ ...step.check, ServiceID: step.id })
    default:
      return step satisfies never
  }
}

/** Fields of the JSON log. Leaves out checks: their commands and paths may contain passwords. */
export function stepLogFields(step: Step): Record<string, unknown> {
  if (step.kind !== 'register') return { step }
  const { Checks: _, ...service } = step.service
  return { step: { ...step, service } }
}

export function stepDescription(step: Step): string {
  switch (step.kind) {
    case 'register': {
      const { ID, Name, Address, Port } = step.service
      return `register ${ID} as ${Name} at ${Address || "the node's address"}:${Port}: ${step.reason}`
    }
    case 'deregister':
      return `deregister ${step.id} (${step.name}): ${step.reason}`
    case 'tell':
      return `mark ${step.id} as ${step.condition.status}: ${step.condition.output.split('\n')[0]}`
    case 'forget':
      return `remove the Docker check of ${step.id}`
    case 'check':
      return `${step.check === undefined ? 'remove' : 'add'} the default check of ${step.id}`
    default:
      return step satisfies never
  }
}

/**
 * Why the registrator changes a registration, for the registry's log of events: what became of the container. Names containers and
 * images only; environment and labels may hold passwords.
 */
import type { AgentServiceShape } from 'registry/client'
import { containerPhase } from 'registry/container-marks'
import type { Container } from '../docker/container.ts'
import { signalName } from '../docker/signals.ts'
import { containerIdOf } from '../services/owner.ts'
import type { Step } from './plan.ts'

export class StepCauses {
  /** The containers by id, as they were when the registry last had everything. */
  #before: ReadonlyMap<string, Container> | undefined
  #now: ReadonlyMap<string, Container> = new Map()

  /** Call before the steps of a reconciliation. */
  begin(containers: readonly Container[]): void {
    this.#now = new Map(containers.map((container) => [container.id, container]))
  }

  /** Call when all steps were done. */
  end(): void {
    this.#before = this.#now
  }

  /**
   * The cause of a step; undefined if the step says it all.
   * @param services registered at the agent, by id
   */
  of(step: Step, services: Readonly<Record<string, AgentServiceShape>>): string | undefined {
    if (step.kind === 'forget' || step.kind === 'check') return undefined
    const service = step.kind === 'register' ? step.service : services[step.id]
    const id = containerIdOf(service?.Meta)
    const container = this.#now.get(id)
    if (step.kind === 'register') return container && this.#arrival(container)
    if (step.kind === 'tell')
      return containerPhase(step.condition) === 'draining' ? container && stopText(container) : undefined
    return container === undefined ? this.#removal(id) : departure(container)
  }

  #arrival(container: Container): string {
    const { id, name, image, startedAt } = container
    // The first look finds containers that may have run for long.
    const isNew = this.#before !== undefined && this.#before.get(id)?.startedAt !== startedAt
    return `container ${name} (${image}) ${isNew ? 'started' : 'is running'}`
  }

  #removal(id: string): string {
    return `container ${this.#before?.get(id)?.name ?? id.slice(0, 12)} was removed`
  }
}

function stopText({ name, stop }: Container): string {
  const timeout = Number.isFinite(stop.timeout) ? `a timeout of ${stop.timeout / 1000} s` : 'no timeout'
  return `container ${name} is stopping, with ${timeout}`
}

function departure({ name, state }: Container): string {
  if (state.running) {
    if (state.stopping === true) return `container ${name} is being stopped`
    return `container ${name} ${state.paused ? 'is paused' : 'no longer provides this service'}`
  }
  const signal = signalName(state.exitCode - 128)
  return `container ${name} exited with code ${state.exitCode}${signal === undefined ? '' : ` (${signal})`}`
}

/**
 * Retries to start containers whose port Docker could not bind, for example because the host got its address after Docker had
 * started, or because another program used port 53 for a while. Docker does not retry then, whatever the restart policy. Handles
 * only containers with a restart policy and the label rollcall.starter.
 */

import { askEngine, Refusal } from './engine-request.ts'

interface Inspected {
  Name: string
  State: { Error: string }
  HostConfig: { RestartPolicy: { Name: string } }
}

export class FailedContainers {
  readonly #socketPath: string
  readonly #say: (message: string) => void
  /** Container name → the reason that was logged last. */
  readonly #loggedReasons = new Map<string, string>()

  constructor(socketPath: string, say: (message: string) => void) {
    this.#socketPath = socketPath
    this.#say = say
  }

  /** @throws Error when the engine does not answer */
  async start(): Promise<void> {
    const filters = encodeURIComponent('{"label":["rollcall.starter"],"status":["created","exited"]}')
    try {
      for (const { Id } of await this.#ask<{ Id: string }[]>('GET', `/containers/json?all=1&filters=${filters}`)) {
        await this.#startOne(Id)
      }
    } catch (error) {
      // The error may concern a container that was just removed.
      if (!(error instanceof Refusal)) throw error
    }
  }

  /** @throws Refusal, or Error when the engine does not answer */
  read(path: string): Promise<unknown> {
    return this.#ask('GET', path)
  }

  async #startOne(id: string): Promise<void> {
    const { Name, State, HostConfig } = await this.#ask<Inspected>('GET', `/containers/${id}/json`)
    // No error: the container exited, which its restart policy handles, or was stopped on purpose.
    if (State.Error === '' || !/^(always|unless-stopped)$/.test(HostConfig.RestartPolicy.Name)) return
    const name = Name.slice(1)
    try {
      await this.#ask('POST', `/containers/${id}/start`)
      this.#say(`started ${name}, which Docker had failed to start: ${reasonOf(State.Error)}`)
      this.#loggedReasons.delete(name)
    } catch (error) {
      if (!(error instanceof Refusal)) throw error
      const reason = reasonOf(error.message)
      if (this.#loggedReasons.get(name) !== reason) {
        this.#say(`cannot start ${name} yet: ${reason}. Retrying every few seconds until the starter is stopped`)
      }
      this.#loggedReasons.set(name, reason)
    }
  }

  #ask<Answer>(method: string, path: string): Promise<Answer> {
    return askEngine(this.#socketPath, method, path)
  }
}

/** Removes the endpoint's id, which differs at every attempt, so that equal reasons compare equal. */
const reasonOf = (message: string): string => message.replace(/ \([0-9a-f]{64}\)/g, '')

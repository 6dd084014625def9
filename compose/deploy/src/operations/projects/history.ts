/**
 * Records what one command did to a project, for events and the Projects page. The entry is first written as running, before the first
 * change. If this process dies, agents show the entry as interrupted once the project's lock has expired. A failure to write the
 * history never fails the command.
 */
import { hostname } from 'node:os'
import { textOf } from 'registry/client'
import {
  type DeploymentShape,
  historyFormat,
  historyLength,
  historyPrefix,
  imagesOf,
  parseDeployment,
  shownReason,
} from 'registry/deployments'
import { messageOf } from 'rollcall-core/model/errors'
import { inRegistry } from 'rollcall-core/store/in-registry'
import type { Resources } from '../../resources/resources.ts'
import { repeatingOnce } from '../../store/records.ts'
import { userName } from '../../store/user-name.ts'
import { type PlacedImage, placedImages, serviceChanges } from './history-changes.ts'
import type { ProjectState } from './project-state.ts'

type Action = DeploymentShape['Action']

const writeTimeout = 10_000

export class History {
  readonly #resources: Resources
  readonly #state: ProjectState
  readonly #startedAt = new Date().toISOString()
  readonly #before: PlacedImage[]
  readonly #attempts: PlacedImage[] = []
  #action: Action | undefined
  #reason: string | undefined
  #writes: Promise<void> = Promise.resolve()
  /** The entries of earlier commands, newest first. Undefined until the first write. */
  #earlier: DeploymentShape[] | undefined

  constructor(resources: Resources, state: ProjectState) {
    this.#resources = resources
    this.#state = state
    this.#before = placedImages(state)
  }

  /** Names what the command does. Without this call, a command that creates containers counts as a deployment. */
  describe(action: Action): void {
    this.#action = action
    // A move stops containers long before it creates any.
    if (action !== 'deployment') void this.#write(false)
  }

  /** Call before a container is created. The entry then names the image even if the container is discarded. Never fails. */
  attempt(service: string, image: string, imageId: string, host: string): Promise<void> {
    this.#attempts.push({ service, image, imageId, host })
    return this.#write(false)
  }

  /** Only the first line of the first reason is recorded. */
  fail(reason: string): void {
    this.#reason ??= shownReason(reason)
  }

  get hasAttempts(): boolean {
    return this.#attempts.length > 0
  }

  /** Call when the containers have been observed at the end of the command. */
  hasFailed(): boolean {
    return this.#entry(true).Result === 'failed'
  }

  /** Compares the project's containers with those at the start. Never fails. */
  async save(): Promise<void> {
    if (this.#action !== undefined || this.#attempts.length > 0) await this.#write(true)
  }

  /** Deletes the project's whole history, including the entry of this command. */
  async erase(): Promise<void> {
    this.#action = undefined
    this.#attempts.length = 0
    await this.#writes
    const { kv } = this.#resources.registry
    await inRegistry(() => kv.delete(`${historyPrefix}${this.#state.name}/`, { recurse: true }))
  }

  #write(hasEnded: boolean): Promise<void> {
    const { name } = this.#state
    if (name === '') return this.#writes
    this.#writes = this.#writes
      .then(() => (hasEnded ? repeatingOnce(() => this.#store(true)) : this.#store(false)))
      .catch((error) => {
        // The last write replaces the earlier writes.
        if (hasEnded) this.#resources.log(`Warning: cannot record the history of ${name}: ${messageOf(error)}`)
      })
    return this.#writes
  }

  async #store(hasEnded: boolean): Promise<void> {
    const { kv } = this.#resources.registry
    const folder = `${historyPrefix}${this.#state.name}/`
    const key = folder + this.#startedAt.replace(/\D/g, '')
    const options = { signal: AbortSignal.timeout(writeTimeout) }
    const { Result, Changes } = this.#entry(hasEnded)
    if (hasEnded && Result !== 'failed' && Changes.length === 0 && this.#action !== 'restore') {
      if (this.#earlier !== undefined) await kv.delete(key, options)
      return
    }
    const pairs = this.#earlier && !hasEnded ? [] : (await kv.list(folder, options)).value
    const others = pairs.filter(({ Key }) => Key !== key).sort((one, other) => other.CreateIndex - one.CreateIndex)
    this.#earlier ??= others.flatMap((pair) => parseDeployment(this.#state.name, textOf(pair)) ?? [])
    await kv.put(key, JSON.stringify({ format: historyFormat, ...this.#entry(hasEnded) }), options)
    // A running entry may yet be dropped, so it displaces no entry.
    for (const { Key } of others.slice(historyLength - Number(hasEnded))) await kv.delete(Key, options)
  }

  #entry(hasEnded: boolean): Omit<DeploymentShape, 'Project'> {
    const after = hasEnded ? placedImages(this.#state) : undefined
    const known = this.#earlier?.flatMap(({ Changes }) => Changes.flatMap(imagesOf)) ?? []
    const Changes = serviceChanges(this.#before, this.#attempts, after, known)
    const Reason =
      this.#reason ?? (after && this.#action === undefined ? this.#observedFailure(after, Changes) : undefined)
    const success = this.#action === undefined ? 'finished' : 'succeeded'
    return {
      Action: this.#action ?? 'deployment',
      By: `${userName()}@${hostname()}`,
      StartedAt: this.#startedAt,
      EndedAt: hasEnded ? new Date().toISOString() : '',
      Result: !hasEnded ? 'running' : Reason === undefined ? success : 'failed',
      Reason: Reason ?? '',
      Changes,
    }
  }

  /** A client of the context does not tell its exit status. */
  #observedFailure(after: readonly PlacedImage[], changes: DeploymentShape['Changes']): string | undefined {
    const missing = changes.find(({ Attempted }) => Attempted.length > 0)
    if (missing !== undefined) return `the new container of ${missing.Service} was not created, or was removed again`
    const broken = after.find(({ id, hasFailed }) => hasFailed && !this.#before.some((each) => each.id === id))
    return broken && `the new container of ${broken.service} has exited or is unhealthy`
  }
}

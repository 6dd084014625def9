/**
 * Tells why a standby could not start the containers of its plan: an image is gone, a published port is taken, or a read-only path is missing
 * or has become empty. What cannot be examined counts as intact, because a false alarm would prevent a takeover.
 */
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import { type FailoverPlan, membersOf, type ReadOnlyPath } from 'rollcall-core/model/failover/failover-plan'
import { imagesOf, publishedPortsOf } from 'rollcall-core/model/failover/start-requirements'
import { directoryOf } from 'rollcall-core/model/host-paths'
import { composeIdentity } from 'rollcall-core/model/labels'
import { clashOf, type PublishedPort } from 'rollcall-core/model/placement/ports'
import { requestedMounts } from 'rollcall-core/model/requested-project'
import type { HostSurvey, SurveyRequest } from '../host/host-survey.ts'
import type { CallWorker } from '../worker/worker-process.ts'
import type { FailoverContext } from './failover-context.ts'
import { restoreTags } from './placeholder.ts'

const checkInterval: Millis = 30_000
/** A takeover waits for a check that is under way, and the worker may be waiting for a disk that this unit does not need. */
const surveyTimeout: Millis = 1000

export class StandbyChecks {
  readonly #context: FailoverContext
  readonly #plan: FailoverPlan
  readonly #callWorker: CallWorker
  #passedAt: Millis = -Infinity
  #newestSurvey: HostSurvey = { missingPaths: [], emptyPaths: [], listeners: [] }
  #pendingSurvey: Promise<void> | undefined

  constructor(context: FailoverContext, plan: FailoverPlan, callWorker: CallWorker) {
    this.#context = context
    this.#plan = plan
    this.#callWorker = callWorker
  }

  /**
   * Does nothing if a check has passed recently. After a failure, each call checks again.
   * @param stopped the names of the containers that a takeover would create, but not start
   * @throws Error with the cause and the remedy
   */
  async requireStartable(stopped: readonly string[] = []): Promise<void> {
    const now = this.#context.clock()
    if (now - this.#passedAt < checkInterval) return
    await this.#check(stopped, (request) => this.#survey(request))
    this.#passedAt = now
  }

  /** Like `requireStartable`, but relies on no earlier result, however long the check takes. */
  async requireStartableNow(stopped: readonly string[] = []): Promise<void> {
    // If this check fails, the regular check must disarm the standby soon.
    this.#passedAt = -Infinity
    await this.#check(stopped, (request) => this.#callWorker('surveyHost', request))
  }

  /** @throws Error with the cause and the remedy */
  async requireImages(): Promise<void> {
    const exists = async (image: string): Promise<boolean> =>
      (await this.#context.engine.find(`/images/${image}/json`)) !== undefined
    const checked = new Set<string>()
    for (const { name, request } of this.#plan.containers)
      for (const image of imagesOf(request)) {
        if (!checked.has(image) && !(await exists(image))) {
          await restoreTags(this.#context, this.#plan)
          if (!(await exists(image))) throw new Error(`the image of ${name} is gone. Run ${this.#protectCommand}`)
        }
        checked.add(image)
      }
  }

  async #check(stopped: readonly string[], surveyHost: (request: SurveyRequest) => Promise<HostSurvey>): Promise<void> {
    await this.requireImages()
    const paths = this.#neededPaths(stopped)
    const ports = this.#plan.containers.filter(({ name }) => !stopped.includes(name)).flatMap(publishedPortsOf)
    if (paths.length === 0 && ports.length === 0) return
    const survey = await surveyHost({ paths: paths.map(({ path }) => path), withListeners: ports.length > 0 })
    this.#requirePaths(paths, survey)
    if (ports.length > 0) await this.#requirePorts(ports, survey)
  }

  get #protectCommand(): string {
    return `"docker rollcall protect ${this.#plan.project}"`
  }

  /** A container that stays stopped needs only the paths without which Docker refuses to create it. */
  #neededPaths(stopped: readonly string[]): ReadOnlyPath[] {
    const { containers, readOnlyPaths } = this.#plan
    const needed = containers.flatMap(({ name, request }) =>
      requestedMounts(request).flatMap(({ source, mustExist }) => (mustExist || !stopped.includes(name) ? source : [])),
    )
    return readOnlyPaths.filter(({ path }) => needed.includes(path))
  }

  /** While the worker does not respond, its last result stays. */
  async #survey(request: SurveyRequest): Promise<HostSurvey> {
    this.#pendingSurvey ??= this.#callWorker('surveyHost', request)
      .then((survey) => {
        this.#newestSurvey = survey
      })
      .finally(() => {
        this.#pendingSurvey = undefined
      })
    await Promise.race([this.#pendingSurvey, pause(surveyTimeout, undefined, { ref: false })])
    return this.#newestSurvey
  }

  #requirePaths(paths: readonly ReadOnlyPath[], { missingPaths, emptyPaths }: HostSurvey): void {
    for (const { path, hasContent } of paths) {
      const isMissing = missingPaths.includes(path)
      if (!isMissing && !(hasContent && emptyPaths.includes(path))) continue
      const cause = `the read-only path ${path} ${isMissing ? 'is missing' : 'has become empty'}`
      const remedy = path.startsWith(`${directoryOf(this.#plan.project)}/`)
        ? `Run ${this.#protectCommand} to copy the files again`
        : `Put it back on ${this.#context.host}${isMissing ? '' : `. If it is empty on purpose, run ${this.#protectCommand}`}`
      throw new Error(`${cause}. ${remedy}`)
    }
  }

  async #requirePorts(wanted: readonly PublishedPort[], { listeners }: HostSurvey): Promise<void> {
    const { project } = this.#plan
    const published = (await this.#context.engine.containers.list({})).flatMap(({ Names, Labels, Ports }) => {
      const identity = composeIdentity(Labels)
      // The unit's old containers are removed before a takeover.
      const isOwn =
        identity?.project === project && !identity.isOneOff && membersOf(this.#plan).includes(identity.service)
      const container = Names[0]?.slice(1) ?? ''
      return (Ports ?? []).flatMap(({ IP = '', PublicPort, Type }) =>
        PublicPort ? { port: PublicPort, protocol: Type, address: IP, container, isOwn } : [],
      )
    })
    const taken = clashOf(
      wanted,
      published.filter(({ isOwn }) => !isOwn),
    )
    if (taken)
      throw new Error(
        `the container ${taken.container} has taken port ${taken.port}/${taken.protocol}. Stop that container, or publish another port`,
      )
    // Docker listens on each port that it publishes.
    const listener = clashOf(
      wanted,
      listeners.filter(
        (each) => !published.some(({ port, protocol }) => port === each.port && protocol === each.protocol),
      ),
    )
    if (listener)
      throw new Error(
        `a process of the host has taken port ${listener.port}/tcp. Stop that process, which "ss -ltnp" shows, or publish another port`,
      )
  }
}

/**
 * Keeps a unit from starting without its shared data. Docker would mount the empty mount point of a share, and would replace a missing
 * volume with an empty local volume. No check contacts the server of a share.
 */
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import type { InspectedVolume, Volume } from 'rollcall-core/model/docker-shapes'
import type { FailoverPlan } from 'rollcall-core/model/failover/failover-plan'
import { sharedPathsOf } from 'rollcall-core/model/failover/start-requirements'
import type { CallWorker } from '../worker/worker-process.ts'
import type { FailoverContext } from './failover-context.ts'

/** A takeover waits for a check that is under way, and the worker or Docker may be waiting for something that this unit does not need. */
const checkTimeout: Millis = 1000

export class ShareChecks {
  readonly #context: FailoverContext
  readonly #callWorker: CallWorker
  readonly #paths: string[]
  readonly #volumes: Volume[]
  /** The result of the last check that has ended. */
  #obstacle = 'its shares have not been checked yet'
  #pendingCheck: Promise<string> | undefined

  constructor(context: FailoverContext, plan: FailoverPlan, callWorker: CallWorker) {
    this.#context = context
    this.#callWorker = callWorker
    this.#paths = sharedPathsOf(plan)
    this.#volumes = plan.sharedVolumes ?? []
  }

  /** For a standby. While a check does not end, the last result stays. @throws Error with the cause and the remedy */
  async requireAvailable(): Promise<void> {
    if (this.#paths.length + this.#volumes.length === 0) return
    this.#pendingCheck ??= this.#check().finally(() => {
      this.#pendingCheck = undefined
    })
    await Promise.race([this.#pendingCheck, pause(checkTimeout, undefined, { ref: false })])
    if (this.#obstacle) throw new Error(this.#obstacle)
  }

  /** Like `requireAvailable`, but relies on no earlier result, however long the check takes. */
  async requireAvailableNow(): Promise<void> {
    const obstacle = await this.#check()
    if (obstacle) throw new Error(obstacle)
  }

  /** For a takeover, which relies on no earlier result. Creates the volumes. @throws Error with the cause and the remedy */
  async provide(): Promise<void> {
    const { volumes } = this.#context.engine
    const obstacle = (await this.#pathObstacle()) || (await this.#volumeObstacle((volume) => volumes.create(volume)))
    if (obstacle) throw new Error(obstacle)
  }

  /** @returns the obstacle */
  async #check(): Promise<string> {
    const { volumes } = this.#context.engine
    this.#obstacle = (await this.#pathObstacle()) || (await this.#volumeObstacle(({ Name }) => volumes.find(Name)))
    return this.#obstacle
  }

  async #pathObstacle(): Promise<string> {
    if (this.#paths.length === 0) return ''
    const [path] = await this.#callWorker('unmountedShares', this.#paths)
    return path ? `the shared path ${path} is not on a network mount. Mount the share on ${this.#context.host}` : ''
  }

  /** Docker keeps an existing volume, whatever its options are. */
  async #volumeObstacle(volumeFor: (wanted: Volume) => Promise<InspectedVolume | undefined>): Promise<string> {
    for (const wanted of this.#volumes) {
      const present = await volumeFor(wanted)
      if (present && !leadsToSameData(wanted, present))
        return `the shared volume ${wanted.Name} has another driver or other options here. Run "docker volume rm ${wanted.Name}" on ${this.#context.host}`
    }
    return ''
  }
}

/** Another driver may know the volume from another host, and then does not report its options. */
function leadsToSameData(wanted: Volume, present: InspectedVolume): boolean {
  const driver = wanted.Driver || 'local'
  const hasSameTarget = ['type', 'device'].every((option) => wanted.DriverOpts?.[option] === present.Options?.[option])
  const serverOf = (options = ''): string | undefined => /\baddr=([^,]*)/.exec(options)?.[1]
  const hasSameServer = serverOf(wanted.DriverOpts?.o) === serverOf(present.Options?.o)
  return present.Driver === driver && (driver !== 'local' || (hasSameTarget && hasSameServer))
}

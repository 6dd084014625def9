/**
 * What each mount must hold, and what each backup has. The model imports nothing of the product, and reads no tag of a snapshot. It remembers
 * each moment of the project, and finds the moment of a backup by the time that the commands print.
 *
 * A stamp is `ORIGIN.WRITE`. The first write to an empty mount chooses the origin, which thus identifies the data.
 */
import assert from 'node:assert/strict'
import type { Container, Mount } from './driver.ts'

export interface Moment {
  index: number
  from: number
  until: number
  clockErrors: Record<string, number>
  containers: Container[]
  /** Includes the data that no container mounts, which may lie inside a mount. */
  data: Model['data']
}

export interface Backup {
  service: string
  time: string
  /** The hosts and further targets that have a copy. */
  places: string[]
  /** On real hosts, a backup during a step may have the state before or after that step. */
  moments: Moment[]
}

/** Far less than the error of a wrong clock. */
const momentLengthMax = 10 * 86_400_000

export const originOf = ({ stamp }: Pick<Mount, 'stamp'>): string => stamp.split('.')[0]!
export const mountsOf = (containers: Container[]): Mount[] => containers.flatMap(({ mounts }) => mounts)
export const contains = (outer: string, inner: string): boolean => `${inner}/`.startsWith(`${outer}/`)
export const named = (containers: Container[], name: string): Container | undefined =>
  containers.find(({ service }) => service === name)

export class Model {
  /** The images that restores have replaced, by `SERVICE RESTORED-IMAGE`. */
  readonly replacedImages = new Map<string, string>()
  readonly moments: Moment[] = []
  /** The data that exists, by source. */
  readonly data = new Map<string, { stamp: string; host: string }>()
  /** The data that a host must keep under another name, because it may have writes that exist nowhere else. */
  oldData: { source: string; stamp: string; host: string }[] = []
  /** When each origin appeared, unless a restore has replaced its data since. */
  readonly newOrigins = new Map<string, number>()
  readonly clockErrors: Record<string, number> = {}
  readonly stoppedServices = new Set<string>()
  /** For each service, the index of a moment. A backup of that or a later moment must exist. */
  readonly promisedBackups = new Map<string, number>()
  /** The containers that `down` or a power cut has taken away. */
  missing: Container[] = []
  /** What `rollback --with-data` must undo. Undefined if the rules leave that open. */
  lastUp: { before: Moment; hasFailed: boolean } | undefined
  /** The index of the first moment after the last restore, or after another change that no takeover may undo. */
  lastRestore = 0
  #writes = 0

  get present(): Moment {
    return this.moments.at(-1)!
  }

  /** The present and the missing containers. */
  get project(): Container[] {
    return [...this.present.containers, ...this.missing]
  }

  /** The containers have reached this state at some time between `began` and `ended`. */
  record(containers: Container[], began: number, ended: number): void {
    const index = this.moments.length
    if (index > 0) this.present.until = ended
    this.moments.push({
      index,
      from: began,
      until: ended + momentLengthMax,
      clockErrors: { ...this.clockErrors },
      data: new Map(this.data),
      containers,
    })
    this.missing = this.missing.filter(({ service }) => !named(containers, service))
    for (const { service, host, mounts, lacksSettings } of containers) {
      assert.ok(!lacksSettings, `${service} lacks its read-only file`)
      assert.equal(containers.filter((each) => each.service === service).length, 1, `${service} has several containers`)
      for (const { source, stamp } of mounts) {
        const expected = this.data.get(source)?.stamp ?? ''
        assert.equal(stamp, expected, `${service} has "${stamp}" in ${source}; expected "${expected}"`)
        for (const [inner, each] of this.data) if (contains(source, inner)) this.data.set(inner, { ...each, host })
      }
    }
  }

  /** @returns the new stamp */
  write(mount: Mount, host: string, now: number): string {
    const number = ++this.#writes
    if (mount.stamp === '') this.newOrigins.set(`${number}`, now)
    const stamp = `${originOf(mount) || number}.${number}`
    this.data.set(mount.source, { stamp, host })
    return stamp
  }

  destroy(isLost: (source: string, host: string) => boolean): void {
    for (const [source, { host }] of this.data) if (isLost(source, host)) this.data.delete(source)
  }

  promiseBackups(isDue: (container: Container) => boolean, moment = this.present): void {
    for (const each of moment.containers)
      if (each.interval && isDue(each)) this.promisedBackups.set(each.service, moment.index)
  }

  /** The moments, reduced to the hosts whose clocks showed this second. */
  momentsAt(time: string): Moment[] {
    return this.moments.flatMap((moment) => {
      const containers = moment.containers.filter(({ host }) => {
        const at = Date.parse(time) - (moment.clockErrors[host] ?? 0)
        return moment.from < at + 1000 && at < moment.until
      })
      return containers.length > 0 ? { ...moment, containers } : []
    })
  }

  /**
   * Reads the output of `backup ls`, and checks the promises. Leaves out the backups of other clusters.
   * @param isUnit whether the backup of one service can stand for another service
   */
  backupsIn(listing: string, isUnit = false): Backup[] {
    const backups = [...listing.matchAll(/^(\w+) +(\S+Z) (.*)/gm)]
      .map(([, service = '', time = '', rest = '']) => ({
        service,
        time,
        places: rest.match(/host\d|s3:[^\s,]+/g) ?? [],
        moments: this.momentsAt(time),
      }))
      .filter(({ moments }) => moments.length > 0)
    for (const [service, index] of this.promisedBackups)
      assert.ok(
        backups.some((each) => (isUnit || each.service === service) && each.moments.at(-1)!.index >= index),
        `${service} lacks a backup of moment ${index} or later:\n${listing}`,
      )
    return backups
  }
}

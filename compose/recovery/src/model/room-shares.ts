/**
 * How the projects on one receiver share its disk. The faster a project grows, the earlier it loses its dense backups and its uploads, so
 * that the last room goes to the modest projects. All values are in bytes, as the receiver has measured them. Pure.
 */

/** Of one project. */
export interface Demand {
  /** In about the last day. */
  growth: number
  /** What a usual backup adds. */
  uploadSize: number
  /** Set while the project is refused: the room for which it waits. */
  needed?: number | undefined
}

export interface Disk {
  /** The usable space. */
  free: number
  /** The size of each repository. */
  sizes: readonly number[]
  demands: readonly Demand[]
}

/** About as many backups of a project are never deleted to make room. */
const lastingCount = 20
/** What a fast upload can add before the receiver reacts. */
const overshoot = 1e9
const repackingMax = 1e9
const quarterHoursPerDay = 96

/** The usable space at which the project is refused. 0 for the project that grows least, and at most a tenth of the room for backups. */
export function reserveAgainst({ growth }: Demand, { free, sizes, demands }: Disk): number {
  const [fastest, ...others] = demands.toSorted((one, other) => other.growth - one.growth)
  const slowest = others.at(-1)
  if (fastest === undefined || slowest === undefined || fastest.growth === 0) return 0
  const forOthers = overshoot + lastingCount * sum(others.map(({ uploadSize }) => uploadSize))
  return (Math.min(forOthers, (free + sum(sizes)) / 10) * (growth - slowest.growth)) / fastest.growth
}

/** The room that is missing for the next uploads of these projects, and for restic's repacking. Negative if there is more. */
export function lackOf(demands: readonly Demand[], disk: Disk): number {
  const reserve = Math.max(0, ...demands.map((each) => reserveAgainst(each, disk)))
  const uploads = demands.map(
    ({ growth, uploadSize, needed }) => needed ?? Math.max(2 * uploadSize, growth / quarterHoursPerDay),
  )
  const repacking = Math.min(repackingMax, Math.max(0, ...disk.sizes) / 20)
  return reserve + sum(uploads) + repacking - disk.free
}

export const sum = (values: readonly number[]): number => values.reduce((total, each) => total + each, 0)

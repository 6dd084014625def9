/**
 * The handovers and the changes of standbys that even out a cluster. Only a user's command applies them. Each step lowers the sum of the
 * squared counts, or ends a shortage of memory without causing another, so the plans are finite. Pure.
 */
import {
  type ClusterLoad,
  type HostRoom,
  hasDiskFor,
  hasMemoryFor,
  ownedBy,
  type ProjectLoad,
  standbyCopies,
  standingByOn,
  takeoverShortages,
} from './cluster-load.ts'
import { hasRoomAsStandby, sortedBy, standbyOrder } from './host-order.ts'

interface Reassignment {
  project: string
  host: string
}

/** One command of the user: `failover --to`, or `protect`. */
type BalanceStep = ({ kind: 'handover' } & Reassignment) | { kind: 'standbys'; changes: Reassignment[] }

/** The standbys follow the handovers. Their change can free the disk for further handovers. */
export function balancePlan(original: ClusterLoad): BalanceStep[] {
  const load = structuredClone(original)
  const steps: BalanceStep[] = []
  for (;;) {
    for (let move = nextHandover(load); move; move = nextHandover(load)) {
      handOver(load, move)
      steps.push({ kind: 'handover', project: move.project.project, host: move.target.name })
    }
    const changes = spreadStandbys(load)
    if (changes.length === 0) return steps
    steps.push({ kind: 'standbys', changes })
  }
}

/** What `protect` changes. Has each project at most once. */
export const standbyChanges = (load: ClusterLoad): Reassignment[] => spreadStandbys(structuredClone(load))

/** Changes the load. */
function spreadStandbys(load: ClusterLoad): Reassignment[] {
  const before = load.projects.map(({ standby }) => standby)
  for (let move = nextStandbyChange(load); move; move = nextStandbyChange(load)) setStandby(load, move)
  return load.projects.flatMap(({ project, standby }, at) => (standby === before[at] ? [] : { project, host: standby }))
}

interface Move {
  project: ProjectLoad
  target: HostRoom
}

/** Closes the widest gap. Prefers a project whose standby has the data already, and then a small project. */
function nextHandover(load: ClusterLoad): Move | undefined {
  const { hosts, projects } = load
  const countOn = (host: string): number => ownedBy(projects, host).length
  const moves = projects
    .filter(({ binding, owner, standby }) => binding === 'none' && hostIn(load, owner) && hostIn(load, standby))
    .flatMap((project) => hosts.map((target) => ({ project, target })))
    .filter(
      ({ project, target }) =>
        countOn(project.owner) - countOn(target.name) >= 2 &&
        !project.unsuitableHosts.includes(target.name) &&
        hasMemoryFor(target, project.memory) &&
        (project.standby === target.name || hasDiskFor(target, project.disk)),
    )
  return sortedBy(moves, ({ project, target }) => [
    countOn(target.name) - countOn(project.owner),
    Number(project.standby !== target.name),
    project.disk,
  ])[0]
}

/** A shortage of memory comes first, and then the widest gap. */
function nextStandbyChange(load: ClusterLoad): Move | undefined {
  const { hosts, projects } = load
  const countOn = (host: string): number => standingByOn(projects, host).length
  const shortages = takeoverShortages(hosts, projects)
  const lacksMemory = ({ owner, standby, memory }: ProjectLoad): boolean =>
    memory > 0 && shortages.some((each) => each.owner === owner && each.standby === standby)
  const moves = projects
    .filter(({ binding, owner, standby }) => mayChangeStandby(binding) && hostIn(load, owner) && hostIn(load, standby))
    .flatMap((project): Move[] => {
      const others = { hosts, projects: projects.filter((each) => each !== project) }
      const target = standbyOrder(others, project.owner, project)
        .filter((name) => name !== project.standby && !project.unsuitableHosts.includes(name))
        .map((name) => hostIn(load, name) as HostRoom)
        .find((host) => hasRoomAsStandby(others, host, project))
      const isBetter = target && (lacksMemory(project) || countOn(project.standby) - countOn(target.name) >= 2)
      return isBetter ? [{ project, target }] : []
    })
  const pairCount = (owner: string, standby: string): number => standingByOn(ownedBy(projects, owner), standby).length
  return sortedBy(moves, ({ project, target }) => [
    Number(!lacksMemory(project)),
    countOn(target.name) - countOn(project.standby),
    pairCount(project.owner, target.name) - pairCount(project.owner, project.standby),
    project.disk,
  ])[0]
}

/** Another host may lack a path, and the project would then have no standby at all. */
const mayChangeStandby = (binding: ProjectLoad['binding']): boolean => binding === 'none' || binding === 'ports'

function handOver(load: ClusterLoad, { project, target }: Move): void {
  const source = hostIn(load, project.owner) as HostRoom
  setStandby(load, { project, target })
  source.memoryFree += project.memory
  target.memoryFree -= project.memory
  Object.assign(project, { owner: target.name, standby: source.name })
}

function setStandby(load: ClusterLoad, { project, target }: Move): void {
  const former = hostIn(load, project.standby) as HostRoom
  former.diskFree += standbyCopies * project.disk
  target.diskFree -= standbyCopies * project.disk
  project.standby = target.name
}

const hostIn = ({ hosts }: ClusterLoad, name: string): HostRoom | undefined => hosts.find((host) => host.name === name)

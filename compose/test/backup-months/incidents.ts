/** What happens to the hosts and projects of the simulation. Each incident schedules its own end. */
import type { Project } from './project.ts'
import type { Simulation } from './simulation.ts'
import { day, hour, minute } from './time.ts'

interface Incident {
  weight: number
  /** @returns false if the incident is impossible now */
  begin(simulation: Simulation): unknown
}

const demanding = (simulation: Simulation): Project =>
  simulation.pick(simulation.projects.filter(({ settings }) => !settings.isModest))

export const incidents: Record<string, Incident> = {
  'frequent backups': {
    weight: 4,
    begin(simulation) {
      const interval = simulation.pick([2 * minute, 10 * minute, 20 * minute, 30 * minute, hour])
      return hurry(simulation, simulation.pick(simulation.projects), interval, simulation.random.between(30, 70))
    },
  },
  growth: {
    weight: 3,
    begin(simulation) {
      const project = demanding(simulation)
      if (project.load !== 1) return false
      project.load = simulation.pick([3, 6, 12])
      simulation.log(`${project.name} changes ${project.load} times as much`)
      simulation.after(simulation.pick([day, 3 * day, 10 * day]), () => {
        project.load = 1
      })
      if (simulation.random.chance(0.5)) hurry(simulation, project, 20 * minute, 50)
      return true
    },
  },
  'other files': {
    weight: 1,
    begin(simulation) {
      const host = simulation.pick(simulation.projects).receiver
      if (host.otherBytes > 0) return false
      host.otherBytes = Math.max(0, host.freeBytes - host.reserve) * simulation.pick([0.8, 0.95, 1])
      simulation.log(`other files take ${Math.round(host.otherBytes / 1e6)} MB on ${host.name}`)
      simulation.after(simulation.pick([2 * hour, day, 4 * day]), () => {
        simulation.log(`the other files on ${host.name} are deleted`)
        host.otherBytes = 0
      })
      return true
    },
  },
  outage: {
    weight: 3,
    begin(simulation) {
      const host = simulation.pick(simulation.hosts)
      if (!host.isUp) return false
      simulation.log(`${host.name} loses its power`)
      host.cutPower()
      simulation.after(simulation.pick([1000, 1000, 5 * minute, 3 * hour, 2 * day, 2 * day, 12 * day]), () => {
        simulation.log(`${host.name} boots`)
        return simulation.boot(host)
      })
      return true
    },
  },
  'wrong clock': {
    weight: 2,
    begin(simulation) {
      const host = simulation.pick(simulation.hosts)
      if (host.clockError !== 0) return false
      const setError = (error: number): void => {
        simulation.log(`the clock of ${host.name} is ${error / hour} hours ahead`)
        // An error of years leaves no doubt.
        const overlap = Math.abs(host.clockError) < 365 * day ? Math.abs(host.clockError) : 0
        host.confusedUntil = Math.max(host.confusedUntil, simulation.time + overlap + 2 * day)
        host.clockError = error
        host.calmSince = simulation.time
      }
      setError(simulation.pick([-1, 1]) * simulation.pick([5 * minute, 2 * hour, 3 * day, 40 * day, 3650 * day]))
      for (const project of simulation.projects) project.extraClocks++
      simulation.after(simulation.pick([10 * minute, 5 * hour, 2 * day, 9 * day]), () => setError(0))
      return true
    },
  },
  update: {
    weight: 3,
    begin(simulation) {
      const project = simulation.pick(simulation.projects)
      return !project.isLying && simulation.upload(project, project.nextFacts(true))
    },
  },
  'replaced data': {
    weight: 1,
    begin(simulation) {
      const project = simulation.pick(simulation.projects)
      simulation.log(`${project.name} gets other data`)
      project.replaceData()
      return simulation.reloadPlans()
    },
  },
  handover: {
    weight: 2,
    async begin(simulation) {
      const project = simulation.pick(simulation.projects)
      const { owner, receiver } = project
      if (!receiver.isUp) return false
      await handOver(
        simulation,
        project,
        simulation.pick([owner, ...simulation.hosts.filter((each) => each !== receiver)]),
      )
      if (simulation.random.chance(0.3))
        simulation.after(simulation.pick([5 * minute, 2 * hour]), () => handOver(simulation, project, project.owner))
      return true
    },
  },
  'lying sender': {
    weight: 1,
    async begin(simulation) {
      const project = demanding(simulation)
      if (project.isLying) return false
      simulation.log(`the sender of ${project.name} lies`)
      project.isLying = true
      for (let count = simulation.pick([0, 15, 80]); count > 0; count--)
        await simulation.upload(project, project.nextLie(simulation.random))
      simulation.after(simulation.pick([hour, 2 * day, 8 * day]), () => {
        project.isLying = false
      })
      return true
    },
  },
}

/** Short intervals last only for some backups, because they take most of the simulation's time. */
function hurry(simulation: Simulation, project: Project, interval: number, count: number): boolean {
  const former = project.interval
  if (former <= hour) return false
  project.interval = interval
  project.dueAt = simulation.time
  simulation.after(count * interval, () => {
    project.interval = former
  })
  return true
}

/** The receiver takes the data over. */
function handOver(simulation: Simulation, project: Project, receiver: Project['receiver']): Promise<void> {
  simulation.log(`${project.name} passes to ${project.receiver.name}, whose receiver is ${receiver.name}`)
  project.handOver(project.receiver, receiver, simulation.time)
  return simulation.reloadPlans()
}

/** The rules for what is kept, where, and in how much room. Some rules may be broken while `status` says so. */
import assert from 'node:assert/strict'
import type { Host } from './host.ts'
import type { Project } from './project.ts'
import type { Simulation } from './simulation.ts'
import { statusOf } from './status.ts'
import { day, hour } from './time.ts'

/** A host may wait for an hour before it passes a history on. The simulation's steps add to that time. */
const transferTime = 8 * hour
/** After this time without a disturbance, a host has thinned its repositories. */
const thinningTime = 3 * day
/** The diagnosis is slow, so an unchanged claim is checked only this often. */
const statusInterval = 6 * hour

export class Rules {
  readonly #simulation: Simulation
  /** When `status` has last made each claim. */
  readonly #claims = new Map<string, number>()
  /** Since when each host has had much room, by the true time. */
  readonly #roomySince = new Map<Host, number>()

  constructor(simulation: Simulation) {
    this.#simulation = simulation
  }

  check(): void {
    const { hosts, projects, time } = this.#simulation
    for (const host of hosts) {
      const free = this.checkDisk(host)
      if (free < host.diskSize / 2) this.#roomySince.delete(host)
      else if (!this.#roomySince.has(host)) this.#roomySince.set(host, time)
    }
    for (const project of projects) {
      const serials = new Map([...project.holders].map((host) => [host, host.serialsOf(project.set)]))
      this.#checkKept(project, new Set([...serials.values()].flat()))
      this.#checkPlaces(project, serials)
    }
  }

  /** An upload can pass the limit by the piece that it writes before the receiver looks again. @returns the free bytes */
  checkDisk(host: Host): number {
    const free = host.freeBytes
    assert.ok(free >= host.reserve / 2, `${host.name} has only ${Math.round(free / 1e6)} MB left`)
    return free
  }

  /** Call after each upload. @param failure '' for a success */
  checkUpload(project: Project, failure: string): void {
    const simulation = this.#simulation
    const { receiver, name } = project
    const { size, churn } = project.settings
    this.checkDisk(receiver)
    if (failure === '') {
      if (project.isRefused) simulation.count('uploads accepted again')
      if (project.settings.isModest && simulation.projects.some((each) => each.receiver === receiver && each.isRefused))
        simulation.count('modest uploads beside a refused project')
      project.isRefused = false
    }
    if (failure === '' || !receiver.isUp) return
    assert.match(failure, /is full/, `the upload of ${name} has failed: ${failure}`)
    project.isRefused = true
    simulation.count('refused uploads')
    assert.ok(
      !project.settings.isModest || receiver.otherBytes > 0,
      `other projects have stopped the backups of ${name}`,
    )
    // The settings suit the first receiver, and a later receiver may be too small for a single backup.
    const fits = Math.max(size, 1.5 * churn * project.load) < receiver.diskSize / 3
    assert.ok(!(fits && this.#isRoomy(receiver, 2 * hour)), `${receiver.name} has room, and refuses ${name}`)
    this.#requireStatus(project, /no room|is full|has failed/, `${receiver.name} refuses the uploads`)
  }

  #checkKept(project: Project, ids: Set<string>): void {
    const simulation = this.#simulation
    const { time } = simulation
    const { oracle, holders, name } = project
    const { rules, thinned } = named(name, () => oracle.check(ids, time))
    for (const rule of rules) simulation.count(`kept: ${rule}`)
    if (oracle.hasLied) simulation.count('checks after a lie')
    if ([...holders].some(({ clockError }) => clockError !== 0)) simulation.count('checks with a wrong clock')
    if (thinned) {
      simulation.count('checks with thinned backups')
      // The notice stays behind when another host becomes the receiver.
      if (project.receiver.isUp && time - project.handedOverAt > day) this.#requireStatus(project, /room/, thinned)
    }
    if (oracle.hasLied || ![...holders].every((host) => this.#isCalm(host, thinningTime))) return
    named(name, () => oracle.checkLimit(ids, time, project.extraClocks))
    simulation.count('checks of the limit')
  }

  #checkPlaces(project: Project, serials: Map<Host, string[]>): void {
    const simulation = this.#simulation
    const { owner, receiver, name, handedOverAt } = project
    const elsewhere = new Set([...serials].flatMap(([host, ids]) => (host === owner ? [] : ids)))
    const exposed = serials.get(owner)?.filter((id) => !elsewhere.has(id)) ?? []
    if (exposed.length === 0) {
      if (project.isExposed) simulation.count('histories on another host again')
      project.isExposed = false
      return
    }
    project.isExposed = true
    if (!owner.isUp) return
    simulation.count('checks with an exposed history')
    const fault = `only ${owner.name}, which has the data, has the backups ${exposed}`
    this.#requireStatus(project, /The copy on another host/, fault)
    const isDue =
      simulation.time - handedOverAt > transferTime &&
      [owner, receiver].every((host) => this.#isCalm(host, transferTime))
    const fits = this.#isRoomy(receiver, transferTime) && owner.bytesOf(project.set) < receiver.diskSize / 5
    assert.ok(!(isDue && fits), `${name}: ${fault}, although ${receiver.name} has room`)
  }

  #isCalm({ isUp, calmSince }: Host, duration: number): boolean {
    return isUp && this.#simulation.time - calmSince > duration
  }

  #isRoomy(host: Host, duration: number): boolean {
    const { time } = this.#simulation
    return host.freeBytes >= host.diskSize / 2 && time - (this.#roomySince.get(host) ?? time) > duration
  }

  #requireStatus(project: Project, expected: RegExp, fault: string): void {
    const { hosts, projects, time } = this.#simulation
    const reports = hosts.flatMap((host) => host.reports()).filter((each) => each.project === project.name)
    const kinds = reports.map(({ kind, target, notices = [] }) => [kind, target, notices.map((each) => each.kind)])
    const claim = `${project.name} ${project.epoch} ${expected} ${kinds}`
    if (time - (this.#claims.get(claim) ?? 0) < statusInterval) return
    this.#claims.set(claim, time)
    const { Status, Text = '' } = statusOf(hosts, projects, time).get(project.name) ?? {}
    const isSaid = (Status === 'warning' || Status === 'critical') && expected.test(Text)
    assert.ok(isSaid, `${project.name}: ${fault}, but status says: ${Status}, ${Text}`)
  }
}

function named<T>(name: string, check: () => T): T {
  try {
    return check()
  } catch (cause) {
    throw new Error(`${name}: ${(cause as Error).message}`, { cause })
  }
}

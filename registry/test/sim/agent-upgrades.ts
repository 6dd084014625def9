/**
 * The operator of a simulated cluster that gets another build, agent by agent, while the usual faults go on. Agents of the
 * released build know today's level, the others `nextFormat`. The operator also puts agents back to the released build,
 * forces members to leave, and asks for a
 * higher level at any time. When the level rises, faults happen between its first copy in a log and its application.
 *
 * The operator is careful in two points. No agent is put back while a request for a higher level may still have effect. And a
 * higher level is not asked for at an agent that does not know yet which build another one was put back to.
 */

import { knownFormat } from '../../src/agent/format-versions/agent-formats.ts'
import { Refused, TooNew } from '../../src/errors.ts'
import { newestFormat } from '../../src/format-versions.ts'
import type { Random } from '../../src/io/random.ts'
import type { Millis } from '../../src/model.ts'
import { healWithin } from './agent-faults.ts'
import { type Ledger, Violation } from './agent-ledger.ts'
import type { Agents, Life, Station } from './agents.ts'
import { nextFormat } from './next-format.ts'
import type { World } from './world.ts'

export interface UpgradePlan {
  /** The share of agents that begin with the released build. */
  released: number
  /** The average time between two steps of the operator. */
  pause: Millis
  /** Agents are also put back to the released build. */
  returns: boolean
  forcedLeaves: boolean
  /** Agents of the released build are away for long, are forced to leave, and come back. */
  absences: boolean
  /** Faults hit servers that are about to save the command that raises the level. */
  interrupted: boolean
  /** After the faults, agents of both builds have to agree before the last ones are upgraded. */
  mixedEnd: boolean
}

export function drawUpgradePlan(random: Random): UpgradePlan {
  return {
    released: random.pick([1, 1, 0.5])!,
    pause: random.pick([400, 1000, 3000])!,
    returns: random.chance(0.5),
    forcedLeaves: random.chance(0.5),
    absences: random.chance(0.6),
    interrupted: random.chance(0.7),
    mixedEnd: random.chance(0.3),
  }
}

interface UpgradesOptions {
  world: World
  agents: Agents
  ledger: Ledger
  random: Random
  plan: UpgradePlan
  fail: (error: Error) => void
  /** Returns the first disagreement between the agents. */
  missing: () => string | undefined
  /** Tells the agents each other's addresses. */
  introduce: () => void
  /** Runs the world while the condition holds. Resolves to whether it has ended. @throws the first violation */
  during: (condition: () => boolean, limit: Millis, step: Millis) => Promise<boolean>
}

interface LevelsAnswer {
  Level: number
  Agents: { Name: string; Level: number }[]
}

/** The operator's steps while there are agents of the released build; the next list is for when there are none. */
const stepsBefore = [
  'upgrade',
  'upgrade',
  'upgrade',
  'upgrade',
  'raise',
  'putBack',
  'forceLeave',
  'takeAway',
  'takeAway',
] as const
const stepsAfter = ['raise', 'raise', 'raise', 'putBack', 'forceLeave'] as const

/** After this, a request for a higher level is in the log or lost. */
const raiseTimeout: Millis = 20_000
/** The time within which the level rises, once all agents agree and know each other's next level. */
const raiseWithin: Millis = 5_000

export class Upgrades {
  readonly #options: UpgradesOptions
  #active = true
  #acting = false
  readonly #replacing = new Set<string>()
  /** Agents of the released build that have been away for long. */
  readonly #away = new Set<string>()
  /** Until then an unanswered request may get into the log; undefined: none was unanswered. */
  #unansweredUntil: Millis | undefined
  #writes = 0
  /** A server was about to save a higher level, so its data directory may refuse the released build. */
  readonly #touched = new Set<string>()
  /** How often an agent got another build. */
  replaced = 0

  constructor(options: UpgradesOptions) {
    this.#options = options
    const { agents, random, plan } = options
    for (const station of agents.stations.values()) {
      if (random.chance(plan.released)) station.formatMax = newestFormat
    }
    agents.defaultFormatMax = nextFormat
    agents.onLevelSaved = (name) => this.#interrupt(name)
    agents.mayRefuseStart = (station, error) => this.#isTooNew(station, error)
  }

  begin(): void {
    const { world, random, plan, fail } = this.#options
    world.after(random.fraction() * 2 * plan.pause, () => {
      if (!this.#active) return
      this.#acting = true
      this.#act()
        .finally(() => {
          this.#acting = false
          this.begin()
        })
        .catch(fail)
    })
  }

  /**
   * After the faults: upgrades the agents that are left, and raises the level.
   * @throws Violation when they do not agree, or the level does not rise in time
   */
  async finish(): Promise<void> {
    const { world, agents, ledger, random, plan, missing, introduce, during } = this.#options
    this.#active = false
    const isMixed = () => agents.running().some(({ formatMax }) => formatMax !== undefined)
    await during(() => this.#acting, healWithin, 50)
    if (plan.mixedEnd && ledger.model.level < nextFormat && isMixed()) {
      world.note('agents of both builds have to agree')
      await this.#expect(
        () => missing() === undefined,
        healWithin,
        () => `agents of two builds: ${missing()}`,
      )
    }
    for (const { name, formatMax } of random.shuffle([...agents.stations.values()])) {
      if (formatMax === undefined) continue
      await this.#expect(
        () => agents.station(name).life !== undefined,
        healWithin,
        () => `${name} does not start`,
      )
      void this.#replace(name, undefined)
      if (random.chance(0.5)) await during(() => this.#replacing.size > 0, healWithin, 50)
    }
    await during(() => this.#replacing.size > 0, healWithin, 50)
    introduce()
    const agreed = random.chance(0.5)
    // Gossip leaves out a member now and then, which learns from the next exchange of tables what the others know.
    const knows = ({ agent }: Life) =>
      agent.members('lan').every(({ status, tags }) => status !== 'alive' || knownFormat(tags) === nextFormat)
    const isKnown = () => agents.running().every(({ life }) => knows(life))
    if (agreed)
      await this.#expect(
        () => missing() === undefined && isKnown(),
        healWithin,
        () => `all upgraded: ${missing() ?? 'not all know it'}`,
      )
    const within = agreed ? raiseWithin : healWithin
    const end = world.now + within
    let answer = ''
    while (ledger.model.level < nextFormat) {
      const name = random.pick(agents.running())?.name
      if (name !== undefined) {
        let done = false
        void this.#raise(name).then((said) => {
          answer = said
          done = true
        })
        await during(() => !done, healWithin, 10)
      }
      if (world.now > end) throw new Violation(`all know level ${nextFormat}, and it does not rise: ${answer}`)
      await during(() => ledger.model.level < nextFormat, 500, 10)
    }
  }

  async #expect(condition: () => boolean, within: Millis, complaint: () => string): Promise<void> {
    if (await this.#options.during(() => !condition(), within, 100)) return
    throw new Violation(`after ${within} ms: ${complaint()}`)
  }

  async #act(): Promise<void> {
    const { agents, random, plan } = this.#options
    const running = agents.running()
    const released = running.filter(({ formatMax }) => formatMax !== undefined)
    const present = random.pick(running.filter(({ formatMax }) => formatMax === undefined))?.name
    const former = random.pick(released)?.name
    const step = random.pick(released.length > 0 ? stepsBefore : stepsAfter)!
    if (step === 'upgrade' && former !== undefined) await this.#replace(former, undefined)
    else if (step === 'takeAway' && former !== undefined && plan.absences) this.#takeAway(former)
    else if (step === 'forceLeave' && plan.forcedLeaves) this.#forceLeave()
    else if (step === 'raise' && present !== undefined) {
      if ((await this.#levels(present)) !== undefined) await this.#raise(present)
    } else if (step === 'putBack' && present !== undefined && plan.returns) {
      if (await this.#mayPutBack(present)) await this.#replace(present, newestFormat)
    }
  }

  /** Stops an agent and starts the other build on its data directory. */
  async #replace(name: string, formatMax: Station['formatMax']): Promise<void> {
    const { world, agents, random } = this.#options
    if (this.#replacing.has(name)) return
    this.#replacing.add(name)
    if (random.chance(0.8)) await agents.stop(name)
    else agents.down(name, true)
    // It may have been restarted by someone else already.
    if (!agents.isUp(name)) {
      agents.station(name).formatMax = formatMax
      this.replaced++
      world.note(`${name} gets the ${formatMax === undefined ? 'new' : 'released'} build`)
      await world.sleep(random.pick([10, 300, 2000])!)
      this.#restart(name)
    }
    this.#replacing.delete(name)
  }

  #restart(name: string): void {
    const { agents } = this.#options
    if (!agents.isUp(name)) agents.start(name)
  }

  /** The agent's answer about levels; undefined when it does not answer, or does not know the others' builds yet. */
  async #levels(name: string): Promise<LevelsAnswer | undefined> {
    const { agents } = this.#options
    const answer = await agents.request(name, 'GET', '/v1/rollcall/levels')
    if (answer?.status !== 200) return undefined
    const levels = JSON.parse(answer.text) as LevelsAnswer
    const known = new Map(levels.Agents.map(({ Name, Level: FormatVersion }) => [Name, FormatVersion]))
    const isTrue = [...agents.stations.values()].every(
      (station) =>
        this.#replacing.size === 0 && (station.formatMax === undefined || known.get(station.name) !== nextFormat),
    )
    return isTrue ? levels : undefined
  }

  /** Whether the format level is the initial level, and neither a pending request nor the leader of a new cluster can raise it. */
  async #mayPutBack(name: string): Promise<boolean> {
    const { world, agents } = this.#options
    if (agents.station(name).life?.store.autopilot() === undefined) return false
    if (this.#unansweredUntil !== undefined) {
      if (world.now < this.#unansweredUntil) return false
      // Whatever was in a log before this write is applied before it, or never.
      const { status } = (await agents.request(name, 'PUT', '/v1/kv/operator', `operator ${this.#writes++}`)) ?? {}
      if (status !== 200) return false
    }
    const levels = await this.#levels(name)
    if (levels?.Level !== newestFormat) return false
    this.#unansweredUntil = undefined
    return true
  }

  /** Resolves to the answer. */
  async #raise(name: string): Promise<string> {
    const { world, agents, ledger } = this.#options
    const answer = await agents.request(name, 'PUT', '/v1/rollcall/levels/raise')
    const isRefused = answer?.error instanceof Refused
    if (answer?.status !== 200 && !isRefused) this.#unansweredUntil = world.now + raiseTimeout
    const said = answer === undefined ? 'no answer' : `${answer.status} ${answer.text}`
    world.note(`a higher level is asked for at ${name}: ${said}`)
    if (answer?.status === 200 && ledger.model.level < JSON.parse(answer.text).Level) {
      throw new Violation(`${name} answers ${answer.text}, and the cluster is at level ${ledger.model.level}`)
    }
    return said
  }

  /** A member that another one believes to have failed. */
  #forceLeave(wanted?: string): void {
    const { world, agents, random } = this.#options
    const at = random.pick(agents.running())
    const failed =
      at?.life.agent.members('lan').flatMap(({ name, status }) => (status === 'failed' ? [name] : [])) ?? []
    const name = wanted ?? random.pick(failed)
    if (at === undefined || name === undefined || !failed.includes(name)) return
    world.note(`${name} is forced to leave at ${at.name}`)
    at.life.agent.forceLeave(name, false).catch(() => {})
  }

  #takeAway(name: string): void {
    const { world, agents, random } = this.#options
    world.note(`${name} is away`)
    agents.down(name, true)
    agents.station(name).gone = 'dead'
    for (const after of [5000, 7000, 9000, 12_000])
      world.after(after, () => this.#active && this.#away.has(name) && this.#forceLeave(name))
    this.#away.add(name)
    world.after(random.between(8000, 30_000), () => this.#comeBack(name))
  }

  #comeBack(name: string): void {
    if (!this.#away.delete(name) || !this.#active) return
    this.#options.world.note(`${name} is back`)
    this.#restart(name)
  }

  /** The server is about to save the command that raises the level. */
  #interrupt(name: string): void {
    const { world, agents, random, plan } = this.#options
    this.#touched.add(name)
    if (!plan.interrupted || !this.#active) return
    for (const each of this.#away)
      if (random.chance(0.5)) world.after(random.fraction() * 20, () => this.#comeBack(each))
    const place = world.nodes.get(name)!
    const { life } = place
    const crash = () => {
      if (!this.#active || place.life !== life || !agents.isUp(name)) return
      world.note(`${name} loses power while the level rises`)
      agents.down(name, random.chance(0.3))
      world.after(random.pick([1, 100, 1000, 8000])!, () => this.#active && this.#restart(name))
    }
    switch (random.pick(['write', 'write', 'crash', 'cut', 'full', 'pause', 'slow', 'none', 'none'] as const)) {
      case 'write':
        place.atDisk = crash
        return
      case 'crash':
        world.after(random.fraction() * random.pick([2, 20, 200])!, crash)
        return
      case 'cut':
        world.note(`${name} is cut off while the level rises`)
        world.network.partition([[name], [...agents.stations.keys()].filter((other) => other !== name)])
        world.after(random.between(1500, 8000), () => world.network.heal())
        return
      case 'full':
        world.note(`the disk of ${name} is full while the level rises`)
        place.disk.room = random.pick([0, 200])!
        world.after(random.pick([300, 5000])!, () => {
          place.disk.room = Number.POSITIVE_INFINITY
          if (this.#active) this.#restart(name)
        })
        return
      case 'slow':
        // Nothing is committed meanwhile.
        for (const other of [...world.nodes.values()].filter((each) => each !== place)) {
          const { diskFaults } = other
          other.diskFaults = { ...diskFaults, delayMin: 300, delayMax: 1500 }
          world.after(random.between(500, 5000), () => {
            if (this.#active) other.diskFaults = diskFaults
          })
        }
        return
      case 'pause':
        place.pausedUntil = world.now + random.pick([300, 3000, 10_000])!
        return
      default:
        return
    }
  }

  /** The data directory refuses the released build: the operator starts the new one again. */
  #isTooNew(station: Station, error: Error): boolean {
    if (station.formatMax === undefined || !(error instanceof TooNew) || !this.#touched.has(station.name)) return false
    station.formatMax = undefined
    return true
  }
}

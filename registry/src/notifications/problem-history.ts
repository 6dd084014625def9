/**
 * Decides when a problem is reported. A short one is not: a container that restarts within the pause is not worth a
 * message. A flapping one is reported once; the more often it returns, the longer it must stay away to count as over.
 *
 * Every agent that may send messages keeps this history, so a new leader knows how long each problem has lasted.
 */
import { plannedWorkId } from '../api/plugin/planned-work.ts'
import type { Millis } from '../model.ts'
import type { NotificationState, ProblemChange, ReportedProblem } from './notification-state.ts'

export interface Moment {
  now: Millis
  /** The wall-clock time. */
  wall: Millis
}

interface Episode {
  problem: ReportedProblem
  /** When the problem began: by the monotonic clock here, by the wall clock in the next field. */
  since: Millis
  sinceWall: Millis
  isThere: boolean
  /** The problem is listed now. A present one that is not listed is part of a larger one. */
  isListed: boolean
  /** When the problem last appeared or disappeared. */
  changed: Millis
  /** When its status last changed. */
  statusSince: Millis
  /** How often the problem has appeared since `since`. */
  comings: number
  /** How often its end was reported lately. */
  ends: number
  /** Its end was reported. */
  isOver: boolean
  /** Whether the cluster had reported the problem, at the last comparison. */
  wasReported: boolean
  /** Another agent does not see the problem, and has reported it as over. */
  isDisputed: boolean
}

/** An agent's place among the senders, and which problems it may report. */
export interface Turn {
  /** How much longer this agent waits than the first one in turn, which may have no receiver or not reach it. */
  delay: Millis
  /** The first agent in turn. As long as it is the first, it also ends the problems that it has reported. */
  first?: string
  /** Whether this agent may report a new problem. Default: all. */
  mayReport?: (id: string) => boolean
}

/** A problem that appears this many times within a short time is reported, although each was short. */
const flapping = 4
/** The longest time that a problem has to stay away, and how long its ends are remembered. */
const calmMax: Millis = 3_600_000

export class ProblemHistory {
  readonly #node: string
  readonly #episodes = new Map<string, Episode>()

  /** @param node this agent, as `by` names it */
  constructor(node: string) {
    this.#node = node
  }

  /**
   * Records the current problems.
   * @param isCovered whether a problem that is not listed may be there all the same, behind a greater one
   */
  observe({ now, wall }: Moment, problems: readonly ReportedProblem[], isCovered: (id: string) => boolean): void {
    const listed = new Set(problems.map(({ id }) => id))
    for (const problem of problems) {
      const known = this.#episodes.get(problem.id)
      if (known === undefined || known.isOver) {
        this.#begin(now, wall, problem, known?.ends ?? 0)
        continue
      }
      if (!known.isThere) {
        known.comings++
        known.changed = now
      } else if (!known.isListed && !known.wasReported) {
        // The problem that covered this one has ended, and this one usually follows soon.
        known.changed = now
      }
      if (known.problem.status !== problem.status) known.statusSince = now
      Object.assign(known, { problem, isThere: true, isListed: true })
    }
    for (const [id, episode] of this.#episodes) {
      if (listed.has(id)) continue
      episode.isListed = false
      if (isCovered(id)) {
        episode.isThere = !episode.isOver
      } else if (episode.isThere) {
        episode.isThere = false
        episode.changed = now
      }
    }
  }

  /**
   * The news to report; changes no state.
   * @param open the problems that the cluster has reported
   * @param usualPause how long a problem has to last, or to be gone, before that is reported
   */
  news(
    { now, wall }: Moment,
    open: NotificationState['open'],
    usualPause: Millis,
    { delay, first, mayReport = () => true }: Turn,
  ): ProblemChange[] {
    this.#compare(now, open)
    const due: ProblemChange[] = []
    /** These are added when a message is sent anyway. */
    const soon: ProblemChange[] = []
    for (const [id, episode] of this.#episodes) {
      const reported = Object.hasOwn(open, id) ? open[id] : undefined
      const pause = id === plannedWorkId ? 0 : usualPause
      const { isListed, isThere, changed, statusSince, comings, isDisputed } = episode
      if (isListed && mayReport(id) && isNewTo(reported, episode)) {
        if (isDisputed && delay > 0) continue
        const lasted = now - (reported === undefined ? changed : statusSince) - delay
        const isFlapping = reported === undefined && comings >= flapping && now - episode.since >= pause + delay
        if (lasted >= pause || isFlapping) due.push(changeOf(episode))
        else if (lasted >= pause / 2) soon.push(changeOf(episode))
      } else if (reported !== undefined && !isThere) {
        if (delay > 0 && reported.by === first) continue
        const gone = now - changed
        // The clock may have been changed since. The agent that reported the problem knows better.
        const until =
          reported.since === episode.sinceWall
            ? reported.since + changed - episode.since
            : Math.max(reported.since, wall - gone)
        const news = { ...changeOf(episode), state: 'over' as const, since: reported.since, until }
        const waited = gone - (reported.by === this.#node ? 0 : delay)
        if (waited >= calm(episode, pause)) due.push(news)
        else if (waited >= calm(episode, pause) / 2) soon.push(news)
      } else if (reported === undefined && !isThere && now - changed >= (episode.ends === 0 ? pause : calmMax)) {
        this.#episodes.delete(id)
      }
    }
    return due.length === 0 ? [] : [...due, ...soon]
  }

  /** Updates the history from the problems that this or another agent has reported. */
  #compare(now: Millis, open: NotificationState['open']): void {
    for (const [id, episode] of this.#episodes) {
      const isReported = Object.hasOwn(open, id)
      if (episode.wasReported && !isReported) {
        episode.ends++
        episode.isOver = !episode.isThere
        episode.isDisputed = episode.isThere
        episode.comings = 1
      }
      episode.wasReported = isReported
    }
    for (const [id, { since, status, title, detail }] of Object.entries(open)) {
      if (this.#episodes.has(id)) continue
      // This agent has never seen it, so it may be over.
      this.#begin(now, since, { id, status, title, detail }, 0)
      const absent = { isThere: false, isListed: false, comings: 0, wasReported: true }
      Object.assign(this.#episodes.get(id) as Episode, absent)
    }
  }

  #begin(now: Millis, wall: Millis, problem: ReportedProblem, ends: number): void {
    this.#episodes.set(problem.id, {
      problem,
      since: now,
      sinceWall: wall,
      isThere: true,
      isListed: true,
      changed: now,
      statusSince: now,
      comings: 1,
      ends,
      isOver: false,
      wasReported: false,
      isDisputed: false,
    })
  }
}

/** Whether the problem was not reported yet, or has become worse since. */
const isNewTo = (reported: { status: string } | undefined, { problem }: Episode) =>
  reported === undefined || (reported.status === 'warning' && problem.status === 'critical')

const calm = ({ ends }: Episode, pause: Millis) => Math.min(Math.max(calmMax, pause), pause * 2 ** ends)

function changeOf({ problem, sinceWall, comings }: Episode): ProblemChange {
  return { ...problem, state: 'new', since: sinceWall, times: comings }
}

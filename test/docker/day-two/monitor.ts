/** Runs monitor-process.ts, and reads what it has observed. The process writes to a file, because tests block while they run commands. */
import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Hosts, names, root, until } from '../hosts.ts'
import type { Observation } from './monitor-process.ts'

const port = 9980
export const webhook = `http://10.0.77.1:${port}/`

type Observed<Kind> = Extract<Observation, { kind: Kind }>[]

export interface Timeline {
  /** In the order in which they began. */
  visits: Observed<'visit'>
  failures: Observed<'visit'>
  statuses: Observed<'status'>
  /** The notifications that report a new problem. A notification that was delivered twice counts once. */
  alerts: Observed<'notification'>
  /** The ids of the problems that were reported and are not reported as resolved. */
  unresolved: string[]
}

export class Monitor {
  readonly #hosts: Hosts
  readonly #file: string
  #process: ChildProcess | undefined

  constructor(hosts: Hosts) {
    this.#hosts = hosts
    this.#file = join(hosts.disk('host1'), '../observations')
  }

  start(token: string): void {
    const output = openSync(this.#file, 'w')
    const program = [process.execPath, join(root, 'test/docker/day-two/monitor-process.ts'), `${port}`, token]
    this.#process = spawn('ip', ['netns', 'exec', `${this.#hosts.set}-switch`, ...program], {
      stdio: ['ignore', output, 'inherit'],
    })
    closeSync(output)
  }

  stop(): void {
    this.#process?.kill()
  }

  since(start: number): Timeline {
    const lines = readFileSync(this.#file, 'utf8').split('\n').slice(0, -1)
    const all = lines.map((line): Observation => JSON.parse(line)).filter(({ at }) => at >= start)
    const visits = all.filter((each) => each.kind === 'visit').sort((a, b) => a.at - b.at)
    const received = all.filter((each) => each.kind === 'notification')
    const notifications = [...new Map(received.map((each) => [each.ID, each])).values()]
    const states = new Map(notifications.flatMap(({ Problems }) => Problems.map(({ ID, State }) => [ID, State])))
    return {
      visits,
      failures: visits.filter(({ outcome }) => outcome !== '200'),
      statuses: all.filter((each) => each.kind === 'status'),
      alerts: notifications.filter(({ Problems }) => Problems.some(({ State }) => State === 'new')),
      unresolved: [...states].filter(([, state]) => state === 'new').map(([id]) => id),
    }
  }

  /** Waits until that many further visits have ended. */
  async untilVisits(count: number): Promise<void> {
    const now = Date.now()
    await until(`${count} further visits`, () => this.since(now).visits.length >= count)
  }

  /** Waits until the site works, no agent reports a problem, and every reported problem is reported as resolved. */
  async untilHealthy(): Promise<void> {
    const now = Date.now()
    await until('the site works and no problem is left', () => {
      const { visits, statuses } = this.since(now)
      const latest = names.map((name) => statuses.findLast(({ host }) => host === name))
      const remaining = [
        ...visits.slice(-10).flatMap(({ outcome }) => (outcome === '200' ? [] : [outcome])),
        ...latest.flatMap((status) => status?.problems.map(problemText) ?? ['an agent does not respond']),
        ...this.since(0).unresolved,
      ]
      if (remaining.length > 0) throw new Error([...new Set(remaining)].join('\n'))
      return visits.length >= 10
    })
  }
}

export const problemText = ({ Title, Detail }: { Title: string; Detail: string }): string => `${Title}. ${Detail}`

/** Counts the names that project containers ask for in vain, as notices. The notices change rarely, because each change is a write. */
import { failedLookupNotice, qualifiedName, type ReportedContainer } from 'registry/container-reports'
import type { Millis } from 'registry/model'
import type { Notice } from 'registry/notices'
import { gracePeriod } from './container-history.ts'

/** A longer pause between two queries ends a series of failures. */
const pauseMax: Millis = 70_000
const forgottenAfter: Millis = 3_600_000
const namesMax = 20
const clientsMax = 3

interface Failures {
  project: string
  name: string
  /** The wall-clock time of the first failure. */
  since: Millis
  times: number
  clients: Set<string>
  series: { first: Millis; last: Millis }
}

export class FailedLookups {
  readonly #failures = new Map<string, Failures>()

  /** @param name a service of the client's project, or else the name in the query */
  record(client: { project: string; name: string }, name: string, now: Millis, wall: Millis): void {
    const { project } = client
    const key = `${project}/${name}`
    const failures = this.#failures.get(key) ?? {
      project,
      name,
      since: wall,
      times: 0,
      clients: new Set(),
      series: { first: now, last: now },
    }
    if (!this.#failures.has(key) && this.#failures.size >= namesMax) return
    this.#failures.set(key, failures)
    failures.times++
    if (failures.clients.size < clientsMax) failures.clients.add(client.name)
    failures.series = { first: now - failures.series.last > pauseMax ? now : failures.series.first, last: now }
  }

  forget(project: string, service: string): void {
    this.#failures.delete(`${project}/${service.toLowerCase()}`)
  }

  /** @param containers this host's report */
  notices(containers: readonly ReportedContainer[], now: Millis): Notice[] {
    // Docker answers for these services itself.
    for (const { project, service, state } of containers) if (state === 'running') this.forget(project, service)
    return [...this.#failures].flatMap(([subject, { project, name, since, times, clients, series }]) => {
      const askers = containers.filter((each) => each.project === project && clients.has(each.name))
      if (askers.length === 0 || now - series.last > forgottenAfter) {
        this.#failures.delete(subject)
        return []
      }
      // Programs try many names that never exist, such as those of cloud metadata servers.
      const isNeeded = askers.some(
        ({ state, dependencies }) =>
          state !== 'exited' && dependencies.some(({ service }) => service.toLowerCase() === name),
      )
      const persistent = String(isNeeded && series.last - series.first >= gracePeriod && now - series.last <= pauseMax)
      const facts = {
        project,
        name,
        clients: [...clients].sort().join(' '),
        times: '1'.padEnd(String(times).length, '0'),
        persistent,
      }
      return {
        kind: failedLookupNotice,
        subject,
        service: qualifiedName({ project, service: name }),
        reason: '',
        since,
        facts,
      }
    })
  }
}

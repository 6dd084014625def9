/** Sends reports of project containers to real agents and repeats them before they expire, as `registrator network` does. */
import { type ReportedContainer, reportLease } from '../../src/api/container-reports.ts'
import type { Host } from '../processes/cluster.ts'
import { reportCommand } from './sample-projects.ts'

export class ProjectReporter {
  readonly #timers = new Map<Host, NodeJS.Timeout>()

  async report(host: Host, containers: readonly ReportedContainer[], token = ''): Promise<void> {
    const { projects } = reportCommand(host.name, containers)
    const path = `/v1/rollcall/container-report${token && `?token=${token}`}`
    const send = () => host.http('PUT', path, JSON.stringify({ projects, containers }))
    clearInterval(this.#timers.get(host))
    // Tests stop and restart agents, so a repetition may fail.
    this.#timers.set(
      host,
      setInterval(() => host.runs && send().catch(() => {}), reportLease / 10),
    )
    await send()
  }

  stop(): void {
    for (const timer of this.#timers.values()) clearInterval(timer)
  }
}

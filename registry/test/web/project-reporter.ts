/** Sends reports and samples of project containers to real agents and repeats them before they expire, as a Docker host does. */

import { type ReportedContainer, reportLease } from '../../src/api/container-reports.ts'
import { sampleLimits } from '../../src/api/resources.ts'
import type { Host } from '../processes/cluster.ts'
import { containerUsage, resourceSample } from '../resource-samples.ts'
import { reportCommand } from './sample-projects.ts'

export class ProjectReporter {
  readonly #timers = new Map<Host, NodeJS.Timeout>()

  async report(host: Host, containers: readonly ReportedContainer[], token = ''): Promise<void> {
    const { projects } = reportCommand(host.name, containers)
    const Containers = containers
      .filter(({ name }) => /^\w[\w.-]*$/.test(name))
      .slice(0, sampleLimits.containers)
      .map(({ name, project, service }) =>
        containerUsage(service, { Name: name, Project: project, Volumes: ['blog_pgdata'] }),
      )
    const put = (path: string, body: object) =>
      host.http('PUT', `/v1/rollcall/${path}${token && `?token=${token}`}`, JSON.stringify(body))
    const send = async () => {
      await put('container-report', { projects, containers })
      await put('resource-sample', resourceSample({ Containers }))
    }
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

/** The metrics of multi-host projects. They are computed for each request, from the projects that its token may read. */
import type { ProjectBackupShape, ProjectShape } from '../../../api/project-shapes.ts'
import { parseRfc3339 } from '../../../formats/go-time.ts'
import type { NamedSeries } from './prometheus-page.ts'

const projectMetrics = {
  project_problem: '1 if the project has a problem or a container in an unknown state, otherwise 0.',
  project_service_ready_containers:
    'Containers of the service that are running, and healthy if they have a health check.',
  project_service_problem: '1 if the service has a problem or a container in an unknown state, otherwise 0.',
  project_container_state: "1 for each container. The labels have Docker's state, or unknown, and its health status.",
  project_container_restarts: 'How often Docker has restarted the container since it was last started by hand.',
  project_backup_timestamp_seconds: "The time of the service's newest backup at the target, or 0 if there is none.",
  project_backup_verified_timestamp_seconds: 'When the repository at the target was last found intact, or 0.',
  project_backup_failed: '1 if the last backup to the target or its last verification failed, otherwise 0.',
} as const

export function projectFamilies(all: readonly ProjectShape[]): NamedSeries[] {
  const projects = all.filter(({ Clone }) => Clone === undefined)
  const problems = projects.map(({ Name: project, Status, Problems = [] }) =>
    gauge('project_problem', { project }, Number(Problems.length > 0 || Status === 'unknown')),
  )
  const details = projects.flatMap(({ Name: project, Services }) =>
    Services.flatMap(({ Name: service, Ready, Problem, Containers, Backup }) => [
      ...(Backup?.Targets.flatMap((target) => backupGauges({ project, service }, target)) ?? []),
      gauge('project_service_ready_containers', { project, service }, Ready),
      gauge('project_service_problem', { project, service }, Number(Problem)),
      ...Containers.filter(({ OneOff }) => !OneOff).flatMap(
        ({ Host: host, Name: container, State, Health, Restarts }) => [
          gauge('project_container_state', { project, service, host, container, state: State, health: Health }, 1),
          gauge('project_container_restarts', { project, service, host, container }, Restarts),
        ],
      ),
    ]),
  )
  return [...problems, ...details]
}

function backupGauges(
  service: Record<string, string>,
  { Name: target, DataHost, At, VerifiedAt, Failure }: ProjectBackupShape['Targets'][number],
): NamedSeries[] {
  const labels = { ...service, target, ...(DataHost && { host: DataHost }) }
  const seconds = (time: string): number => Math.floor((parseRfc3339(time) ?? 0) / 1000)
  return [
    gauge('project_backup_timestamp_seconds', labels, seconds(At)),
    gauge('project_backup_verified_timestamp_seconds', labels, seconds(VerifiedAt)),
    gauge('project_backup_failed', labels, Number(Failure !== '')),
  ]
}

function gauge(key: keyof typeof projectMetrics, labels: Record<string, string>, value: number): NamedSeries {
  const name = `rollcall_${key}`
  return { name, help: projectMetrics[key], labels, factor: 1, series: { type: 'gauge', name, labels, value } }
}

/** Finds the scheduled jobs that differ from the Compose file, and that Compose would leave as they are. Changes nothing. */
import { injectedContentOf, injectedFilesOf } from 'rollcall-core/engine/injected-files'
import { messageOf } from 'rollcall-core/model/errors'
import { hasSchedule, isJobTemplate } from 'rollcall-core/model/jobs/job-labels'
import type { HostContainer } from 'rollcall-core/model/observed-record'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { injectedSecretsOf, notesIn } from 'rollcall-core/model/service-notes'
import { describeChanges } from '../../model/service-changes.ts'
import type { Resources } from '../../resources/resources.ts'
import { serviceOf } from '../backups/backed-up-data.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import type { ProjectModel } from '../projects/project-planner.ts'
import { containersOf } from '../projects/project-state.ts'
import { previewChanges } from '../revisions/preview.ts'

const jobContainersOf = ({ state }: LockedProject): HostContainer[] =>
  containersOf(state).filter(({ container }) => isJobTemplate(container.Labels))

/** Compose's hash does not cover the contents of secrets and configs. @returns the IDs of the containers that Compose must recreate */
export async function containersWithOldSecrets(
  deployment: LockedProject,
  project: ComposeProject,
  services: readonly string[],
): Promise<string[]> {
  const ids: string[] = []
  for (const each of jobContainersOf(deployment)) {
    const service = serviceOf(each.container)
    if (!services.includes(service)) continue
    if ((await changedSecrets(deployment, project, each)).length > 0) ids.push(each.container.Id)
    for (const { content, environment } of injectedSecretsOf(project, service).values())
      if (content === undefined && environment)
        deployment.warnEachTime(
          `only Compose knows the variable ${environment} of the job ${service}. After a change, run "docker rollcall compose up -d --force-recreate ${service}".`,
        )
  }
  return ids
}

/** Call after a successful `up`. @param updated the services that Compose has brought up to date */
export async function warnOfJobsLeftBehind(
  resources: Resources,
  deployment: LockedProject,
  model: ProjectModel,
  updated: readonly string[],
): Promise<void> {
  const { state } = deployment
  const { project } = model
  // A service for `compose run` often has a profile, which keeps `up` from creating its container.
  for (const [name, { labels, profiles: [profile] = [] }] of Object.entries(project.services)) {
    const isDeployed = state.record.scheduledJobs?.[name] !== undefined || containersOf(state, name).length > 0
    if (profile !== undefined && hasSchedule(labels) && !isDeployed)
      deployment.warnEachTime(
        `the job ${name} is in the profile ${profile}, and is not deployed. To schedule the job, remove the profile, or run "docker rollcall compose up -d ${name}".`,
      )
  }
  for (const each of jobContainersOf(deployment)) {
    const service = serviceOf(each.container)
    if (updated.includes(service) || !(service in project.services)) continue
    const changes = await differencesOf(resources, deployment, model, each).catch((error) => [
      `the comparison has failed: ${messageOf(error)}`,
    ])
    if (changes.length > 0)
      deployment.warnEachTime(
        `the job ${service} differs from the Compose file (${changes.join('; ')}), and keeps its deployed version. To update the job, run "docker rollcall compose up -d ${service}".`,
      )
  }
}

async function differencesOf(
  resources: Resources,
  deployment: LockedProject,
  model: ProjectModel,
  job: HostContainer,
): Promise<string[]> {
  const { host, container } = job
  const placed = { [serviceOf(container)]: { host, replicas: { 1: host }, reason: '' } }
  const input = { ...model, state: deployment.state, placed, removesOrphans: false, configHashes: async () => ({}) }
  const changes = (await previewChanges(resources, input)).services.flatMap(describeChanges)
  const secrets = await changedSecrets(deployment, model.project, job)
  return secrets.length > 0 ? [...changes, `secrets: ${secrets.join(', ')} changed`] : changes
}

/** @returns the paths in the container */
async function changedSecrets(
  deployment: LockedProject,
  project: ComposeProject,
  { host, container }: HostContainer,
): Promise<string[]> {
  const service = serviceOf(container)
  const wanted = [...injectedSecretsOf(project, service)].filter(([, { content }]) => content !== undefined)
  if (wanted.length === 0) return []
  const files = await injectedFilesOf(deployment.reachableHost(host, service).engine, container)
  const present = new Map<string, string>()
  for (const file of files) present.set(file.path, (await injectedContentOf(file)).toString())
  const { injectedPaths = [] } = notesIn(container.Labels) ?? {}
  // An empty secret has no file.
  const isCurrent = (path: string, content: string | undefined): boolean =>
    content === '' ? !injectedPaths.includes(path) : present.get(path) === content
  return wanted.flatMap(([path, { content }]) => (isCurrent(path, content) ? [] : path))
}

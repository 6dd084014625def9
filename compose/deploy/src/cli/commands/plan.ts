/** `docker rollcall plan [COMPOSE OPTIONS] [SERVICE...]`: shows where each service would run and why. Changes nothing. */
import { print } from 'registrator/print'
import type { Cluster } from '../../engine/cluster.ts'
import type { Placement } from '../../model/placement/placement.ts'
import { unsupportedKeys } from '../../model/placement/unsupported.ts'
import { updatePolicies } from '../../model/update-policy.ts'
import { ProjectPlanner } from '../../operations/projects/project-planner.ts'
import { observeProject } from '../../operations/projects/project-state.ts'
import {
  disagreementOf,
  imagesOfService,
  type PlannedProject,
  plannedVersion,
} from '../../resources/images/project-images.ts'
import { type Resources, resourcesOf } from '../../resources/resources.ts'
import { parseComposeArguments } from './compose-arguments.ts'
import { type LocalProject, readInput, readLocalProject } from './local-project.ts'
import { withoutPipes } from './piped-files.ts'
import { planTable, updateTable } from './tables.ts'

/** Exits with status 1 if `up` would be refused. */
export async function plan(cluster: Cluster, args: string[]): Promise<number> {
  const given = parseComposeArguments(await withoutPipes(args))
  const parsed = { ...given, command: 'up', operands: [given.command, ...given.operands].filter(Boolean) }
  const local = await readLocalProject(parsed, await readInput(parsed))
  const unknown = parsed.operands.find((name) => !(name in local.project.services))
  if (unknown !== undefined) {
    cluster.log(
      `Error: project ${local.project.name} has no service ${JSON.stringify(unknown)}. Its services are ${Object.keys(local.project.services).join(', ')}.`,
    )
    return 2
  }
  const { table, warnings, errors } = await previewProject(resourcesOf(cluster), local)
  print(table)
  for (const warning of warnings) cluster.log(`Warning: ${warning}`)
  for (const error of errors) cluster.log(`Error: ${error}`)
  return errors.length > 0 ? 1 : 0
}

/** The plan for the services that the command may change, and the reasons why the command would be refused. */
export async function previewProject(
  resources: Resources,
  local: LocalProject,
): Promise<{ table: string; warnings: string[]; errors: string[] }> {
  const { services, conflicts, warnings, anonymousVolumes } = await planProject(resources, local)
  const selected = <T>(all: Record<string, T>): Record<string, T> =>
    Object.fromEntries(Object.entries(all).filter(([name]) => local.services.includes(name)))
  const usedHosts = Object.values(selected(services)).flatMap(({ replicas }) => Object.values(replicas))
  const errors = [
    ...unsupportedKeys({ ...local.project, services: selected(local.project.services) }),
    ...conflicts
      .filter((conflict) => conflict.services.some((name) => local.services.includes(name)))
      .map(({ message }) => message),
    ...resources.hosts.all.flatMap(
      (host) => (usedHosts.includes(host.name) && resources.hosts.failureOf(host)?.message) || [],
    ),
  ]
  const policies = selected(updatePolicies({ ...local, anonymousVolumes }))
  const tables = [planTable(selected(services)), ...(Object.keys(policies).length > 0 ? [updateTable(policies)] : [])]
  const hosts = Object.entries(selected(services)).map(([name, { host, replicas }]) => [
    name,
    [host, ...Object.values(replicas)],
  ])
  const versions = await versionWarnings(resources, { project: local.project, hosts: Object.fromEntries(hosts) })
  return { table: tables.join('\n\n'), warnings: [...warnings, ...versions], errors }
}

async function versionWarnings({ images, records }: Resources, planned: PlannedProject): Promise<string[]> {
  const names = new Set(Object.keys(planned.hosts).flatMap((service) => imagesOfService(planned.project, service)))
  const warnings = [...names].map(async (name) => {
    const facts = await images.versions.facts(name)
    return disagreementOf(facts, await plannedVersion(records, facts, planned), planned.project.name) ?? []
  })
  return (await Promise.all(warnings)).flat()
}

export async function planProject(
  resources: Resources,
  local: LocalProject,
): Promise<Placement & { anonymousVolumes: string[] }> {
  const { name } = local.project
  const state = await observeProject(resources, name, await resources.records.project(name))
  const planner = new ProjectPlanner(resources, state)
  return { ...(await planner.place(local)), anonymousVolumes: planner.servicesWithAnonymousVolumes() }
}

/** `docker rollcall plan [COMPOSE OPTIONS] [SERVICE...]`: shows where each service would run, and what `up` would change. Changes nothing. */

import { print } from 'registrator/print'
import { newPortWarnings } from 'rollcall-core/model/placement/following-ports'
import type { Placement } from 'rollcall-core/model/placement/placement-shapes'
import { describeRevision } from 'rollcall-core/model/revision'
import type { Cluster } from '../../engine/cluster.ts'
import { dataSettingsOf } from '../../model/data-settings.ts'
import { unsupportedKeys } from '../../model/placement/unsupported.ts'
import { withContinuedBackups } from '../../model/protection/continued-backups.ts'
import { ignoredSettingWarnings } from '../../model/settings/ignored-settings.ts'
import type { UpdatePolicy } from '../../model/update-policy.ts'
import { updatePolicies } from '../../model/update-policy.ts'
import { backupObstacles } from '../../operations/backups/backup-obstacles.ts'
import {
  failoverWarnings,
  obstaclesIn,
  plannedStandbys,
  shareWarnings,
  type UnitChoice,
} from '../../operations/failover/standby-choices.ts'
import { safetyObstacles } from '../../operations/guards/obstacles.ts'
import { type ModeChange, modeChanges } from '../../operations/projects/mode-changes.ts'
import { postponedModeWarnings, sharedDataWarnings } from '../../operations/projects/mode-warnings.ts'
import { pendingSteps } from '../../operations/projects/pending-work.ts'
import { ProjectClaims } from '../../operations/projects/project-claims.ts'
import { ProjectPlanner } from '../../operations/projects/project-planner.ts'
import type { ProjectState } from '../../operations/projects/project-state.ts'
import { observeProject } from '../../operations/projects/project-state.ts'
import { retentionWarnings } from '../../operations/projects/recorded-retention.ts'
import { previewChanges } from '../../operations/revisions/preview.ts'
import { readConfigHashes } from '../../proxy/docker-cli.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import {
  disagreementOf,
  imagesOfService,
  type PlannedProject,
  plannedVersion,
} from '../../resources/images/project-images.ts'
import { type Resources, resourcesOf } from '../../resources/resources.ts'
import { UsageError } from '../command-line.ts'
import { missingSiteAdvice, siteWarnings } from '../sites/site-advice.ts'
import { backupTables, plannedBackups } from './backups/backup-table.ts'
import { parseComposeArguments } from './compose-arguments.ts'
import { dataTables, plannedData } from './data-table.ts'
import { unmountedDatabaseWarnings } from './data-warnings.ts'
import { failoverTables, plannedFailover } from './failover-table.ts'
import { type LocalProject, readInput, readLocalProject } from './local-project.ts'
import { withoutPipes } from './piped-files.ts'
import { hostsOf } from './project-checks.ts'
import { changeSections, planTable, updateTable } from './tables.ts'
import { reviewUp } from './up-review.ts'

/** Exits with status 1 if `up` would be refused. */
export async function plan(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const given = parseComposeArguments(await withoutPipes(args))
  const parsed = { ...given, command: 'up', operands: [given.command, ...given.operands].filter(Boolean) }
  const format = parsed.options.get('format')?.at(-1) ?? 'table'
  if (!['table', 'json'].includes(format))
    throw new UsageError(`--format is ${JSON.stringify(format)}; expected table or json`)
  const input = await readInput(parsed)
  const local = await readLocalProject(parsed, input)
  const unknown = parsed.operands.find((name) => !(name in local.project.services))
  if (unknown !== undefined) {
    cluster.log(
      `Error: project ${local.project.name} has no service ${JSON.stringify(unknown)}. Its services are ${Object.keys(local.project.services).join(', ')}.`,
    )
    return 2
  }
  const options = new Map([...parsed.options].filter(([name]) => name !== 'format'))
  const { pending } = await reviewUp(resources, { ...parsed, options }, Promise.resolve(local), async () => local)
  const { table, placed, policies, state, errors, standbys, ...placement } = await previewProject(resources, local)
  let hashes: Promise<Record<string, string>> | undefined
  const configHashes = () => {
    hashes ??= readConfigHashes(parsed.projectOptions, local.services, input)
    return hashes
  }
  const { revision, ...changes } = await previewChanges(resources, { ...local, state, placed, configHashes })
  const warnings = [...placement.warnings, ...changes.warnings]
  const backups = await plannedBackups(resources, withContinuedBackups(local, state.record))
  const data = plannedData(placement.modes)
  const changesModes = data.some(({ mode, currentMode }) => mode !== currentMode)
  if (format === 'json') {
    const services = changes.services.map((each) => ({
      ...each,
      placement: placed[each.service]?.reason ?? null,
      update: policies[each.service]?.order ?? 'recreate',
      backup: backups[each.service] ?? null,
      failover: plannedFailover(standbys.find(({ members }) => members.includes(each.service))),
    }))
    const running = revision ? { number: revision.number, by: revision.by, at: revision.at } : null
    const hasChanges = changeSections(changes.services).length > 0 || changesModes
    print(
      JSON.stringify(
        { project: local.project.name, revision: running, hasChanges, pending, services, data, warnings, errors },
        undefined,
        2,
      ),
    )
  } else {
    const sections = changeSections(changes.services)
    const steps = pendingSteps(pending).join(', ')
    const origin = revision ? [`The project runs ${describeRevision(revision)}.`] : []
    print(
      [
        table,
        ...failoverTables(standbys),
        ...backupTables(backups),
        ...dataTables(data),
        ...(steps ? [`"up" would check: ${steps}`] : []),
        ...origin,
        ...(sections.length > 0 || changesModes || errors.length > 0 ? sections : ['Nothing would change.']),
      ].join('\n\n'),
    )
  }
  for (const warning of warnings) cluster.log(`Warning: ${warning}`)
  for (const error of errors) cluster.log(`Error: ${error}`)
  if (placement.siteAdvice) cluster.log(`\n${placement.siteAdvice}`)
  return errors.length > 0 ? 1 : 0
}

interface PlacementPreview {
  table: string
  placed: Placement['services']
  policies: Record<string, UpdatePolicy>
  state: ProjectState
  standbys: UnitChoice[]
  modes: ModeChange[]
  warnings: string[]
  errors: string[]
  /** The override for a project without a site. */
  siteAdvice: string | undefined
}

/** The plan for the services that the command may change, and the reasons why the command would be refused. */
export async function previewProject(resources: Resources, local: LocalProject): Promise<PlacementPreview> {
  const { services, conflicts, warnings, anonymousVolumes, state, planner } = await planProject(resources, local)
  const selected = <T>(all: Record<string, T>): Record<string, T> =>
    Object.fromEntries(Object.entries(all).filter(([name]) => local.services.includes(name)))
  const usedHosts = Object.values(selected(services)).flatMap(({ replicas }) => Object.values(replicas))
  await using recovery = new RecoveryHosts(resources)
  const standbys = await plannedStandbys(resources, recovery, { planner, state }, local, local.services, services)
  const modes = modeChanges(state, local, { services: local.services, phase: 'deployed' })
  const dataWarnings = [
    ...sharedDataWarnings(local, Object.keys(selected(services))),
    ...postponedModeWarnings(modes),
    ...retentionWarnings(state.record, local),
  ]
  const hosts = hostsOf(services, local.services)
  const errors = [
    ...unsupportedKeys({ ...local.project, services: selected(local.project.services) }),
    ...dataSettingsOf(local.project, local.directory).faults,
    ...(await backupObstacles(resources, recovery, local, selected(services))),
    ...obstaclesIn(standbys),
    ...(await safetyObstacles(
      resources,
      { state, claims: new ProjectClaims(resources, state) },
      { model: local, hosts },
    )),
    ...conflicts
      .filter((conflict) => conflict.services.some((name) => local.services.includes(name)))
      .map(({ message }) => message),
    ...resources.hosts.all.flatMap(
      (host) => (usedHosts.includes(host.name) && resources.hosts.failureOf(host)?.message) || [],
    ),
  ]
  const policies = selected(updatePolicies({ ...local, anonymousVolumes }))
  const tables = [planTable(selected(services)), ...(Object.keys(policies).length > 0 ? [updateTable(policies)] : [])]
  const versions = await versionWarnings(resources, { project: local.project, hosts })
  return {
    table: tables.join('\n\n'),
    placed: selected(services),
    policies,
    state,
    standbys,
    modes,
    warnings: [
      ...ignoredSettingWarnings(withContinuedBackups(local, state.record)),
      ...warnings,
      ...versions,
      ...failoverWarnings(state, local, standbys),
      ...newPortWarnings(local, state.containers),
      ...dataWarnings,
      ...(await unmountedDatabaseWarnings(resources, state, local)),
      ...(await shareWarnings(planner, local, standbys, services)),
      ...(await siteWarnings(resources, { planner, state }, local)),
    ],
    errors,
    siteAdvice: await missingSiteAdvice(resources, { planner, state }, local),
  }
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
): Promise<Placement & { anonymousVolumes: string[]; state: ProjectState; planner: ProjectPlanner }> {
  const { name } = local.project
  const state = await observeProject(resources, name, await resources.records.project(name))
  const planner = new ProjectPlanner(resources, state)
  await planner.countContainers(local)
  return { ...(await planner.place(local)), anonymousVolumes: planner.servicesWithAnonymousVolumes(), state, planner }
}

/**
 * `docker rollcall protect [PROJECT]`: chooses and prepares the standbys and the hosts of scheduled jobs again, from the running containers,
 * spreads the standbys over the hosts, and brings all earlier backups to their receivers. Changes no container.
 */
import { print } from 'registrator/print'
import { messageOf } from 'rollcall-core/model/errors'
import { type FailoverAssignment, unitTitle } from 'rollcall-core/model/failover/failover-records'
import { listJobs } from 'rollcall-core/store/job-records'
import type { Cluster } from '../../engine/cluster.ts'
import { standbyChanges } from '../../model/balance/balance-plan.ts'
import { type StandbyTargets, tryToChangeStandbys } from '../../operations/failover/standby-change.ts'
import { beginDeployment } from '../../operations/projects/deployment.ts'
import { readClusterLoad } from '../../resources/cluster-load.ts'
import { spreadNotifySettings } from '../../resources/notify-settings.ts'
import { type Resources, resourcesOf } from '../../resources/resources.ts'
import { parseOperands, UsageError } from '../command-line.ts'
import { acceptData } from './accept-data.ts'
import { requireProject } from './backup.ts'
import { passHistories, rewriteBackupPlans } from './backups/pass-histories.ts'

/** Exits with status 1 if a project lacks a standby or backups that it asks for, or if a history cannot reach its receiver. */
export async function protect(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const { operands, flags } = parseOperands('protect', args, ['accept-data'])
  if (flags.has('accept-data')) return acceptData(resources, operands)
  if (operands.length > 1) throw new UsageError('protect takes at most the name of one project')
  for (const project of operands) await requireProject(resources, project)
  const results = await protectProjects(resources, operands[0])
  const passes = await passHistories(resources, { project: operands[0] })
  if (results.length + passes.length === 0)
    print(
      'There is no failover to set up. Add "x-rollcall: {failover: true}" to the Compose file, and run "docker rollcall compose up -d".',
    )
  return Number([...results, ...passes].includes(false))
}

/** Also gives new hosts the notification settings, and finds the hosts that hold earlier backups. A failure affects only its own project. @returns for each project with failover or scheduled jobs, whether it has all its standbys */
export async function protectProjects(resources: Resources, onlyProject?: string): Promise<boolean[]> {
  const results: boolean[] = []
  await spreadNotifySettings(resources).catch((error) =>
    resources.log(`Warning: cannot copy the notification settings: ${messageOf(error)}`),
  )
  const changes = standbyChanges(await readClusterLoad(resources))
  for (const [project, { failovers, scheduledJobs, backups }] of await resources.records.projects()) {
    if ((onlyProject ?? project) !== project) continue
    if (!(failovers || scheduledJobs)) {
      if (backups && !(await rewriteBackupPlans(resources, project))) results.push(false)
      continue
    }
    try {
      const host = changes.find((each) => each.project === project)?.host
      const isChanged =
        host !== undefined && (await tryToChangeStandbys(resources, project, targetsOn(host, failovers)))
      const deployment = await beginDeployment(resources, project)
      deployment.backups.rewritePlans()
      deployment.failover.replacesUnarmedPlans = !isChanged
      deployment.jobs.replacesPlans = true
      const { lacksProtection } = await deployment.end()
      const { record, unobservedHosts } = deployment.state
      const units = Object.entries(record.failovers ?? {}).filter(([, { owner }]) => owner !== '')
      const shown = (host: string): string => (unobservedHosts.includes(host) ? `${host} (unreachable)` : host)
      for (const [name, { owner, standby, members = [name] }] of units)
        print(`${project}: ${shown(standby) || 'no host'} stands by for ${unitTitle(members)} on ${shown(owner)}.`)
      for (const [{ project: own, service }, job] of scheduledJobs ? await listJobs(resources.registry) : [])
        if (own === project)
          print(`${project}: ${job?.hosts.map(shown).join(' or ') || 'no host'} runs the job ${service}.`)
      const hosts = units.flatMap(([, { owner, standby }]) => [owner, standby])
      results.push(!lacksProtection && hosts.every((host) => host !== '' && !unobservedHosts.includes(host)))
    } catch (error) {
      resources.log(`Warning: cannot prepare the standbys of project ${project}: ${messageOf(error)}`)
      results.push(false)
    }
  }
  return results
}

/** Gives all units of `x-rollcall` the same standby, so that they stay together after a takeover. */
function targetsOn(host: string, failovers: Record<string, FailoverAssignment> = {}): StandbyTargets {
  const units = Object.entries(failovers).filter(([, { members, owner }]) => members?.length && owner !== host)
  return new Map(units.map(([unit]) => [unit, host]))
}

/**
 * Brings the repositories of a host that is about to leave to the other hosts. The recovery process passes on each history that has a
 * receiver. The rest travels as a tar archive through this machine, which needs no password, and keeps the times of arrival.
 * The leaving host keeps its copy of those repositories. All hosts get the backup password, which the leaving host will delete.
 */

import { dataSetNamed, repositoriesDirectory } from 'rollcall-core/model/backups/recovery-plan'
import { messageOf } from 'rollcall-core/model/errors'
import { isProjectName } from 'rollcall-core/model/host-paths'
import { fail } from 'rollcall-installer/lib/errors'
import { inParallel } from 'rollcall-installer/lib/waiting'
import { dataOnHost } from '../../model/recorded-data.ts'
import { readSettings, settingsVersion } from '../../resources/backups/backup-settings.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { passHistories, rewriteBackupPlans } from '../commands/backups/pass-histories.ts'
import { hostNamed } from '../commands/hosts.ts'
import type { BackupDisk, StoredRepository } from './backup-disk.ts'

interface Keeper {
  name: string
  machine: { backups: BackupDisk }
}

interface Destination extends Keeper {
  repositories: StoredRepository[]
}

/** Call after the drain. @param others the hosts that stay */
export async function evacuateBackups(cluster: Resources, host: Keeper, others: readonly Keeper[]): Promise<void> {
  for (const [project, { backups }] of await cluster.records.projects())
    if (backups) await rewriteBackupPlans(cluster, project)
  if ((await passHistories(cluster, { host: host.name })).includes(false))
    fail(
      `${host.name} stays in the cluster, because it still has earlier backups; follow the advice above, or move a repository that you no longer need out of ${repositoriesDirectory}`,
    )
  const remaining = (await host.machine.backups.repositories()).filter(({ snapshotIds }) => snapshotIds.length > 0)
  const recovery = new RecoveryHosts(cluster)
  try {
    await spreadSettings(cluster, recovery)
    for (const repository of remaining) {
      const destinations = await inParallel(others, async ({ name, machine }) => ({
        name,
        machine,
        repositories: await machine.backups.repositories(),
      }))
      const destination = await chooseDestination(cluster, repository, destinations)
      await copyRetention(host, destination, projectOf(repository))
      if (!hasAllOf(destination, repository)) await copyRepository(cluster, recovery, host, destination, repository)
    }
  } finally {
    await recovery.close()
  }
}

/** A host that has just joined may lack the settings. After a failure, the leaving host keeps its copy. */
async function spreadSettings(cluster: Resources, recovery: RecoveryHosts): Promise<void> {
  const warn = (error: unknown): undefined =>
    void cluster.log(`Warning: cannot pass the backup password on: ${messageOf(error)}`)
  const version = await settingsVersion(cluster, 'consistent')
  const settings = version > 0 ? await readSettings(recovery, version).catch(warn) : undefined
  if (settings === undefined) return
  for (const host of await recovery.capable()) await recovery.call(host, 'writeSettings', settings).catch(warn)
}

const projectOf = ({ name }: StoredRepository): string => name.replace(/\..*/, '')

const hasRepository = ({ repositories }: Destination, name: string): boolean =>
  repositories.some(({ path }) => path === name)

const hasAllOf = ({ repositories }: Destination, { name, snapshotIds }: StoredRepository): boolean =>
  repositories.some((each) => each.name === name && snapshotIds.every((id) => each.snapshotIds.includes(id)))

async function chooseDestination(
  { records, log }: Resources,
  repository: StoredRepository,
  destinations: readonly Destination[],
): Promise<Destination> {
  const project = projectOf(repository)
  const set = dataSetNamed(repository.name)
  const projects = await records.projects()
  const volumes = await records.volumes('stale')
  const assignment = new Map(projects).get(project)?.backups?.[repository.name]
  // The volumes of a removed project belong to no service.
  const projectDataOn = ({ name }: Destination): ReturnType<typeof dataOnHost> =>
    dataOnHost(projects, volumes, name).filter(
      (each) => each.project === project || (each.project === '' && each.data.startsWith(`volume ${project}_`)),
    )
  const hasData = (destination: Destination): boolean =>
    assignment || set?.dataHost
      ? destination.name === (assignment?.host ?? set?.dataHost)
      : projectDataOn(destination).some(({ service }) => service === set?.service)
  /** The worst drawback is first. */
  const drawbacksOf = (destination: Destination): boolean[] => [
    hasData(destination),
    // A renamed service has the data under its new name.
    !assignment && projectDataOn(destination).length > 0,
    destination.name !== assignment?.receiver?.name,
    !hasRepository(destination, repository.name),
  ]
  const costOf = (destination: Destination): number =>
    drawbacksOf(destination).reduce((cost, applies) => 2 * cost + Number(applies), 0)
  const best = destinations.toSorted((one, other) => costOf(one) - costOf(other))[0] as Destination
  if (hasData(best))
    log(
      `Warning: only ${best.name} can take the backups of ${repository.name}, but that host also has the data. Add a host, or run "docker rollcall backup target URL".`,
    )
  return best
}

async function copyRepository(
  cluster: Resources,
  recovery: RecoveryHosts,
  host: Keeper,
  destination: Destination,
  repository: StoredRepository,
): Promise<void> {
  const { name } = repository
  const storeAs = (path: string): Promise<void> => destination.machine.backups.keepCopy(name, path)
  cluster.log(`Copying the backups of ${name} to ${destination.name}`)
  await host.machine.backups.send(repository, destination.machine.backups)
  if (!hasRepository(destination, name)) return storeAs(name)
  try {
    const set = dataSetNamed(repository.name)
    if (set === undefined) throw new Error('Rollcall has not created that repository')
    await recovery.call(hostNamed(cluster, destination.name), 'mergeHistory', set)
  } catch (error) {
    const aside = `from-${host.name}-${Date.now()}/${name}`
    await storeAs(aside)
    cluster.log(
      `Warning: cannot merge the two repositories named ${name}: ${messageOf(error)}. The backups from ${host.name} are in ${repositoriesDirectory}/${aside} on ${destination.name}, where plain restic can read them.`,
    )
  }
}

/** Either host may have the more recent value of `x-rollcall.keep-backups`, so the longer time wins. */
async function copyRetention(host: Keeper, destination: Keeper, project: string): Promise<void> {
  if (!isProjectName(project)) return
  const keepForIn = (text: string): number => Number(/"keepFor":(\d+)/.exec(text)?.[1] ?? 0)
  const text = await host.machine.backups.readRetention(project)
  const { backups } = destination.machine
  if (keepForIn(text) > keepForIn(await backups.readRetention(project))) await backups.writeRetention(project, text)
}

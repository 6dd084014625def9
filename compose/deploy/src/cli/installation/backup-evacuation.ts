/**
 * Brings the repositories of a host that is about to leave to the other hosts. The recovery process passes on each history that has a
 * receiver. The rest travels as a tar archive through this machine, which needs neither a password nor a certain release, and keeps the
 * times of arrival. The leaving host keeps its copy of those repositories.
 */
import { posix } from 'node:path'
import { type Command, docker, pipeFrom } from 'rollcall-installer/lib/command'
import { fail } from 'rollcall-installer/lib/errors'
import { linesOf } from 'rollcall-installer/lib/text'
import { inParallel } from 'rollcall-installer/lib/waiting'
import { copiedRepository } from '../../model/backups/copied-repository.ts'
import { dataSetNamed, recoveryDirectory, repositoriesDirectory } from '../../model/backups/recovery-plan.ts'
import { messageOf } from '../../model/errors.ts'
import { isProjectName, projectsDirectory } from '../../model/host-paths.ts'
import { dataOnHost } from '../../model/recorded-data.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { passHistories, rewriteBackupPlans } from '../commands/backups/pass-histories.ts'
import { hostNamed } from '../commands/hosts.ts'
import type { Server } from './servers.ts'

type Shell = Pick<Server, 'name' | 'machine'>

interface StoredRepository {
  /** Below `repositoriesDirectory`. */
  path: string
  name: string
  snapshotIds: string[]
}

interface Destination extends Shell {
  repositories: StoredRepository[]
  /** False for release 0.8.0. */
  canMerge: boolean
}

/** Call after the drain. @param others the hosts that stay */
export async function evacuateBackups(cluster: Resources, host: Shell, others: readonly Shell[]): Promise<void> {
  for (const [project, { backups }] of await cluster.records.projects())
    if (backups) await rewriteBackupPlans(cluster, project)
  if ((await passHistories(cluster, { host: host.name })).includes(false))
    fail(
      `${host.name} stays in the cluster, because it still has earlier backups; follow the advice above, or move a repository that you no longer need out of ${repositoriesDirectory}`,
    )
  const remaining = (await repositoriesOn(host)).filter(({ snapshotIds }) => snapshotIds.length > 0)
  const recovery = new RecoveryHosts(cluster)
  try {
    const merging = (await recovery.knowingMirrors()).map(({ name }) => name)
    for (const repository of remaining) {
      const destinations = await inParallel(others, async ({ name, machine }) => ({
        name,
        machine,
        repositories: await repositoriesOn({ name, machine }),
        canMerge: merging.includes(name),
      }))
      const destination = await chooseDestination(cluster, repository, destinations)
      await copyRetention(host, destination, projectOf(repository))
      if (!hasAllOf(destination, repository)) await copyRepository(cluster, recovery, host, destination, repository)
    }
  } finally {
    await recovery.close()
  }
}

/** Only root can read the directories. */
const inDirectory = (directory: string, script: string, ...args: string[]): Command =>
  docker`run --rm -i --network none --user 0 --userns host --no-healthcheck --log-driver none --entrypoint sh
    --security-opt label=disable -v ${directory}:/work -w /work rollcall/registrator -ec ${script} ${args}`

async function repositoriesOn({ machine }: Shell): Promise<StoredRepository[]> {
  const script =
    'chmod go= .; for each in * from-*/*; do [ ! -e "$each/config" ] || echo "$each:" $(ls "$each/snapshots"); done'
  return linesOf(await machine.must('list the backups', inDirectory(repositoriesDirectory, script))).map((line) => {
    const path = line.slice(0, line.lastIndexOf(':'))
    return { path, name: posix.basename(path), snapshotIds: line.slice(path.length + 1).match(/\S+/g) ?? [] }
  })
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
    hasRepository(destination, repository.name) && !destination.canMerge && !hasAllOf(destination, repository),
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
  host: Shell,
  destination: Destination,
  repository: StoredRepository,
): Promise<void> {
  const { name, path } = repository
  const { machine } = destination
  const task = `store the backups of ${name}`
  // A backup may arrive meanwhile, which tar reports with status 1. In this order, the archive has the data of all its snapshots.
  const pack = inDirectory(repositoriesDirectory, 'tar -cC "$0" config keys snapshots index data || [ $? = 1 ]', path)
  const unpack = inDirectory(
    repositoriesDirectory,
    'rm -rf "$0"; mkdir -p "$0/locks"; tar -xC "$0" || { rm -rf "$0"; exit 1; }',
    copiedRepository,
  )
  const storeAs = (target: string): Promise<string> =>
    machine.must(
      task,
      inDirectory(
        repositoriesDirectory,
        'sync -f .; mkdir -p "$(dirname "$1")"; mv -T "$0" "$1"',
        copiedRepository,
        target,
      ),
    )
  cluster.log(`Copying the backups of ${name} to ${destination.name}`)
  machine.check(task, await pipeFrom(host.machine.spawn(pack), (input) => machine.run(unpack, { input })))
  if (!hasRepository(destination, name)) return void (await storeAs(name))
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
async function copyRetention(host: Shell, destination: Shell, project: string): Promise<void> {
  if (!isProjectName(project)) return
  const file = `${posix.relative(projectsDirectory, recoveryDirectory)}/retention/${project}.json`
  const textOn = ({ machine }: Shell): Promise<string> =>
    machine.must(`read ${file}`, inDirectory(projectsDirectory, '[ ! -e "$0" ] || cat "$0"', file))
  const keepForIn = (text: string): number => Number(/"keepFor":(\d+)/.exec(text)?.[1] ?? 0)
  const text = await textOn(host)
  if (keepForIn(text) <= keepForIn(await textOn(destination))) return
  const write = 'umask 077; mkdir -p "$(dirname "$0")"; cat >"$0.new"; sync "$0.new"; mv "$0.new" "$0"'
  await destination.machine.must(`write ${file}`, inDirectory(projectsDirectory, write, file), text)
}

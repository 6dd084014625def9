/** The reasons for which a restore is refused before any change. The commands in each refusal lead out of that refusal. */
import { posix } from 'node:path'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import { sharedWithHost } from 'rollcall-core/model/data-places'
import { PluginError, Refusal } from 'rollcall-core/model/errors'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { listOf, union } from 'rollcall-core/model/lists'
import { abandonAdvice } from 'rollcall-core/model/placement/wording'
import { inRegistry } from 'rollcall-core/store/in-registry'
import { unableHost } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { serviceOf } from '../backups/backed-up-data.ts'
import { originalsInStartOrder } from '../moves/move-plan.ts'
import type { ProjectWithFiles } from '../projects/deployed-files.ts'
import { containersOf, type ProjectState } from '../projects/project-state.ts'
import { mountsOn, requireHostPaths } from '../relocation/mounted-paths.ts'
import type { Original } from '../relocation/original.ts'
import { type NeedsCheckout, NeedsDeployment, type Recreation, specificationsOf } from './recreation.ts'
import type { RestorePlan, RestoreRequest } from './restore-plan.ts'
import { formerHostOf, isInPlace, type TargetFacts } from './restore-targets.ts'
import { changedData } from './restored-items.ts'

const aliveStatus = 1

export class NoBackup extends PluginError {
  /** False if a place with backups could not be read. */
  readonly isCertain: boolean

  constructor(message: string, isCertain: boolean) {
    super(404, message)
    this.isCertain = isCertain
  }
}

/** @param isComplete whether all places with backups could be read */
export function noBackup(state: ProjectState, service: string | undefined, isComplete: boolean): NoBackup {
  const isGone = containersOf(state, service).length === 0 && Object.keys(state.record.services).length > 0
  const advice =
    isGone && isComplete
      ? `To start without the data, run ${commandList(deploymentSteps(state, service))}`
      : `To list the backups, run "docker rollcall backup ls ${state.name}"`
  return new NoBackup(`no backup found for ${service ?? `project ${state.name}`}. ${advice}.`, isComplete)
}

export function withDeploymentSteps(
  state: ProjectState,
  { message }: NeedsDeployment,
  request: RestoreRequest,
): Refusal {
  const steps = [...deploymentSteps(state, request.service), commandOf(state, request)]
  return new Refusal(
    `${message}. Deploy the project with empty data first, which deletes no backup. In the project's directory, run ${commandList(steps)}.`,
  )
}

export function withCheckoutStep(state: ProjectState, { message }: NeedsCheckout, request: RestoreRequest): Refusal {
  // The caller names a command for each lost service, because a restore of the project would also return the other services.
  const command = request.recreatesLost ? 'the restore' : commandList([commandOf(state, request)])
  return new Refusal(`${message}\nTo build the image, run ${command} in the project's directory.`)
}

const commandOf = ({ name }: ProjectState, { service, at, host }: RestoreRequest): string =>
  [
    `restore ${name}`,
    service ?? [],
    at === undefined ? [] : `--at ${timeText(at)}`,
    host === undefined ? [] : `--host ${host.name}`,
  ]
    .flat()
    .join(' ')

/** `up` refuses while the record has data on a lost host, or data that has vanished. */
function deploymentSteps(state: ProjectState, service: string | undefined): string[] {
  const missing = Object.keys(state.record.services).filter((name) => containersOf(state, name).length === 0)
  const named = missing.filter((name) => name === (service ?? name))
  const lost = state.unobservedHosts.filter((host) => named.some((name) => formerHostOf(state, name) === host))
  const vanished = named.filter((name) => !['', ...lost].includes(formerHostOf(state, name)))
  return [
    ...lost.map((host) => `abandon ${host}`),
    ...(vanished.length > 0 ? [`forget ${state.name} ${vanished.join(' ')}`] : []),
    'compose up -d',
  ]
}

const commandList = (commands: readonly string[]): string =>
  commands.map((each) => `"docker rollcall ${each}"`).join(', then ')

/** @throws PluginError if the service has neither a container nor a version */
export function requireKnownService(
  { deployment: { state }, backups, versions }: TargetFacts,
  service: string,
  isComplete: boolean,
): void {
  if (versions.has(service) || isInPlace(state, service, undefined)) return
  const { services } = state.record
  const hasBackups = backups.some((each) => each.service === service)
  const current = union([...versions.keys()], state.record.containers.map(serviceOf))
  if (!hasBackups && !Object.hasOwn(services, service))
    throw new PluginError(
      404,
      `project ${state.name} has no service ${JSON.stringify(service)}. Its services: ${listOf(current) || 'none'}`,
    )
  const dataOf = (name: string): string[] => [
    ...(services[name]?.volumes ?? []),
    ...Object.keys(services[name]?.paths ?? {}),
  ]
  const heir = current.find(
    (name) =>
      name !== service && dataOf(service).length > 0 && dataOf(service).every((data) => dataOf(name).includes(data)),
  )
  if (heir !== undefined)
    throw new Refusal(
      `${service} has no container, and ${heir} mounts its data. Run "docker rollcall restore ${state.name} ${heir}".`,
    )
  if (!hasBackups) throw noBackup(state, service, isComplete)
}

/** @throws Refusal if the chosen backups have nothing but empty directories in place of the present data */
export function requireContent({ name }: ProjectState, { restored, spared }: RestorePlan): void {
  if (restored.length > 0 || spared.length === 0) return
  throw new Refusal(
    `the backup has no content of ${listOf(spared.map(({ title }) => title))}, which was disposable at the time. To list the other backups, run "docker rollcall backup ls ${name}". Choose one with --at.`,
  )
}

/** Call if a place with backups could not be read, and if the present data must not stay by accident. @throws Refusal */
export function requireAllData({ unobservedHosts }: ProjectState, plan: RestorePlan): void {
  const lacked = plan.lacked.filter(({ isDisposable }) => !isDisposable)
  if (lacked.length === 0) return
  const advice = unobservedHosts.map((host) => ` ${abandonAdvice(host)}`).join('')
  throw new Refusal(
    `the backup of ${listOf(lacked.map(({ title }) => title))} may be in a place that cannot be read. Try again when that place is back, or add --at to accept the backups that are available.${advice}`,
  )
}

/** @throws Refusal */
export async function requireFeasible(
  resources: Resources,
  deployment: ProjectWithFiles,
  plan: RestorePlan,
): Promise<void> {
  const { state, recovery } = deployment
  const { restored, replaced, recreations } = plan
  const capable = await recovery.capable()
  for (const [name, containers] of Map.groupBy(replaced, ({ host }) => host)) {
    if (state.unobservedHosts.includes(name)) await requireSilent(resources, [name], listOf(containers.map(serviceOf)))
    else if (!capable.some((host) => host.name === name)) throw new Refusal(unableHost(name))
  }
  for (const { host, item, title, services } of restored) {
    const isOnNewHost = recreations.some(
      (moved) => moved.from !== host.name && services.some((name) => moved.services.has(name)),
    )
    if (isOnNewHost && sharedWithHost.test(item.place.path) && !item.place.isEmpty)
      throw new Refusal(
        `${title} exists on ${host.name}, and may belong to that host. Move its content elsewhere, choose another host with --host, or fetch the files with --to.`,
      )
  }
  for (const recreation of recreations) {
    await requireHostPaths(resources, deployment, recreation.host, specificationsOf(recreation))
    await requireFiles(deployment, plan, recreation)
  }
}

/** Data may start empty, but the files of the project may not. */
async function requireFiles(
  deployment: ProjectWithFiles,
  { lacked }: RestorePlan,
  recreation: Recreation,
): Promise<void> {
  const { name: project, record } = deployment.state
  const { host, services } = recreation
  const place = { project, adoptedDirectory: record.adoptedDirectories[host.name] }
  const specifications = specificationsOf(recreation)
  const written = specifications
    .flatMap((each) => mountsOn(deployment, host, each, false).mounts)
    .flatMap(({ RW, Source }) => (RW ? Source : []))
  for (const mount of specifications.flatMap(({ projectMounts }) => projectMounts)) {
    const source = pathOnHost(place, mount)
    const isMissing = lacked.some(
      (each) => each.host === host && each.key === source && !each.isDisposable && each.item.place.type === 'missing',
    )
    if (isMissing && (mount.path === '.' || posix.extname(mount.path) !== '' || !written.includes(source)))
      throw new NeedsDeployment(`no backup has the project's files in ${source}`)
  }
  for (const version of services.values()) {
    const mounts = version.revision.mounts.filter(({ path }) => !version.backedUp?.content.files[path])
    await deployment.files
      .requireRestorable(host, { ...version, revision: { ...version.revision, mounts } })
      .catch((error) => {
        throw error instanceof Refusal
          ? new NeedsDeployment(`no backup has the read-only files of ${version.revision.service}`)
          : error
      })
  }
}

/** A host that only this machine cannot reach still serves its clients. */
export async function requireSilent({ registry }: Resources, hosts: readonly string[], service: string): Promise<void> {
  const { value: members } = hosts.length === 0 ? { value: [] } : await inRegistry(() => registry.agent.members())
  const { Name } = members.find(({ Name, Status }) => hosts.includes(Name) && Status === aliveStatus) ?? {}
  if (Name !== undefined)
    throw new Refusal(
      `this machine cannot reach Docker on ${Name}, but the other hosts still reach its agent, so ${service} may be running there. Repair the access to its Docker, or shut ${Name} down and try again.`,
    )
}

/** @param further containers to stop besides the users of the data @throws Refusal if a container that is no service of the project uses the data */
export async function usersToStop(
  { state, recovery }: ProjectWithFiles,
  originals: readonly Original[],
  plan: RestorePlan,
  further: readonly Original[] = [],
): Promise<Original[]> {
  const ids = further.map(({ summary }) => summary.Id)
  for (const [host, own] of Map.groupBy(changedData(plan), (each) => each.host)) {
    const users = await recovery.call(
      host,
      'users',
      own.map(({ item }) => item),
    )
    const foreign = users.find(
      ({ Id, State }) =>
        /^(running|paused)$/.test(State) &&
        !originals.some(({ summary }) => summary.Id === Id) &&
        !state.record.replacedContainers?.[Id],
    )
    if (foreign)
      throw new Refusal(
        `the container ${foreign.Names[0]?.slice(1)} on ${host.name} also uses the data. Stop the container first.`,
      )
    ids.push(...users.map(({ Id }) => Id))
  }
  const isAffected = ({ summary, details }: Original): boolean =>
    ids.includes(summary.Id) ||
    // A container loses its network when the owner of that network restarts.
    ids.some((id) => details.HostConfig.NetworkMode === `container:${id}`) ||
    summary.Id in (state.record.restore?.stopped ?? {})
  return originalsInStartOrder(
    originals.filter(
      (each) => isAffected(each) && !plan.recreations.some(({ services }) => services.has(each.identity.service)),
    ),
  )
}

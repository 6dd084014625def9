/** One line for each project: its state, its hosts and standbys, the writes that the loss of a host may cost, and its newest backup. */
import {
  type Answer,
  backlogShape,
  type MirrorShape,
  type OverviewShape,
  type ProjectLineShape,
  possibleLossText,
  projectOverview,
} from '../../api/overview.ts'
import {
  currentBacklog,
  currentMirror,
  type MirrorLoss,
  type MirrorMethod,
  mirrorLossText,
  publishesLoss,
} from '../../api/ownership.ts'
import { shownText } from '../../api/secrets.ts'
import type { Millis, NodeName } from '../../model.ts'
import type { HostState } from '../cluster-state.ts'
import { plainText } from '../plain-text.ts'
import { isRecovering, isServing } from '../projects/container-conditions.ts'
import { mirrorAge, mirrorLoss } from '../projects/mirror-loss.ts'
import { recordedShape } from '../projects/project-shapes.ts'
import { isPresent, type ProjectService, type ProjectState, runsOn } from '../projects/project-state.ts'
import { splitData } from '../projects/service-faults.ts'

export function projectLine(
  project: ProjectState,
  all: OverviewShape,
  hosts: readonly HostState[],
  now: Millis,
): ProjectLineShape {
  if (project.clone) return cloneLine(project)
  const silent = hosts.flatMap(({ node, isSilent }) => (isSilent ? node.name : []))
  const overview = projectOverview(all, project.name)
  // The host of the data matters most, so it comes first.
  const services = project.services.toSorted((one, other) => rank(other) - rank(one))
  const ownerships = services.flatMap(({ ownership }) => ownership ?? [])
  const standbys = ownerships.map(({ standby }) => plainText(standby)).filter((name) => name !== '')
  const backlog = ownerships.map(currentBacklog).find(Boolean)
  const method = ownerships.map((each) => currentMirror(each)?.method).find(Boolean)
  return {
    Name: project.name,
    ...stateOf(project, overview, silent),
    Hosts: services.length > 0 ? hostsOf(services) : [...new Set(project.scheduledHosts.map(plainText))],
    Standbys: [...new Set(standbys)],
    StandbysReady: ownerships.every(
      ({ isArmed, reason, standby }) => isArmed && reason === '' && !silent.includes(standby),
    ),
    ...(backlog && { Backlog: backlogShape(backlog) }),
    ...(method && { Mirror: mirrorShape(method) }),
    PossibleLoss: possibleLoss(overview, ownerships.length > 0, mirroredLosses(services, hosts, now)),
    BackupAt: overview.Backups.map(({ At }) => At).sort()[0],
    ...recordedShape(project),
  }
}

const cloneLine = (project: ProjectState): ProjectLineShape => ({
  Name: project.name,
  Status: '',
  Text: 'isolated clone',
  Hosts: project.hosts.map(({ name }) => name),
  Standbys: [],
  StandbysReady: true,
  PossibleLoss: '',
  ...recordedShape(project),
})

const mirrorShape = (method: MirrorMethod): MirrorShape =>
  method.kind === 'tracking' ? { Method: 'tracking' } : { Method: 'reading', Reason: shownText(method.reason) }

const rank = ({ ownership }: ProjectService): number => (ownership === undefined ? 0 : ownership.isDataUnit ? 2 : 1)

/** Unreachable hosts and finished jobs count only for a service that has no other container. */
function hostsOf(services: readonly ProjectService[]): NodeName[] {
  const lasting = services.filter(({ isJob }) => !isJob)
  const hosts = (lasting.length > 0 ? lasting : services).flatMap(({ containers }) => {
    const known = containers.filter(({ condition }) => condition !== 'unknown')
    return (known.length > 0 ? known : containers).map(({ host }) => host)
  })
  return [...new Set(hosts)]
}

function stateOf(
  { services, hosts, scheduledHosts }: ProjectState,
  overview: OverviewShape,
  silent: readonly NodeName[],
): Answer {
  const { Takeovers = [], Sites, Uncertainty } = overview
  const lasting = services.filter(({ isJob }) => !isJob)
  const containers = lasting.flatMap((each) => each.containers)
  const outdated = hosts.filter(({ report }) => report === 'outdated').map(({ name }) => name)
  const isMissingOn = (names: readonly NodeName[]): boolean =>
    lasting.some((each) => runsOn(each, names) && !isPresent(each))
  if (Takeovers.length > 0) return { Status: 'warning', Text: 'failing over' }
  if (Sites.some(({ Status }) => Status === 'critical')) return { Status: 'critical', Text: 'down' }
  if (isMissingOn(outdated) || (Uncertainty !== '' && isMissingOn(silent)))
    return { Status: 'unknown', Text: 'unknown' }
  const isDown = ({ fault }: ProjectService): boolean => fault?.kind === 'down' && !fault.containers.every(isRecovering)
  if (isMissingOn(silent) || lasting.some(isDown)) return { Status: 'critical', Text: 'down' }
  if (containers.some((each) => each.condition === 'starting' || isRecovering(each)))
    return { Status: 'warning', Text: 'starting' }
  const isFaulty = services.some((each) => each.fault !== undefined || splitData(each).length > 0)
  if (isFaulty || Sites.some(({ Status }) => Status === 'warning')) return { Status: 'warning', Text: 'degraded' }
  if (lasting.length === 0 && scheduledHosts.length > 0) return { Status: 'passing', Text: 'scheduled' }
  if (!containers.some(isServing)) return { Status: '', Text: 'stopped' }
  return { Status: 'passing', Text: lasting.every(isPresent) ? 'running' : 'partly running' }
}

/** By service: the loss of a takeover by command, which needs no armed standby. Only while the rounds of the mirror arrive. */
function mirroredLosses(
  services: readonly ProjectService[],
  hosts: readonly HostState[],
  now: Millis,
): Map<string, MirrorLoss> {
  const running = (name: NodeName): HostState | undefined =>
    hosts.find(({ node, isSilent }) => node.name === name && !isSilent)
  const losses = new Map<string, MirrorLoss>()
  for (const { qualifiedName, ownership } of services) {
    if (ownership === undefined || !publishesLoss(ownership)) continue
    if (mirrorAge(ownership) === undefined || !running(ownership.standby)) continue
    const owner = running(ownership.owner)
    const loss = owner && mirrorLoss(ownership, owner, 0, now)
    if (loss !== undefined) losses.set(qualifiedName, loss)
  }
  return losses
}

function possibleLoss(
  { Backups, HostLosses, Uncertainty }: OverviewShape,
  hasFailover: boolean,
  mirrored: ReadonlyMap<string, MirrorLoss>,
): string {
  if (Backups.length === 0) return ''
  if (Uncertainty !== '') return 'unknown'
  const effects = HostLosses.flatMap(({ Effects }) => Effects)
  const unprotected = Backups.filter(
    ({ Service }) => !effects.some(({ Subject, DataLossSeconds }) => Subject === Service && DataLossSeconds),
  )
  // A stopped member of a unit has no effect of its own, and shares the unit's mirror.
  const exposed = unprotected.filter(({ Service }) => effects.some(({ Subject }) => Subject === Service))
  const promised = possibleLossText(effects, 'table')
  if (exposed.length === 0 && promised !== '') return promised
  const [greatest] = [...mirrored.values()].sort((one, other) => other.cutOff - one.cutOff)
  if (greatest && Backups.every(({ Service }) => mirrored.has(Service))) return mirrorLossText(greatest, 'table')
  if (unprotected.every(({ Status }) => Status === 'passing')) return 'since the backup'
  return !hasFailover && unprotected.some(({ At }) => At === '') ? 'all data' : 'unknown'
}

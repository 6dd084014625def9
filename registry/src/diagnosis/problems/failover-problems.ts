/** Services that have just failed over, that cannot start on their new host, that have no armed standby, or whose mirror has a problem. */
import {
  awaitsFirstData,
  backlogText,
  currentBacklog,
  currentMirror,
  fewHostsReason,
  lossText,
  type MirrorProblem,
  type Ownership,
  stoppedReason,
} from '../../api/ownership.ts'
import { shownText } from '../../api/secrets.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { Millis } from '../../model.ts'
import type { ClusterState, HostState } from '../cluster-state.ts'
import { projectAddress } from '../links.ts'
import { code, phrase } from '../phrase.ts'
import { unitOperands, withMergedUnits } from '../projects/failover-units.ts'
import { type ProjectService, projectServices } from '../projects/project-state.ts'
import type { Problem } from './problem.ts'
import { faultId } from './project-problems.ts'
import { awaitsVoter } from './voter-problems.ts'

/** Long enough for a notification. */
export const takeoverShown: Millis = 300_000
export const takeoverEnding = 'This warning ends five minutes after the takeover.'
/** A new standby needs a moment, or its first round or backup. An update needs longer. Rounds fail while the standby reboots. */
const delays = { arming: 30_000, firstData: 300_000, update: 600_000, failingRounds: 180_000 }
/** The former owner ends the problem after a prune, but may have left the unit by then. */
const lostWritesShown: Millis = 7 * 86_400_000
/** Leaves room for the remedy in a notification. */
const causeLengthMax = 400

export function failoverProblems(state: ClusterState, now: Millis): Problem[] {
  return withMergedUnits(projectServices(state.projects)).flatMap((service) =>
    service.ownership
      ? [
          ...takeoverProblems(service, service.ownership, state.hosts, now),
          ...lostWritesProblems(service, service.ownership, now),
          ...protectionProblems(service, service.ownership, state, now),
        ]
      : [],
  )
}

/** The problems of the standby and of its mirror. One cause makes one problem. */
function protectionProblems(
  service: ProjectService,
  ownership: Ownership,
  state: ClusterState,
  now: Millis,
): Problem[] {
  const silent = state.hosts.flatMap(({ node, isSilent }) => (isSilent ? node.name : []))
  const problem = currentMirror(ownership)?.problem
  if (problem?.kind === 'replaced') return [replacedData(service, ownership, problem)]
  const standby = awaitsVoter(ownership, state) ? [] : standbyProblems(service, ownership, silent, now)
  if (problem?.kind === 'repaired') return [...standby, repairedMirror(service, ownership, problem)]
  const failure = roundFailure(ownership)
  const isShown =
    failure !== undefined &&
    standby.length === 0 &&
    !silent.includes(ownership.standby) &&
    now - failure.since >= delays.failingRounds
  return isShown ? [failingMirror(service, ownership, failure)] : standby
}

/** Undefined while the unit is stopped or being updated. */
function roundFailure(ownership: Ownership): MirrorProblem | undefined {
  const problem = currentMirror(ownership)?.problem
  const isIdle = ownership.isSuspended || ownership.reason === stoppedReason
  return problem?.kind === 'failing' && !isIdle ? problem : undefined
}

const causeOf = ({ text }: { text: string }): string => shownText(text).slice(0, causeLengthMax)

/** A sentence after a space; '' unless much data waits for the standby. */
function backlogSentence(ownership: Ownership): string {
  const backlog = currentBacklog(ownership)
  return backlog ? ` The transfer to ${ownership.standby} has ${backlogText(backlog)}.` : ''
}

function about(
  { project, name, qualifiedName }: ProjectService,
  command: string,
  on?: string,
): Omit<Problem, 'id' | 'title' | 'detail'> {
  const next = { address: projectAddress(project), label: 'View project', command, ...(on && { on }) }
  return { topic: 'services', tone: 'warn', project, ...(name && { service: qualifiedName }), next }
}

export const isTakeoverProblem = ({ id }: Problem): boolean => id.startsWith('takeover-')

/** A takeover without a loss, such as a planned handover, is only an event. */
function takeoverProblems(
  service: ProjectService,
  { takeovers: [latest] }: Ownership,
  hosts: readonly HostState[],
  now: Millis,
): Problem[] {
  if (latest === undefined || latest.loss === 0 || now - latest.at > takeoverShown) return []
  const { from, to, at, index } = latest
  // A host that has joined since then has only taken over the name.
  const isDataKept = hosts.some(({ node }) => node.name === from && node.createIndex > 0 && node.createIndex < index)
  return [
    {
      ...about(service, `registry projects ${shellWord(service.project)}`),
      id: `takeover-${faultId(service)}:${index}`,
      since: at,
      lostHost: from,
      isPast: true,
      title: `${service.qualifiedName} has failed over from ${from} to ${to}`,
      detail: `${lossText(latest)}.${isDataKept ? ` ${from} keeps its data under another name.` : ''} ${takeoverEnding}`,
    },
  ]
}

function lostWritesProblems(service: ProjectService, { takeovers }: Ownership, now: Millis): Problem[] {
  return takeovers.flatMap(({ from, to, index, lostWrites }): Problem[] => {
    if (lostWrites === undefined || now - lostWrites.since > lostWritesShown) return []
    const prune = `docker rollcall prune ${shellWord(service.project)}`
    return [
      {
        ...about(service, 'docker logs --tail 20 rollcall-recovery', from),
        id: `lost-writes-${faultId(service)}:${index}`,
        tone: 'bad',
        since: lostWrites.since,
        title: `The handover of ${service.qualifiedName} from ${from} to ${to} has lost writes`,
        detail: [
          `${from} reports: ${causeOf(lostWrites)}. Rescue the writes from that data. `,
          phrase`Then delete the old data with ${code(prune)}, which ends this problem.`,
        ],
      },
    ]
  })
}

function standbyProblems(
  service: ProjectService,
  ownership: Ownership,
  silent: readonly string[],
  now: Millis,
): Problem[] {
  const { owner, standby, isArmed, isSuspended, isStarting, reason, changedAt } = ownership
  const delay = isSuspended ? delays.update : awaitsFirstData(ownership) ? delays.firstData : delays.arming
  const failure = roundFailure(ownership)
  // An owner of release 0.9.0 also renews `changedAt` when the state of the mirror changes, which must not restart the delay.
  const since = Math.min(changedAt, failure?.since ?? Infinity)
  const id = `standby-${faultId(service)}`
  if (reason === fewHostsReason && !isSuspended && silent.includes(owner) && !silent.includes(standby))
    return [{ ...waitingTakeover(service, ownership), id, since }]
  const isStuck = reason !== '' && (isStarting || isArmed)
  if (!isStuck && (isArmed || isStarting || reason === stoppedReason || now - since < delay)) return []
  const { qualifiedName, project } = service
  const detail = `${shownText(reason || 'A deployment is running, or was interrupted')}.`
  if (isStuck) {
    const command = isArmed
      ? `docker rollcall failover ${unitOperands(service)}`
      : 'docker logs --tail 20 rollcall-recovery'
    const title = `${qualifiedName} cannot fail over to ${isArmed ? standby : owner}`
    return [
      { ...about(service, command, isArmed ? undefined : owner), tone: 'bad', id, since: changedAt, title, detail },
    ]
  }
  const rounds = failure && !silent.includes(standby) ? ` The mirror is not being updated: ${causeOf(failure)}.` : ''
  const protect = `docker rollcall protect ${shellWord(project)}`
  const command = isSuspended
    ? 'docker rollcall compose up -d'
    : reason === fewHostsReason
      ? 'registry members'
      : protect
  // With few hosts, the spare may have replaced the lost standby already.
  const lostHost = reason === fewHostsReason ? silent[0] : silent.find((host) => host === owner || host === standby)
  return [
    {
      ...about(service, command),
      lostHost: isSuspended ? undefined : lostHost,
      sharedTitle: { subject: qualifiedName, one: 'has no standby', many: 'have no standby' },
      brief:
        command === protect &&
        !silent.includes(owner) &&
        phrase`To choose another standby, run ${code('docker rollcall protect')}.`,
      id,
      since,
      title: `${qualifiedName} has no standby`,
      detail: `${detail}${rounds}${backlogSentence(ownership)} If ${owner} fails, no other host starts ${service.name ? 'the service' : 'the services with data'}.`,
    },
  ]
}

/** The owner has no fence while its standby is disarmed, so only the user can tell that a takeover is safe. */
function waitingTakeover(service: ProjectService, { owner }: Ownership): Omit<Problem, 'id'> {
  const command = `docker rollcall failover --from ${shellWord(owner)}`
  const advice = phrase`The standbys were disarmed after an earlier loss. If ${owner} is switched off, take over with ${code(command)}.`
  const text = { one: 'does not fail over by itself', many: 'do not fail over by themselves' }
  return {
    ...about(service, command),
    tone: 'bad',
    lostHost: owner,
    sharedTitle: { subject: service.qualifiedName, ...text },
    title: `${service.qualifiedName} ${text.one}`,
    brief: advice,
    detail: advice,
  }
}

function replacedData(service: ProjectService, { owner }: Ownership, problem: MirrorProblem): Problem {
  const project = shellWord(service.project)
  return {
    // Either remedy replaces data, so the next step only shows the project.
    ...about(service, `registry projects ${project}`),
    id: `replaced-data-${faultId(service)}`,
    tone: 'bad',
    since: problem.since,
    title: `The data of ${service.qualifiedName} on ${owner} was replaced`,
    detail: [
      `${owner} reports: ${causeOf(problem)}. The mirror is no longer updated, and no host would take over. `,
      phrase`To accept the new data, run ${code(`docker rollcall protect --accept-data ${project}`)}. `,
      'To undo the change, put the directory back or mount its disk, and restart the services. ',
      phrase`Alternatively, run ${code(`docker rollcall restore ${project} --at TIME`)} with a time before the change.`,
    ],
  }
}

function failingMirror(service: ProjectService, ownership: Ownership, problem: MirrorProblem): Problem {
  const { owner, standby } = ownership
  return {
    ...about(service, 'docker logs --tail 20 rollcall-recovery', owner),
    id: `mirror-${faultId(service)}`,
    since: problem.since,
    lostHost: owner,
    title: `The mirror of ${service.qualifiedName} on ${standby} is not being updated`,
    detail: `${owner} reports: ${causeOf(problem)}.${backlogSentence(ownership)} A takeover would lose the writes since the last round or backup.`,
  }
}

function repairedMirror(service: ProjectService, { owner, standby }: Ownership, problem: MirrorProblem): Problem {
  return {
    ...about(service, 'docker logs --tail 20 rollcall-recovery', standby),
    id: `repaired-mirror-${faultId(service)}`,
    since: problem.since,
    title: `A comparison has found and repaired a difference in the mirror of ${service.qualifiedName} on ${standby}`,
    detail: `${owner} reports: ${causeOf(problem)}. If this happens again, check the disks of both hosts. This warning ends after a day.`,
  }
}

/** One problem for all standbys that are disarmed because the cluster can spare no further voter. */
import { fewHostsReason, type Ownership } from '../../api/ownership.ts'
import { shortened } from '../../lib/counts.ts'
import type { ClusterState } from '../cluster-state.ts'
import { code, type Phrase, phrase } from '../phrase.ts'
import { type ProjectService, projectServices } from '../projects/project-state.ts'
import type { Problem } from './problem.ts'

const targetCommand = 'docker rollcall backup target URL'

export function voterProblems(state: ClusterState): Problem[] {
  const waiting = projectServices(state.projects).filter(({ ownership }) => ownership && awaitsVoter(ownership, state))
  if (waiting.length === 0) return []
  const { away, answering, voters } = state.servers
  const protection = protectionText(waiting, state)
  return [
    {
      id: 'disarmed',
      topic: 'services',
      tone: 'warn',
      since: Math.min(...waiting.flatMap(({ ownership }) => ownership?.changedAt ?? [])),
      lostHost: away[0],
      title: `Nothing fails over until ${away.join(' or ')} is back or replaced`,
      brief: protection,
      hasOwnAlert: true,
      detail: phrase`Only ${String(answering)} of ${String(voters)} voters are running, so the standbys are disarmed. ${protection}`,
      next: { address: 'cluster', label: 'View servers', command: 'docker rollcall hosts' },
    },
  ]
}

/** Whether only the return of a lost voter can arm the standby. */
export function awaitsVoter(ownership: Ownership, state: ClusterState): boolean {
  const { isArmed, isSuspended, isStarting, reason, owner } = ownership
  const { away, spare } = state.servers
  if (isArmed || isSuspended || isStarting || !state.hasLeader || away.length === 0 || spare > 0) return false
  if (away.includes(owner)) return false
  return reason === fewHostsReason || soleServer(state) === owner
}

/** The only running host beside a witness. */
function soleServer({ hosts }: ClusterState): string | undefined {
  const running = hosts.filter(({ isSilent, role }) => !isSilent && role !== 'external')
  const [first, second] = running.filter(({ isWitness }) => !isWitness)
  return running.some(({ isWitness }) => isWitness) && second === undefined ? first?.node.name : undefined
}

function protectionText(waiting: readonly ProjectService[], state: ClusterState): Phrase {
  const server = soleServer(state)
  if (server === undefined)
    return 'Mirrors and backups continue, and the loss of a further host stops only the services on that host.'
  const running = `The services on ${server} keep running, also without the witness.`
  const uploads = waiting.flatMap(({ backups }) => backups.filter(({ kind }) => kind === 'upload'))
  if (uploads.length === 0) return running
  // The name of a host has no colon.
  const exposed = waiting.filter(
    ({ backups }) =>
      backups.some(({ kind }) => kind === 'upload') &&
      !backups.some(({ kind, target }) => kind === 'upload' && target.includes(':')),
  )
  if (exposed.length === 0) return `${running} No host has a mirror, but the backups to further targets continue.`
  const projects = shortened([...new Set(exposed.map(({ project }) => project))])
  return phrase`${running} Only ${server} has the new data of ${projects}. To send backups elsewhere, run ${code(targetCommand)}.`
}

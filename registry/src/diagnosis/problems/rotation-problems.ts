/** Servers that were lost with the cluster's secrets, and a rotation of those secrets that has not ended. */
import type { RotationStatus } from '../../api/plugin/rotation.ts'
import { listed } from '../../lib/counts.ts'
import { code, phrase } from '../phrase.ts'
import type { NextStep, Problem } from './problem.ts'

const command = 'docker rollcall access rotate'
const next: NextStep = { address: 'cluster', label: 'View cluster', command }
const commands = phrase`${code(command)}, or without the Docker plugin, ${code('registry secure rotate')} on any host`

export function rotationProblems(rotation: RotationStatus): Problem[] {
  return [
    ...(rotation.LostHosts.length > 0 ? [lostSecrets(rotation.LostHosts)] : []),
    ...(rotation.Phase === 'idle' ? [] : [unfinishedRotation(rotation)]),
  ]
}

function lostSecrets(hosts: readonly string[]): Problem {
  const subject = `${listed(hosts)} ${hosts.length === 1 ? 'was' : 'were'}`
  return {
    id: 'lost-secrets',
    topic: 'access',
    tone: 'warn',
    title: `${subject} removed with the cluster's secrets still on disk`,
    detail: phrase`Anyone who has such a disk can join the cluster and read all its data, until a rotation that began after the removal has replaced the secrets. Run ${commands}.`,
    next,
  }
}

function unfinishedRotation({ Waiting: waiting }: RotationStatus): Problem {
  const reasons = waiting.map(({ Node, Reason }) => `${Node} ${Reason}. `).join('')
  const cause = waiting.length === 0 ? 'is not finished' : `is waiting for ${listed(waiting.map(({ Node }) => Node))}`
  return {
    id: 'unfinished-rotation',
    topic: 'access',
    tone: 'warn',
    title: `The rotation of the cluster's secrets ${cause}`,
    detail: phrase`${reasons}The old secrets may be valid until the rotation ends. If its command is no longer running, continue with ${commands}.`,
    next,
  }
}

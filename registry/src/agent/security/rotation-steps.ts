/**
 * What each phase of a rotation asks of a host, and how far the hosts have followed. Pure.
 *
 * A *step* counts the phases of all rotations: the first rotation has the steps 1 to 4, the second 5 to 8, and a cluster that was
 * never rotated is at 0. A host stores its step with its identity, and announces the step in a gossip tag.
 */
import type { RotationPhase, RotationStatus } from '../../api/plugin/rotation.ts'
import type { Member, NodeName } from '../../model.ts'
import type { ClusterSecurity } from '../../store/cluster-security.ts'
import type { Rotation } from '../../store/secret-rotation.ts'
import { withoutStaleNames } from '../members/stale-names.ts'

export type RotationStep = number

export const rotationTag = 'rotation'

/** The end of a rotation asks nothing more of a host. */
const stepsOfPhases: Readonly<Record<RotationPhase, number>> = {
  trusting: 1,
  switching: 2,
  switched: 3,
  retiring: 4,
  idle: 4,
}
const stepsPerRotation = stepsOfPhases.idle

export function rotationStep(rotation: Pick<Rotation, 'number' | 'phase'> | undefined): RotationStep {
  return rotation === undefined ? 0 : (rotation.number - 1) * stepsPerRotation + stepsOfPhases[rotation.phase]
}

const announcedStep = (tags: Member['tags']): RotationStep => Number(tags[rotationTag]) || 0

/** Whether a rotation has replaced the hosts' tokens after the step `from`, up to the step `to`. */
export function replacesTokens(from: RotationStep, to: RotationStep): boolean {
  const replacements = (step: RotationStep): number => Math.floor((step - stepsOfPhases.switching) / stepsPerRotation)
  return replacements(from) < replacements(to)
}

/** The certificates of the CAs that agents trust, in PEM format. The first CA issues certificates. */
export function trustedAuthorities({ authority, rotation }: ClusterSecurity): string[] {
  const other = rotation?.next?.authority.certificate ?? rotation?.formerAuthority
  return other === undefined ? [authority.certificate] : [authority.certificate, other]
}

/** The keyring of every agent, the primary key first. @param present the leader's keyring */
export function desiredGossipKeys({ rotation, gossipKey = '' }: ClusterSecurity, present: readonly string[]): string[] {
  switch (rotation?.phase) {
    case 'trusting':
      return [...new Set([...present, rotation.next?.gossipKey ?? ''])]
    case 'switching':
    case 'switched':
      return [...new Set([gossipKey, ...present])]
    case 'retiring':
      return [gossipKey]
    default:
      return [...present]
  }
}

/**
 * Why an agent must not be a member: the latest rotation began without it. During the rotation, its old secrets would otherwise
 * get it the log, and with the log the new secrets. A host that has joined since announces a step of that rotation.
 */
export function rotationRefusal(
  name: NodeName,
  tags: Member['tags'],
  rotation: Rotation | undefined,
): string | undefined {
  if (rotation === undefined || rotation.members.some(({ id }) => id === tags.id)) return undefined
  if (announcedStep(tags) >= rotationStep({ number: rotation.number, phase: 'trusting' })) return undefined
  return `"${name}" has secrets that the cluster has replaced since the host left or was removed; join the host again with a new join token`
}

export function rotationStatus(security: ClusterSecurity | undefined, members: readonly Member[]): RotationStatus {
  const { rotation, lostServers = [] } = security ?? {}
  return {
    Number: rotation?.number ?? 0,
    SwitchedAt: rotation?.tokensSince ?? 0,
    Phase: rotation?.phase ?? 'idle',
    Waiting: rotation === undefined ? [] : awaitedHosts(rotation, members),
    LostHosts: lostServers.map(({ name }) => name),
  }
}

function awaitedHosts(rotation: Rotation, members: readonly Member[]): RotationStatus['Waiting'] {
  const { number, phase } = rotation
  if (phase === 'idle') return []
  // `switched` only renews the certificates, so that agents replace the connections that the old CA has authenticated.
  const step = rotationStep({ number, phase: phase === 'switched' ? 'switching' : phase })
  const present = withoutStaleNames(members).filter(({ status }) => status !== 'left')
  const behind = present.filter(({ tags }) => announcedStep(tags) < step)
  const followers = members.filter(({ tags }) => announcedStep(tags) >= step)
  const knownIds = new Set([...present, ...followers].map(({ tags }) => tags.id))
  const absent = rotation.members.filter(({ id }) => !knownIds.has(id))
  return [
    ...behind.map(({ name, status }) => ({
      Node: name,
      Reason: status === 'failed' ? 'has failed: start it, or remove it' : 'has not completed this phase yet',
    })),
    ...absent.map(({ name }) => ({
      Node: name,
      Reason: 'is not running: start it, or remove it with "force-leave -prune"',
    })),
  ]
}

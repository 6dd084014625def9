/**
 * The rotation of a secured cluster's CA, gossip key and hosts' tokens (`api/plugin/rotation.ts` has the phases), and the record
 * of the servers that were lost with those secrets. The commands need `rotationFormat`. Field names are part of the format.
 */
import type { RotationPhase } from '../api/plugin/rotation.ts'
import type { FormatVersion } from '../format-versions.ts'
import type { Millis, NodeId, NodeName } from '../model.ts'
import type { ClusterAuthority, ClusterSecurity } from './cluster-security.ts'
import {
  expectBoolean,
  expectIndex,
  expectList,
  expectRecord,
  expectText,
  type Fields,
  malformedField,
} from './command-validation.ts'

export const rotationFormat: FormatVersion = 10

export interface RecordedHost {
  id: NodeId
  name: NodeName
}

/** The latest rotation. It stays in the state after its end. */
export interface Rotation {
  /** Counts from 1. */
  number: number
  phase: RotationPhase
  /** The members at the rotation's beginning that have not been removed since. No other host may use the old secrets. */
  members: RecordedHost[]
  /** The secrets that replace those of `ClusterSecurity` after `trusting`. Only servers have the two keys. */
  next?: NextSecrets
  /** The certificate of the former CA, while agents still trust it. */
  formerAuthority?: string
  /** Hosts' tokens that were created before this time are old. A time, because a restore changes the indexes of tokens. */
  tokensSince: Millis
}

export interface NextSecrets {
  authority: ClusterAuthority
  gossipKey?: string
}

export interface LostServer {
  name: NodeName
  /** The number of the latest rotation when the server was removed. Only a later rotation replaces all that it knew. */
  rotation: number
}

export type RotationCommand =
  /** Does nothing unless `number` follows that of a rotation that has ended. */
  | { type: 'security.beginRotation'; number: number; next: NextSecrets; members: RecordedHost[] }
  /** Does nothing unless `phase` follows the present phase. Only `switching` has `tokensSince`. */
  | { type: 'security.advanceRotation'; number: number; phase: RotationPhase; tokensSince?: Millis }
  | { type: 'security.addServer'; server: RecordedHost }
  /** `isLost`: the host did not leave by itself. */
  | { type: 'security.removeHost'; id: NodeId; isLost: boolean }

export const nextPhases: Readonly<Record<RotationPhase, RotationPhase | undefined>> = {
  trusting: 'switching',
  switching: 'switched',
  switched: 'retiring',
  retiring: 'idle',
  idle: undefined,
}

/** Returns `security` itself if the command changes nothing. */
export function applyRotation(security: ClusterSecurity, command: RotationCommand): ClusterSecurity {
  const { rotation, servers = [] } = security
  switch (command.type) {
    case 'security.beginRotation': {
      const { number, next, members } = command
      if ((rotation?.phase ?? 'idle') !== 'idle' || number !== (rotation?.number ?? 0) + 1) return security
      const tokensSince = rotation?.tokensSince ?? 0
      return { ...security, rotation: { number, phase: 'trusting', members, next, tokensSince } }
    }
    case 'security.advanceRotation':
      if (rotation?.number !== command.number || nextPhases[rotation.phase] !== command.phase) return security
      return advanced(security, rotation, command)
    case 'security.addServer': {
      const { id, name } = command.server
      return { ...security, servers: [...servers.filter((server) => server.id !== id), { id, name }] }
    }
    case 'security.removeHost':
      return withoutHost(security, command)
  }
}

function advanced(
  security: ClusterSecurity,
  rotation: Rotation,
  { phase, tokensSince = rotation.tokensSince }: { phase: RotationPhase; tokensSince?: Millis },
): ClusterSecurity {
  const { number, members, next } = rotation
  switch (phase) {
    case 'switching': {
      const formerAuthority = security.authority.certificate
      return { ...security, ...next, rotation: { number, phase, members, formerAuthority, tokensSince } }
    }
    case 'retiring':
      return { ...security, rotation: { number, phase, members, tokensSince } }
    case 'idle': {
      const lostServers = (security.lostServers ?? []).filter((server) => server.rotation >= number)
      return { ...security, rotation: { number, phase, members: [], tokensSince }, lostServers }
    }
    default:
      return { ...security, rotation: { ...rotation, phase } }
  }
}

function withoutHost(security: ClusterSecurity, { id, isLost }: { id: NodeId; isLost: boolean }): ClusterSecurity {
  const { rotation, servers = [], lostServers = [] } = security
  const isOther = (host: RecordedHost): boolean => host.id !== id
  const name = isLost ? servers.find((server) => server.id === id)?.name : undefined
  return {
    ...security,
    servers: servers.filter(isOther),
    ...(rotation && { rotation: { ...rotation, members: rotation.members.filter(isOther) } }),
    ...(name !== undefined && {
      lostServers: [...lostServers.filter((lost) => lost.name !== name), { name, rotation: rotation?.number ?? 0 }],
    }),
  }
}

function expectHost(value: unknown, what: string): void {
  const host = expectRecord(value, what)
  for (const field of ['id', 'name']) expectText(host[field], `${what}.${field}`)
}

export const rotationShapes: Readonly<Record<RotationCommand['type'], (command: Fields) => void>> = {
  'security.beginRotation': (command) => {
    expectIndex(command.number, 'number')
    for (const member of expectList(command.members, 'members')) expectHost(member, 'member')
    const { authority, gossipKey, ...others } = expectRecord(command.next, 'next')
    const { certificate, privateKey } = expectRecord(authority, 'next.authority')
    expectText(certificate, 'next.authority.certificate')
    const areTexts = [privateKey, gossipKey].every((secret) => secret === undefined || typeof secret === 'string')
    // The error never shows the values: they are secrets.
    if (!areTexts || Object.keys(others).length > 0) throw malformedField('next', 'a CA and a gossip key', '')
  },
  'security.advanceRotation': ({ number, phase, tokensSince = 0 }) => {
    expectIndex(number, 'number')
    expectIndex(tokensSince, 'tokensSince')
    if (!Object.hasOwn(nextPhases, expectText(phase, 'phase'))) throw malformedField('phase', 'a known phase', phase)
  },
  'security.addServer': (command) => expectHost(command.server, 'server'),
  'security.removeHost': (command) => {
    expectText(command.id, 'id')
    expectBoolean(command.isLost, 'isLost')
  },
}

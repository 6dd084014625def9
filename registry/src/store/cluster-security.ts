/**
 * The cluster's security stage, its certificate authority, and the tokens with which hosts join. Only servers have the
 * authority's key, the first gossip key and the hashes of join tokens.
 */
import type { Index, Millis } from '../model.ts'
import type { Result } from './command.ts'
import { expectIndex, expectRecord, expectText, expectUuid, type Fields, malformedField } from './command-validation.ts'
import {
  applyRotation,
  type LostServer,
  type RecordedHost,
  type Rotation,
  type RotationCommand,
  rotationShapes,
} from './secret-rotation.ts'

/**
 * Every agent follows the stage of the cluster, and the leader begins the next one when all agents have arrived at the
 * present one. So an open cluster becomes a protected one while it works. Numbers are part of the format.
 *
 *  1  every agent gets a certificate and the gossip key; it takes protected and plain connections
 *  2  agents speak TLS and encrypt gossip
 *  3  agents refuse plain traffic, and connections without a certificate
 *  4  access control is on, and allows what no rule forbids: clients get their tokens
 *  5  access control denies what no rule allows
 */
export const securityStages = { certificates: 1, outgoing: 2, incoming: 3, tokens: 4, deny: 5 } as const
export type SecurityStage = (typeof securityStages)[keyof typeof securityStages]

export interface ClusterAuthority {
  /** The authority's certificate in PEM format. */
  certificate: string
  /** The authority's private key. Only servers have it. */
  privateKey?: string
}

export interface ClusterSecurity {
  stage: SecurityStage
  /** The stage up to which the leader advances by itself. */
  target: SecurityStage
  authority: ClusterAuthority
  /** The gossip key for agents that join while the pool has no keyring yet. Only servers have it. */
  gossipKey?: string
  /** Absent until the first rotation. */
  rotation?: Rotation
  /** The servers that have recorded that they hold these secrets, and have not left. */
  servers?: RecordedHost[]
  lostServers?: LostServer[]
}

/** A token that lets hosts join the cluster. */
interface JoinToken {
  id: string
  /** SHA-256 of its secret, in hex. */
  hash: string
  role: 'server' | 'client'
  /** The time of expiry, by the wall clock. */
  expires: Millis
  /** How many hosts may still use the token. */
  uses: number
}

export type SecurityCommand =
  /** Refused when the cluster has a security state already. */
  | { type: 'security.begin'; security: ClusterSecurity }
  /** Stage and target never decrease. */
  | { type: 'security.advance'; stage: SecurityStage }
  | { type: 'security.aim'; target: SecurityStage }
  | { type: 'security.addJoinToken'; joinToken: JoinToken }
  /** Takes one use; `value` is false if none is left. The server that got the request has checked the expiry. */
  | { type: 'security.useJoinToken'; id: string }
  | { type: 'security.removeJoinToken'; id: string }
  | RotationCommand

export interface SecurityState {
  changed: Index
  security: ClusterSecurity | undefined
  joinTokens: JoinToken[]
}

export const noSecurity: SecurityState = { changed: 0, security: undefined, joinTokens: [] }

/** The state is never modified, only replaced. */
export function applySecurity(state: SecurityState, index: Index, command: SecurityCommand): [SecurityState, Result] {
  const { security, joinTokens } = state
  const changedTo = (change: Partial<SecurityState>): [SecurityState, Result] => [
    { ...state, ...change, changed: index },
    { value: true },
  ]
  switch (command.type) {
    case 'security.begin':
      if (security !== undefined) return [state, { error: 'this cluster has a certificate authority already' }]
      return changedTo({ security: command.security })
    case 'security.advance':
      if (security === undefined) return [state, { error: 'this cluster has no certificate authority yet' }]
      if (command.stage <= security.stage) return [state, { value: false }]
      return changedTo({ security: { ...security, stage: command.stage } })
    case 'security.aim':
      if (security === undefined) return [state, { error: 'this cluster has no certificate authority yet' }]
      if (command.target <= security.target) return [state, { value: false }]
      return changedTo({ security: { ...security, target: command.target } })
    case 'security.addJoinToken':
      return changedTo({
        joinTokens: [...joinTokens.filter(({ id }) => id !== command.joinToken.id), command.joinToken],
      })
    case 'security.useJoinToken': {
      const token = joinTokens.find(({ id }) => id === command.id)
      if (token === undefined || token.uses < 1) return [state, { value: false }]
      const used = { ...token, uses: token.uses - 1 }
      return changedTo({
        joinTokens: joinTokens.flatMap((each) => (each !== token ? each : used.uses > 0 ? used : [])),
      })
    }
    case 'security.removeJoinToken':
      return changedTo({ joinTokens: joinTokens.filter(({ id }) => id !== command.id) })
    default: {
      if (security === undefined) return [state, { error: 'this cluster has no certificate authority yet' }]
      const changed = applyRotation(security, command)
      if (changed === security) return [state, { value: false }]
      return changedTo({ security: changed, joinTokens: command.type === 'security.beginRotation' ? [] : joinTokens })
    }
  }
}

function expectStage(value: unknown): void {
  if (!Object.values(securityStages).includes(value as SecurityStage)) throw malformedField('stage', '1 to 5', value)
}

export const securityShapes: Readonly<Record<SecurityCommand['type'], (command: Fields) => void>> = {
  'security.begin': (command) => {
    const security = expectRecord(command.security, 'security')
    expectStage(security.stage)
    expectStage(security.target)
    const authority = expectRecord(security.authority, 'security.authority')
    expectText(authority.certificate, 'security.authority.certificate')
    // The error never shows the values: they are secrets.
    for (const secret of [authority.privateKey, security.gossipKey]) {
      if (secret !== undefined && typeof secret !== 'string') throw malformedField('security', 'string secrets', '')
    }
  },
  'security.advance': (command) => expectStage(command.stage),
  'security.aim': (command) => expectStage(command.target),
  'security.addJoinToken': (command) => {
    const token = expectRecord(command.joinToken, 'joinToken')
    expectUuid(token.id)
    for (const field of ['hash', 'role']) expectText(token[field], `joinToken.${field}`)
    for (const field of ['expires', 'uses']) expectIndex(token[field], `joinToken.${field}`)
  },
  'security.useJoinToken': (command) => expectUuid(command.id),
  'security.removeJoinToken': (command) => expectUuid(command.id),
  ...rotationShapes,
}

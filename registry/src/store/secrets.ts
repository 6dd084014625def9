/**
 * The replicated state without secrets, for agents that are not servers. Such an agent finds a request's token by the
 * hash of its secret, so it decides like a server, but its memory and disk hold no usable secret.
 */
import { pack } from 'msgpackr/pack'
import { type AclToken, type AclTokenDefinition, anonymousSecret } from '../acl/model.ts'
import { secretHash } from '../acl/secret-hash.ts'
import type { Cipher } from '../io/io.ts'
import type { PreparedQueryDefinition } from '../model.ts'
import type { ClusterSecurity, SecurityState } from './cluster-security.ts'
import { beginsWith, type Command, commandBeginning, decodeCommand } from './command.ts'
import type { NextSecrets } from './secret-rotation.ts'

export type Sha256 = Cipher['sha256']

/** The beginnings of commands that can have secrets. All other commands are passed on undecoded. */
const beginnings = (
  [
    'acl.bootstrap',
    'acl.token.set',
    'query.set',
    'replacement.add',
    'security.begin',
    'security.addJoinToken',
    'security.beginRotation',
  ] as const
).map(commandBeginning)

/** Whether a command of the log is of a type that can have secrets. */
export function canHaveSecrets(data: Uint8Array): boolean {
  return beginnings.some((beginning) => beginsWith(data, beginning))
}

/** @param data a command of the log */
export function commandWithoutSecrets(data: Uint8Array, sha256: Sha256): Uint8Array {
  return pack(withoutSecrets(decodeCommand(data), sha256))
}

function withoutSecrets<Given extends Command>(command: Given, sha256: Sha256): Given {
  switch (command.type) {
    case 'acl.bootstrap':
    case 'acl.token.set':
      return { ...command, token: tokenWithoutSecret(command.token) }
    case 'query.set':
      return { ...command, query: queryWithoutSecret(command.query, sha256) }
    case 'replacement.add':
      return { ...command, rows: command.rows.map((row) => withoutSecrets(row, sha256)) }
    case 'security.begin':
      return { ...command, security: securityWithoutSecrets(command.security) }
    case 'security.addJoinToken':
      return { ...command, joinToken: { ...command.joinToken, hash: '' } }
    case 'security.beginRotation':
      return { ...command, next: withoutKeys(command.next) }
    default:
      return command
  }
}

export function tokenWithoutSecret<Row extends AclToken | AclTokenDefinition>(token: Row): Row {
  const { secret, ...rest } = token
  if (secret === anonymousSecret) return token
  return rest as Row
}

export function queryWithoutSecret<Row extends PreparedQueryDefinition>(query: Row, sha256: Sha256): Row {
  return query.token === '' ? query : { ...query, token: '', tokenHash: secretHash(sha256, query.token) }
}

export function stateWithoutSecrets({ changed, security, joinTokens }: SecurityState): SecurityState {
  return {
    changed,
    security: security && securityWithoutSecrets(security),
    joinTokens: joinTokens.map((each) => ({ ...each, hash: '' })),
  }
}

function securityWithoutSecrets(security: ClusterSecurity): ClusterSecurity {
  const { stage, target, rotation, servers, lostServers } = security
  return {
    stage,
    target,
    ...withoutKeys(security),
    ...(rotation && { rotation: { ...rotation, ...(rotation.next && { next: withoutKeys(rotation.next) }) } }),
    ...(servers && { servers }),
    ...(lostServers && { lostServers }),
  }
}

const withoutKeys = ({ authority }: NextSecrets): NextSecrets => ({ authority: { certificate: authority.certificate } })

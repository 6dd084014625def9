/** The token of `acl.tokens.initial_management`: the leader makes it when the cluster has none with this secret. */
import { type AclView, managementPolicyId } from '../../acl/model.ts'
import type { Millis } from '../../model.ts'
import type { Command } from '../../store/command.ts'

interface InitialManagement {
  secret: string
  /** The hash of the secret. */
  hash: string
  acl: AclView
  uuid: () => string
  wall: Millis
}

export function initialManagementToken({ secret, hash, acl, uuid, wall }: InitialManagement): Command | undefined {
  if (acl.tokenByHash(hash) !== undefined) return undefined
  const token = {
    accessor: uuid(),
    hash,
    secret,
    description: 'Initial Management Token',
    policies: [managementPolicyId],
    roles: [],
    serviceIdentities: [],
    nodeIdentities: [],
    local: false,
    created: Math.round(wall),
    expires: 0,
  }
  return acl.bootstrapped === 0 ? { type: 'acl.bootstrap', token } : { type: 'acl.token.set', token, create: true }
}

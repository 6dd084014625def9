/** The leader's check of commands that come from other agents: an agent may have no access control, or an older copy of the tokens. */
import { refusalMessage } from '../../acl/refusal-message.ts'
import { PermissionDenied, Refused } from '../../errors.ts'
import type { Command } from '../../store/command.ts'
import type { StoreView } from '../../store/view.ts'
import { refuseAbandoned } from '../leader/abandoned-hosts.ts'
import { refuseReplaced } from '../leader/replaced-containers.ts'
import type { AccessControl } from './access-control.ts'
import { missingPermission, refusedOperations } from './command-permissions.ts'

/** @param tokenKey '' for the anonymous one @throws PermissionDenied, AclNotFound, Refused */
export function checkCommand(command: Command, tokenKey: string, acl: AccessControl, view: StoreView): void {
  refuseAbandoned(command, view)
  refuseReplaced(command, view)
  if (!acl.enabled) return
  if (isLogout(command, tokenKey, acl, view)) return
  const access = acl.forwardedAccess(tokenKey)
  const missing =
    command.type === 'txn'
      ? refusedOperations(command.operations, view, access.authorizer)[0]?.missing
      : missingPermission(command, view, access.authorizer)
  // Only the message reaches the other agent.
  if (missing !== undefined) throw new PermissionDenied(refusalMessage(missing, access), missing)
  if (acl.primary !== undefined && isShared(command, view, acl.primary.hasTokens)) {
    const where = acl.primary.datacenter
    throw new Refused(
      `this data is replicated from datacenter "${where}"; change it there with -datacenter=${where} or ?dc=${where}`,
    )
  }
}

/** A token that a login made may delete itself. */
function isLogout(command: Command, tokenKey: string, acl: AccessControl, view: StoreView): boolean {
  if (command.type !== 'acl.token.delete' || command.accessor !== acl.accessorOf(tokenKey)) return false
  return view.acl.token(command.accessor)?.authMethod !== undefined
}

/** Whether the command changes rows that are copied from the primary datacenter; the next copy would undo it. */
function isShared(command: Command, { acl }: StoreView, hasTokens: boolean): boolean {
  switch (command.type) {
    case 'acl.policy.set':
    case 'acl.policy.delete':
    case 'acl.role.set':
    case 'acl.role.delete':
      return true
    case 'acl.token.set':
      return hasTokens && !command.token.local
    case 'acl.token.delete':
      return hasTokens && acl.token(command.accessor)?.local === false
    default:
      return false
  }
}

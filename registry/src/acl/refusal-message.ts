/** The message of a refusal, as in later Consul versions: which token lacks which permission. */
import type { Authorizer, RequiredPermission } from './access.ts'
import { anonymousAccessor } from './model.ts'

/** The placeholder for a name that `isNameSecret` hides. */
export const secretName = 'for a name that it may not read'

export function refusalMessage(need: RequiredPermission, token: { accessor: string; authorizer: Authorizer }): string {
  const { resource, access, name } = need
  const subject = isNameSecret(need, token.authorizer) ? ` ${secretName}` : name && ` on ${JSON.stringify(name)}`
  const lacks = `lacks permission '${resource}:${access}'${subject}`
  // Tests of Consul's Go library compare the whole of this text.
  return token.accessor === anonymousAccessor
    ? `Permission denied: anonymous token ${lacks}. The anonymous token is used implicitly when a request does not specify a token.`
    : `Permission denied: token with AccessorID '${token.accessor}' ${lacks}`
}

/** Whether a refusal would tell the token a name that it has not sent and may not read. Consul tells such names. */
export function isNameSecret(need: RequiredPermission, authorizer: Authorizer): boolean {
  return need.isLookedUp === true && !authorizer.decision({ ...need, access: 'read' }).allowed
}

/** Marks a permission whose name was looked up in the state by the id that the client gave. */
export function lookedUp(need: RequiredPermission, id: string): RequiredPermission {
  return id.includes(need.name) ? need : { ...need, isLookedUp: true }
}

/** A permission in words: `key:write on "app/a"`. */
export const permissionText = ({ resource, access, name }: RequiredPermission): string =>
  `${resource}:${access}${name === '' ? '' : ` on ${JSON.stringify(name)}`}`

/**
 * Advice after a refusal by access control: where the token came from, and the rule that it needs. The message names
 * the token and what it lacks; where it does not, as with older Consuls, the advice does.
 */
import { type Access, type RequiredPermission, type Resource, resources } from '../acl/access.ts'
import { anonymousAccessor } from '../acl/model.ts'
import { permissionText, secretName } from '../acl/refusal-message.ts'
import { allowingRule } from '../acl/rules.ts'
import type { Client, UnexpectedAnswer } from '../client/client.ts'
import { tokenOrigin } from '../client/node/agent-credentials.ts'
import type { ConnectOptions, Environment } from '../client/node/connect-options.ts'
import { findCode } from '../lib/message-codes.ts'
import type { AccessNotes } from './access-notes.ts'

interface Asked {
  client: () => Client
  connection: ConnectOptions
  environment: Environment
}

/** Advice for a list that is empty only because access control hid its rows. */
export function filteredAdvice(request: string, { connection, environment }: Omit<Asked, 'client'>): string {
  const origin = tokenOrigin(connection, environment)
  const token = origin === undefined ? 'requests without a token' : `the token from ${origin}`
  const hidden = `Some results are hidden because ${token} may not read them. For details, run: registry acl why ${JSON.stringify(request)}`
  return origin === undefined ? `${hidden}\n${howToPassToken}` : hidden
}

const howToPassToken = `To pass a token, set CONSUL_HTTP_TOKEN, or use -token or -token-file. The management token can read everything.
It was printed once, by "scripts/join.sh" or "registry secure", when the cluster was secured.`

/** Undefined for an error that is no refusal. */
export async function refusalAdvice(
  { status, text }: UnexpectedAnswer,
  { missing, path }: AccessNotes,
  { client, connection, environment }: Asked,
): Promise<string[] | undefined> {
  if (text.includes('ACL support disabled')) return [isOff]
  const reset = /no longer allowed \(reset index: (\d+)\)/.exec(text)
  if (reset !== null) return [resetAdvice(reset[1]!, await leaderOf(client()))]
  // The message says all there is: the agent cannot know whether the token exists.
  const unreached = findCode(text, 'no-server')
  if (unreached !== undefined) return unreached.rest === '' ? [noServer] : []
  const need = missing === undefined ? permissionInText(text) : permissionInHeader(missing)
  if (need === undefined && (status !== 403 || !/ACL not found|Permission denied/.test(text))) return undefined
  const origin = tokenOrigin(connection, environment)
  const self = await client()
    .acl.token.self()
    .catch(() => undefined)
  if (text.includes('ACL not found')) return [self === undefined ? unknownToken(origin, path) : unknownRow(path)]
  const isAnonymous = self === undefined || self.AccessorID === anonymousAccessor
  const description = self?.Description ? `"${self.Description}"` : ''
  const first =
    origin === undefined && need?.resource === 'acl'
      ? ' If the cluster has no tokens yet, run "registry acl bootstrap" to create the first token.'
      : ''
  const rule =
    need === undefined
      ? []
      : [
          text.includes(secretName)
            ? nameInLog
            : `To allow the request, add this rule to a policy of the token (and remove any deny rule for the same name): ${allowingRule(need)}`,
        ]
  if (text.includes('lacks permission')) {
    if (origin === undefined && isAnonymous) return [`Provide a token with ${tokenSources}.${first}`, ...rule]
    const token = origin === undefined ? "the agent's default token" : `the token from ${origin}`
    const without = origin === undefined ? ` Provide a different token with ${tokenSources}.` : ''
    return [`The request used ${token}${description && ` (${description})`}.${without}`, ...rule]
  }
  const lacks = need === undefined ? 'lacks a permission' : `lacks ${permissionText(need)}`
  const name = self === undefined ? '' : ` (${self.AccessorID}${description && `, ${description}`})`
  if (origin !== undefined) return [`The token from ${origin}${name} ${lacks}.`, ...rule]
  const counted = isAnonymous ? 'the anonymous token' : `the agent's default token${name}`
  return [`${noToken}, and ${counted} ${lacks}.${first}`, ...rule]
}

const nameInLog = 'To find the name, look for "Request refused" in the agent log.'

const isOff =
  'Access control is disabled. To enable it, run "registry secure", or "scripts/join.sh --secure" on a Docker host.'

/** Once there is a management token, getting another one takes access to the leader's disk. */
const resetAdvice = (index: string, leader: string) =>
  `The cluster already has a management token. If you have lost it, write ${index} to the file acl-bootstrap-reset in the data directory of the leader${leader && ` (${leader})`}, then run this command again.`

/** The leader's address, which needs no token; '' if unknown. */
const leaderOf = (client: Client) =>
  client.status.leader().then(
    ({ value }) => value,
    () => '',
  )

/** Advice for a message that ends without the reason. */
const noServer = 'Check the agent log to see why the agent cannot reach a server.'

const tokenSources = '-token-file, -token or CONSUL_HTTP_TOKEN'
const noToken = `No token was provided (${tokenSources})`

function unknownToken(origin: string | undefined, path: string): string {
  if (origin !== undefined) {
    return `The secret from ${origin} does not match any token. The token was deleted, has expired, or belongs to another cluster.`
  }
  // The anonymous token does not count as the caller's own.
  if (path === '/v1/acl/token/self') return `${noToken}.`
  return `${noToken}, and the agent's default token (acl.tokens.default) does not exist.`
}

/** The same message stands for a token, policy or role that the request names. */
function unknownRow(path: string): string {
  const [, kind = 'token'] = /^\/v1\/acl\/(policy|role)\//.exec(path) ?? []
  return `The ${kind} does not exist. Run "registry acl ${kind} list" to see what is available.`
}

/** Parses `key:write:app%2Fa`. */
function permissionInHeader(text: string): RequiredPermission | undefined {
  const [resource = '', access, name = ''] = text.split(':')
  return permissionFrom(resource, access, decodeURIComponent(name))
}

/** Parses `… lacks permission 'key:write' on "a"` and `Missing service:write on web`. */
function permissionInText(text: string): RequiredPermission | undefined {
  const [, resource = '', access, quoted, plain] =
    /(?:lacks permission '|Missing )(\w+):(\w+)'?(?: on (?:"(.*)"|([^\s)]+)))?/.exec(text) ?? []
  return permissionFrom(resource, access, quoted ?? plain ?? '')
}

function permissionFrom(resource: string, access: string | undefined, name: string): RequiredPermission | undefined {
  const isKnown = resources.includes(resource as Resource) && ['read', 'list', 'write'].includes(access ?? '')
  return isKnown ? { resource: resource as Resource, access: access as Access, name } : undefined
}

/**
 * The tokens that Rollcall makes for people. A token's description and its only policy tell whose token it is, so every other token
 * is the user's own. Existing clusters have such tokens, so the descriptions and the policies' names must not change.
 */

/** `shared`: the one token that all laptops of the previous release used. */
export type PersonKind = 'laptop' | 'read-only' | 'shared'

export interface Person {
  Name: string
  Kind: PersonKind
}

export interface PersonShape extends Person {
  CreateTime: string
  /** Absent if the token does not expire. */
  ExpirationTime?: string
}

export interface PersonRequest {
  Name: string
  Kind: 'laptop' | 'read-only'
  /** A duration after which the token expires. Default: never. */
  TTL?: string
}

export interface PersonGrant {
  SecretID: string
  /** The cluster has no leader, and so cannot create a token. The secret belongs to another laptop, and must not be saved. */
  IsBorrowed: boolean
}

export const peoplePath = '/v1/rollcall/people'

export interface PersonPolicy {
  name: string
  description: string
  rules: string
}

const catalogRules = `node_prefix "" { policy = "read" }
service_prefix "" { policy = "read" }
`

const deployPolicy: PersonPolicy = {
  name: 'rollcall-deploy',
  description: 'Lets docker rollcall deploy projects',
  rules: `key_prefix "rollcall/deploy/" { policy = "write" }
session_prefix "" { policy = "write" }
${catalogRules}`,
}

/** The status and the pages take what they show of deployments and backups from the catalog's permissions, and need no key. */
const readOnlyPolicy: PersonPolicy = {
  name: 'rollcall-read-only',
  description: 'Lets a colleague see the status and the web UI',
  rules: catalogRules,
}

/** A token's description is the prefix, followed by the person's name. */
export const personKinds: Readonly<Record<PersonKind, { prefix: string; policy: PersonPolicy }>> = {
  laptop: { prefix: 'docker rollcall for ', policy: deployPolicy },
  'read-only': { prefix: 'read-only access for ', policy: readOnlyPolicy },
  shared: { prefix: 'docker rollcall, saved on ', policy: deployPolicy },
}

/** Undefined for any other token. @param policies the names of the token's policies */
export function personOf(description: string, policies: readonly (string | undefined)[]): Person | undefined {
  if (policies.length !== 1) return undefined
  for (const [kind, { prefix, policy }] of Object.entries(personKinds)) {
    if (!description.startsWith(prefix) || policies[0] !== policy.name) continue
    const name = description.slice(prefix.length)
    // The description of a shared token names the host that has its file.
    return { Name: kind === 'shared' ? `shared-${name}` : name, Kind: kind as PersonKind }
  }
  return undefined
}

export const isPersonName = (name: string): boolean => /^[\p{L}\p{N}][\p{L}\p{N}_.@+-]{0,127}$/u.test(name)

export const personNameRule = 'up to 128 letters, digits and the characters _ . @ + -, starting with a letter or digit'

/** The token with which the plugin works in a secured cluster. Each laptop has its own. */
import { randomBytes } from 'node:crypto'
import { hostname, userInfo } from 'node:os'
import type { Client } from 'registry/client'
import { type Person, type PersonGrant, personOf } from 'registry/people'

export const tokenAdvice = 'To get a token for this machine, unset CONSUL_HTTP_TOKEN, and run "docker rollcall connect"'

/** The previous release left one token for all laptops in this file, in the data directory of one agent. */
export const sharedTokenFile = 'deploy-token'

/** Two laptops can have the same user and host name, so the name ends with random digits. */
export function newLaptopName(): string {
  const owner = `${userInfo().username}@${hostname().split('.')[0]}`
  const plain = owner.replace(/[^\w.@-]/g, '-').replace(/^[_.@-]+/, '')
  return `${plain.slice(0, 100) || 'laptop'}-${randomBytes(3).toString('hex')}`
}

/**
 * Returns the same token for the same name. A CI runner usually starts without settings, and so has a new name in each run. Its token
 * therefore expires a day after the last `connect`.
 * @param issuer has a management token, or the token of the server's own agent
 */
export function requestDeployToken(issuer: Client, name: string, { CI = '' }: NodeJS.ProcessEnv): Promise<PersonGrant> {
  const isRunner = !['', '0', 'false'].includes(CI.toLowerCase())
  return issuer.people.grant({ Name: name, Kind: 'laptop', ...(isRunner && { TTL: '24h' }) })
}

/**
 * Deletes the tokens of all laptops, and the shared token. Keeps the tokens of read-only colleagues, and those that the user has made.
 * @returns the names of the deleted tokens
 */
export async function revokeDeployTokens({ people }: Client): Promise<string[]> {
  const names = new Set((await people.list()).flatMap(({ Name, Kind }) => (Kind === 'read-only' ? [] : Name)))
  for (const name of names) await people.revoke(name)
  return [...names]
}

/** Whose token the client has. Undefined for a token that the user has made. */
export async function ownerOfToken({ acl }: Client): Promise<Person | undefined> {
  const { Description, Policies } = await acl.token.self()
  return personOf(Description, Policies?.map(({ Name }) => Name) ?? [])
}

/** False only if the agent refuses. The check-and-set index never matches, so nothing changes. */
export const mayDeploy = (registry: Client): Promise<boolean> =>
  registry.kv.delete('rollcall/deploy/', { cas: 1, signal: AbortSignal.timeout(3000) }).then(
    () => true,
    (error) => error.status !== 403,
  )

/** True only if the agent refuses to list the tokens. A management token is never saved. */
export const isLimited = ({ acl }: Client): Promise<boolean> =>
  acl.token.list().then(
    () => false,
    (error) => error.status === 403,
  )

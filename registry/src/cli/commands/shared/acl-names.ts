/** Finds tokens, policies and roles by what people type: the beginning of an id, or a name. */
import type { AclClient } from '../../../client/acl.ts'
import { type FlagValues, stringFlag } from '../../../formats/typed-flags.ts'
import { RemediableError, WrongUsage } from '../../command.ts'

const idLength = 36

/** Consul's short name for the token of requests without one. */
const anonymousToken = { name: 'anonymous', accessor: '00000000-0000-0000-0000-000000000002' }

/** @throws Error in Consul's words when none, or more than one, begins like this */
export async function tokenAccessor(client: AclClient, prefix: string): Promise<string> {
  if (prefix === anonymousToken.name) return anonymousToken.accessor
  return idWith(prefix, 'token', async () => (await client.token.list()).map(({ AccessorID }) => AccessorID))
}

export const policyId = (client: AclClient, prefix: string): Promise<string> =>
  idWith(prefix, 'policy', async () => (await client.policy.list()).map(({ ID }) => ID))

export const roleId = (client: AclClient, prefix: string): Promise<string> =>
  idWith(prefix, 'role', async () => (await client.role.list()).map(({ ID }) => ID))

/** A whole id is taken as it is: reading a list may need more permissions. */
export async function idWith(
  prefix: string,
  kind: string,
  all: () => Promise<string[]>,
  group: string = kind,
): Promise<string> {
  if (prefix.length === idLength) return prefix
  const [found, second] = (await all()).filter((id) => id.startsWith(prefix))
  if (found === undefined) throw new RemediableError(`No such ${kind} ID with prefix: ${prefix}`, seeList(group))
  if (second !== undefined)
    throw new RemediableError(`Partial ${kind} ID is not unique`, `Both ${found} and ${second} start with this prefix.`)
  return found
}

/** The policy that -id or -name names. @throws Error in Consul's words */
export async function policyNamed(client: AclClient, { id, name }: { id: string; name: string }): Promise<string> {
  return id !== '' ? policyId(client, id) : idNamed(name, 'policy', await client.policy.list())
}

export async function roleNamed(client: AclClient, { id, name }: { id: string; name: string }): Promise<string> {
  return id !== '' ? roleId(client, id) : idNamed(name, 'role', await client.role.list())
}

function idNamed(name: string, kind: string, rows: readonly { ID: string; Name: string }[]): string {
  const found = rows.find((row) => row.Name === name)
  if (found === undefined) throw new RemediableError(`No such ${kind} with name ${name}`, seeList(kind))
  return found.ID
}

const seeList = (kind: string) => `Run "acl ${kind} list" to see the existing entries.`

export const roleNotFound = (by: 'ID' | 'name', value: string) =>
  new RemediableError(`Role not found with ${by} "${value}"`, seeList('role'))

/** -id and -name, by which policies and roles are found. */
export const rowFlags = (kind: 'policy' | 'role') => [
  stringFlag('id', 'id', `ID of the ${kind}, or a unique prefix of the ID.`),
  stringFlag('name', 'name', `Name of the ${kind}.`),
]

/** The values of -id and -name. @throws WrongUsage if both are empty */
export function namedBy(
  { id = '', name = '' }: FlagValues<ReturnType<typeof rowFlags>>,
  missing = 'Must specify either the -id or -name parameters',
): { id: string; name: string } {
  if (id === '' && name === '') throw new WrongUsage(missing)
  return { id, name }
}

/** The flags for a token's accessor, in the spelling of Consul 1.8 and that of later ones. */
export const accessorFlags = [
  stringFlag('id', 'accessor', 'Accessor ID of the token, or a unique prefix of the ID.'),
  stringFlag('accessor-id', 'accessor', 'Same as -id. Newer Consul releases use this name.'),
]

export const accessorGiven = (flags: FlagValues<typeof accessorFlags>): string => flags.id || flags['accessor-id'] || ''

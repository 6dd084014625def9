/** `docker rollcall access ls`, `add` and `revoke`: the laptops and the read-only colleagues of a secured cluster. */
import { print } from 'registrator/print'
import { UnexpectedAnswer } from 'registry/client'
import { oneLine, withEscapedControls } from 'registry/one-line'
import { isPersonName, type Person, personNameRule } from 'registry/people'
import { during } from 'rollcall-core/engine/activities'
import { PluginError, Refusal } from 'rollcall-core/model/errors'
import { isTooOld, previousRelease } from 'rollcall-installer/lib/upgrade-check'
import { parseOperands, UsageError } from '../command-line.ts'
import { table } from '../commands/tables.ts'
import { colleagueRoute, colleagueText } from './colleague-steps.ts'
import { ownerOfToken } from './deploy-token.ts'
import type { Logins } from './logins.ts'
import { readMembers } from './members.ts'
import { type OpenedCluster, openCluster } from './open-cluster.ts'
import { parseEngines, readSettings } from './settings.ts'
import { findIssuer, type TokenIssuer } from './token-issuer.ts'

type AccessRequest = { action: 'ls'; format: string } | { action: 'add' | 'revoke'; name: string }

export async function access(environment: NodeJS.ProcessEnv, logins: Logins, args: readonly string[]): Promise<number> {
  const request = parseRequest(args)
  const cluster = await during('Connecting to the hosts', () => openCluster(environment, logins, true))
  try {
    const { ROLLCALL_ENGINES: engines } = environment
    const settings = engines ? undefined : readSettings(environment)
    const issuer = await findIssuer(environment, logins, settings?.hosts ?? parseEngines(engines ?? ''))
    const ownName = (await ownerOfToken(cluster.registry).catch(() => undefined))?.Name ?? settings?.laptop
    if (request.action === 'ls') print(listText(issuer, ownName, request.format))
    else if (request.action === 'add') print(await addColleague(cluster, logins, issuer, request.name))
    else print(revocationText(await revoke(issuer, request.name), ownName))
    return 0
  } finally {
    cluster.close()
  }
}

function parseRequest([action = '', ...args]: readonly string[]): AccessRequest {
  if (action === 'ls') {
    const { operands, values } = parseOperands('access', args, [], ['format'])
    const { format = 'table' } = values
    if (operands.length > 0) throw new UsageError('access ls takes no arguments')
    if (!['table', 'json'].includes(format))
      throw new UsageError(`--format is ${JSON.stringify(format)}; expected table or json`)
    return { action, format }
  }
  if (action !== 'add' && action !== 'revoke')
    throw new UsageError(`access requires ls, add, revoke or rotate${action && `, and received "${action}"`}`)
  const { operands, flags } = parseOperands('access', args, action === 'add' ? ['read-only'] : [])
  const [name] = operands
  if (!name || operands.length > 1) throw new UsageError(`access ${action} requires one name`)
  if (action === 'add' && !flags.has('read-only'))
    throw new UsageError(
      'access add requires --read-only. To let a colleague deploy, grant SSH access to the hosts, and have the colleague run "docker rollcall connect"',
    )
  if (action === 'add' && !isPersonName(name))
    throw new UsageError(`the name is ${JSON.stringify(name)}; expected ${personNameRule}`)
  return { action, name }
}

function listText({ people }: TokenIssuer, ownName: string | undefined, format: string): string {
  const entries = people.map((person) => ({ ...person, IsThisLaptop: person.Name === ownName }))
  if (format === 'json') return withEscapedControls(JSON.stringify(entries, null, 2))
  const rows = entries.map(({ Name, Kind, CreateTime, ExpirationTime, IsThisLaptop }) => {
    const notes = [IsThisLaptop ? 'this laptop' : [], ExpirationTime ? `expires ${ExpirationTime}` : []]
    return [Name, Kind, CreateTime, notes.flat().join(', ')]
  })
  const text = table([['NAME', 'KIND', 'CREATED', 'NOTE'], ...rows])
  if (!people.some(({ Kind }) => Kind === 'shared')) return text
  return `${text}\n\nAny number of laptops can have a shared token. Have everyone run "docker rollcall connect", and then revoke that token.`
}

async function addColleague(
  cluster: OpenedCluster,
  logins: Logins,
  issuer: TokenIssuer,
  name: string,
): Promise<string> {
  // Includes the members without Docker.
  const outdated = (await readMembers(cluster.registry)).flatMap(({ name, release }) =>
    release !== undefined && (release === previousRelease.version || isTooOld(release)) ? name : [],
  )
  if (outdated.length > 0)
    throw new Refusal(
      `the agents of ${outdated.join(', ')} would show a read-only token the secrets in the labels of services; run "docker rollcall host upgrade" first`,
    )
  if (issuer.people.some(({ Name }) => Name === name))
    throw new Refusal(
      `${name} has access already. To replace the token, run "docker rollcall access revoke ${name}" first`,
    )
  // The token is shown only once, so nothing may fail after its creation.
  const route = await colleagueRoute(issuer, logins)
  const { SecretID } = await issuer.registry.people.grant({ Name: name, Kind: 'read-only' }).catch(unchanged)
  return colleagueText(name, SecretID, route)
}

async function revoke({ registry, people }: TokenIssuer, name: string): Promise<Person> {
  if (people.some(({ Name }) => Name === name)) return registry.people.revoke(name).catch(unchanged)
  const names = people.map(({ Name }) => Name).join(', ') || 'none'
  throw new PluginError(404, oneLine(`no laptop or colleague has the name ${JSON.stringify(name)}. Names: ${names}`))
}

function unchanged(error: unknown): never {
  if (!(error instanceof UnexpectedAnswer)) throw error
  throw new PluginError(error.status, `cannot change the token: ${error.text.trim()}`)
}

function revocationText({ Name, Kind }: Person, ownName: string | undefined): string {
  const lines = [oneLine(`Revoked the token of ${Name}.`)]
  if (Name === ownName) lines.push('This laptop used that token. For a new token, run "docker rollcall connect".')
  else if (Kind === 'shared') lines.push('Each laptop that used that token must run "docker rollcall connect".')
  if (Kind === 'read-only')
    lines.push('If the colleague has SSH access, a device in the private network or an allowed address, end that too.')
  else
    lines.push(
      'SSH access gives a new token. To keep a person out, also remove their SSH key from every host.',
      'A user with SSH access could read all secrets of the cluster. To replace the secrets, run "docker rollcall access rotate".',
    )
  return lines.join('\n')
}

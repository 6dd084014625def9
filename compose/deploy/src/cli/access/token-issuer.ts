/**
 * Finds a server that lets the user manage the tokens of people. A server accepts its own agent token for that, which the plugin reads
 * through Docker. A user with Docker access can read every secret of the cluster, so asking for the management token would protect nothing.
 */
import { type Client, UnexpectedAnswer } from 'registry/client'
import type { PersonShape } from 'registry/people'
import { readToken } from 'rollcall-core/engine/agent-container'
import { messageOf, PluginError } from 'rollcall-core/model/errors'
import type { Logins } from './logins.ts'
import { registryThrough } from './registry-client.ts'
import type { KnownHost } from './settings.ts'

export interface TokenIssuer {
  host: KnownHost
  registry: Client
  people: PersonShape[]
}

/** The first of the hosts to respond. @throws PluginError */
export async function findIssuer(
  environment: NodeJS.ProcessEnv,
  logins: Logins,
  known: readonly KnownHost[],
): Promise<TokenIssuer> {
  const hosts = known.filter(({ url }) => url !== 'none')
  for (const { url } of hosts) logins.to(url)
  await logins.prompt()
  const attempts = hosts.map(async (host): Promise<TokenIssuer> => {
    const registry = await clientAsHost(environment, logins, host)
    return { host, registry, people: await registry.people.list() }
  })
  try {
    return await Promise.any(attempts)
  } catch (error) {
    const { errors } = error as AggregateError
    if (errors.some((each) => each.status === 401))
      throw new PluginError(
        409,
        'the cluster is unsecured, so it has no tokens, and anyone who reaches its API has full access. To secure the cluster, run "scripts/join.sh --secure" on each host',
      )
    const reasons = hosts.map(({ name }, at) => `${name}: ${refusalReason(errors[at])}`)
    throw new PluginError(503, `no host can manage the tokens (${reasons.join('; ')})`)
  }
}

/** Has the token of the host's agent. A host has none if its access control was configured by hand; the user's token then counts. */
export async function clientAsHost(
  environment: NodeJS.ProcessEnv,
  logins: Logins,
  { name, url }: KnownHost,
): Promise<Client> {
  const token = await readToken(logins.engine(name, url), 'security/tokens/agent')
  return registryThrough([{ name, access: logins.to(url) }], token ? { CONSUL_HTTP_TOKEN: token } : environment)
}

export function refusalReason(error: unknown): string {
  if (!(error instanceof UnexpectedAnswer)) return messageOf(error)
  if (error.status === 404) return 'the agent is too old; run "docker rollcall host upgrade"'
  if (error.status === 403) return 'the agent requires the management token; set CONSUL_HTTP_TOKEN to that token'
  return error.text.trim()
}

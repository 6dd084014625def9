/** A client of the registry that reaches an agent through any of the hosts. */
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import type { Client, Fetch } from 'registry/client'
import { asProgram, connect } from 'registry/connect'
import { Engine } from '../engines/engine.ts'
import { messageOf, PluginError } from '../errors.ts'
import type { HostAccess } from './host-access.ts'

export interface AgentHost {
  name: string
  access: HostAccess
}

/**
 * Prefers the first agent that has a leader, and changes the agent when it fails. Never repeats a request that may have arrived.
 * @param hosts may grow later
 */
export function registryThrough(hosts: readonly AgentHost[], environment: NodeJS.ProcessEnv): Client {
  let chosen: Promise<AgentHost> | undefined
  const dial = async () => {
    chosen ??= chooseAgent(hosts)
    try {
      return await (await chosen).access.agent()
    } catch (error) {
      chosen = undefined
      throw error
    }
  }
  const agent = new Engine('the registry', () => (chosen ? dial().catch(dial) : dial()))
  const fetch: Fetch = async (url, { method, headers, body, signal }) => {
    const { pathname, search } = new URL(url)
    const bytes = Buffer.from((body as string | undefined) ?? '')
    const response = await agent
      .open({
        method,
        path: pathname + search,
        // The agent may close an idle connection just when it is used again.
        headers: { ...headers, connection: 'close', 'content-length': bytes.length },
        body: Readable.from([bytes]),
        ...(signal && { signal }),
      })
      .catch((error) => {
        chosen = undefined
        throw error.cause
      })
    const status = response.statusCode ?? 0
    if (status >= 500) chosen = undefined
    const get = (name: string) => response.headers[name.toLowerCase()]?.toString() ?? null
    return { status, headers: { get }, text: () => text(response) }
  }
  const { CONSUL_HTTP_TOKEN, CONSUL_HTTP_TOKEN_FILE } = environment
  return connect({ address: 'registry' }, { CONSUL_HTTP_TOKEN, CONSUL_HTTP_TOKEN_FILE }, () => asPlugin(fetch))
}

/** The agent that CONSUL_HTTP_ADDR names. */
export function registryAt(environment: NodeJS.ProcessEnv): Client {
  try {
    return connect({}, environment, asPlugin)
  } catch (error) {
    throw new PluginError(400, messageOf(error))
  }
}

/** A list of hosts that the token's permissions have shortened counts as a refusal. */
const asPlugin = (fetch: Fetch): Fetch =>
  asProgram('plugin')(async (url, init) => {
    const response = await fetch(url, init)
    if (!url.includes('/v1/catalog/nodes') || !response.headers.get('X-Consul-Results-Filtered-By-ACLs'))
      return response
    await response.text()
    return { ...response, status: 403, text: async () => 'the token may not read all nodes' }
  })

async function chooseAgent(hosts: readonly AgentHost[]): Promise<AgentHost> {
  const failures: string[] = []
  let leaderless: AgentHost | undefined
  const leaders = hosts.map(async ({ name, access }) => {
    const request = { method: 'GET', path: '/v1/status/leader', headers: { connection: 'close' } }
    try {
      return await text(await new Engine(name, access.agent).open({ ...request, signal: AbortSignal.timeout(12_000) }))
    } catch (error) {
      failures.push(messageOf(error))
      return undefined
    }
  })
  for (const [index, host] of hosts.entries()) {
    const leader = await leaders[index]
    if (leader?.includes(':')) return host
    if (leader !== undefined) leaderless ??= host
  }
  if (leaderless) return leaderless
  throw new Error(`no agent responds: ${failures.join('; ')}`)
}

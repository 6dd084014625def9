/** A client of the registry that reaches an agent through any of the hosts. */
import type { IncomingMessage } from 'node:http'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import type { Client, Fetch } from 'registry/client'
import { agentAddress, asProgram, connect } from 'registry/connect'
import { Engine, type EngineRequest } from 'rollcall-core/engine/engine'
import { hostTimeout } from 'rollcall-core/engine/host-timeout'
import { messageOf, PluginError } from 'rollcall-core/model/errors'
import { dial as dialSocket, type HostAccess } from './host-access.ts'

export interface AgentHost {
  name: string
  access: HostAccess
}

/** Sends an HTTP request to an agent. @throws HostUnreachable */
export type SendRequest = (request: EngineRequest) => Promise<IncomingMessage>

export interface AgentAccess {
  send: SendRequest
  /** '' if the user has no token. */
  token: string
}

/** How long an agent may be late before another agent is preferred. Short enough to renew a project's lock in time. */
const preferenceTime = 3000
/** Far below the agent's own limit, so that the agent closes no connection just when it is used again. */
const idleTimeout = 2000
/** How long to look for an agent with a leader after an agent without a leader has responded. */
const leaderSearchTime = 12_000

/**
 * Prefers the first agent that has a leader, and changes the agent when it fails or is late. Never repeats a request that may have arrived.
 * @param hosts may grow later
 */
export function sendThrough(hosts: readonly AgentHost[]): SendRequest {
  let chosen: Promise<AgentHost> | undefined
  let isChoosing = false
  const choose = (): Promise<AgentHost> => {
    isChoosing = true
    return chooseAgent(hosts).finally(() => {
      isChoosing = false
    })
  }
  const dial = async () => {
    chosen ??= choose()
    try {
      return await (await chosen).access.agent()
    } catch (error) {
      chosen = undefined
      throw error
    }
  }
  const newPool = (): Engine => new Engine('the registry', () => (chosen ? dial().catch(dial) : dial()), idleTimeout)
  // Only a new connection shows before a write that the agent is gone.
  const writer = newPool()
  let pool = newPool()
  return async (request) => {
    const used = chosen
    // Do not reuse the connections to the previous agent.
    if (used === undefined) pool = newPool()
    // A request that still waits for a former agent says nothing about the present agent.
    const chooseAgain = (): void => {
      if (used === undefined || used === chosen) chosen = undefined
    }
    const lateness = setTimeout(() => {
      if (!isChoosing && !/[?&]index=/.test(request.path)) chooseAgain()
    }, preferenceTime)
    try {
      const response = await (request.method === 'GET'
        ? pool.open(request)
        : writer.open({ ...request, headers: { ...request.headers, connection: 'close' } }))
      if ((response.statusCode ?? 0) >= 500) chosen = undefined
      return response
    } catch (error) {
      chooseAgain()
      throw error
    } finally {
      clearTimeout(lateness)
    }
  }
}

/** @param send shares the choice of the agent with other requests */
export function registryThrough(
  hosts: readonly AgentHost[],
  environment: NodeJS.ProcessEnv,
  send = sendThrough(hosts),
): Client {
  const fetch: Fetch = async (url, { method, headers, body, signal }) => {
    const { pathname, search } = new URL(url)
    const bytes = Buffer.from((body as string | undefined) ?? '')
    const response = await send({
      method,
      path: pathname + search,
      headers: { ...headers, 'content-length': bytes.length },
      body: Readable.from([bytes]),
      ...(signal && { signal }),
    }).catch((error) => {
      throw error.cause
    })
    const status = response.statusCode ?? 0
    const get = (name: string) => response.headers[name.toLowerCase()]?.toString() ?? null
    return { status, headers: { get }, text: () => text(response) }
  }
  const { CONSUL_HTTP_TOKEN, CONSUL_HTTP_TOKEN_FILE } = environment
  // The choice of an agent times out first, because its error names the hosts.
  const timeout = hostTimeout() + preferenceTime
  return connect({ address: 'registry', timeout }, { CONSUL_HTTP_TOKEN, CONSUL_HTTP_TOKEN_FILE }, () => asPlugin(fetch))
}

/** The agent that CONSUL_HTTP_ADDR names. */
export function registryAt(environment: NodeJS.ProcessEnv): Client {
  try {
    return connect({ timeout: hostTimeout() }, environment, asPlugin)
  } catch (error) {
    throw new PluginError(400, messageOf(error))
  }
}

/** Sends to the agent that CONSUL_HTTP_ADDR names, without TLS. */
export function sendTo(environment: NodeJS.ProcessEnv): SendRequest {
  const { base, socketPath } = agentAddress({}, environment)
  const { protocol, host, hostname, port } = new URL(base)
  if (protocol === 'https:')
    throw new PluginError(
      400,
      `CONSUL_HTTP_ADDR uses HTTPS. Open https://${host}/ in a browser, or unset the variable to use ssh`,
    )
  const target = socketPath ? { path: socketPath } : { host: hostname.replace(/[[\]]/g, ''), port: Number(port || 80) }
  const agent = new Engine('the registry', () => dialSocket(target), idleTimeout)
  return (request) => agent.open(request)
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

function chooseAgent(hosts: readonly AgentHost[]): Promise<AgentHost> {
  const { promise, resolve, reject } = Promise.withResolvers<AgentHost>()
  const failures: string[] = []
  const states = hosts.map((): 'pending' | 'failed' | 'leaderless' | 'ready' => 'pending')
  const decide = (): void => {
    const host = hosts[states.indexOf('ready')] ?? hosts[states.indexOf('leaderless')]
    if (host) resolve(host)
    else reject(new Error(`no agent responds: ${failures.join('; ')}`))
  }
  const probes = hosts.map(async ({ name, access }, index) => {
    const request = { method: 'GET', path: '/v1/status/leader', headers: { connection: 'close' } }
    try {
      const reply = await new Engine(name, access.agent).open({
        ...request,
        signal: AbortSignal.timeout(hostTimeout()),
      })
      const hasLeader = (await text(reply)).includes(':')
      states[index] = hasLeader ? 'ready' : 'leaderless'
      setTimeout(decide, hasLeader ? preferenceTime : leaderSearchTime).unref()
    } catch (error) {
      states[index] = 'failed'
      failures.push(messageOf(error))
    }
    if (states.find((state) => state === 'pending' || state === 'ready') === 'ready') decide()
  })
  void Promise.all(probes).then(decide)
  return promise
}

/** A client of this host's agent, with the registrator's token. The addresses and the token come from Rollcall's own containers. */
import { isIPv6 } from 'node:net'
import type { Client } from 'registry/client'
import { asProgram, connect } from 'registry/connect'
import type { Millis } from 'registry/model'
import { readToken } from 'rollcall-core/engine/agent-container'
import type { Engine } from 'rollcall-core/engine/engine'

export async function connectToAgent(engine: Engine): Promise<Client> {
  const [starter] = await engine.containers.list({ label: ['com.docker.compose.service=starter'] })
  const variables = starter ? ((await engine.containers.inspect(starter.Id)).Config.Env ?? []) : []
  const variable = (name: string): string | undefined =>
    variables.find((each) => each.startsWith(`${name}=`))?.split('=')[1]
  const CONSUL_HTTP_TOKEN = await readToken(engine, 'security/tokens/registrator')
  let failure: unknown
  // Unless the API listens on one address of the host, containers reach it at the address of the agent's DNS.
  for (const address of [variable('DNS_BIND') ?? '172.17.0.1', variable('HTTP_BIND') ?? '0.0.0.0']) {
    if (address === '0.0.0.0') continue
    const CONSUL_HTTP_ADDR = `${isIPv6(address) ? `[${address}]` : address}:8500`
    const client = connect({ timeout: 10_000 }, { CONSUL_HTTP_ADDR, CONSUL_HTTP_TOKEN }, asProgram('registrator'))
    try {
      await client.status.leader()
      return client
    } catch (error) {
      failure ??= error
    }
  }
  throw failure
}

export type WithAgent = <T>(work: (client: Client) => Promise<T>) => Promise<T>

/** Connects again after a failure, because the agent may then have another address or token. */
export function sharingClient(connectClient: () => Promise<Client>): WithAgent {
  let client: Promise<Client> | undefined
  return async (work) => {
    client ??= connectClient()
    try {
      return await work(await client)
    } catch (error) {
      client = undefined
      throw error
    }
  }
}

const requestTimeout: Millis = 3000

export const timeLimit = (): { signal: AbortSignal } => ({ signal: AbortSignal.timeout(requestTimeout) })

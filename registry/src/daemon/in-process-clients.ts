/** Clients of the agent's own HTTP API inside its process, without a listener and without the limits for clients outside. */
import type { AgentApi } from '../agent/agent-api.ts'
import { Client, type ClientOptions } from '../client/client.ts'
import { Dispatcher } from '../http/dispatcher.ts'
import { fetchFrom } from '../http/fetch-adapter.ts'
import type { HttpServices } from '../http/http-options.ts'

export type ClientFactory = (options?: Pick<ClientOptions, 'datacenter' | 'stale' | 'token'>) => Client

export function inProcessClients(api: AgentApi, { clock, random, log }: HttpServices): ClientFactory {
  let dispatcher: Dispatcher | undefined
  const fetch = (url: string, init?: RequestInit) => {
    dispatcher ??= new Dispatcher(api, { clock, random, log })
    return fetchFrom(dispatcher, new Request(url, init))
  }
  return (options = {}) => new Client({ ...options, base: 'http://agent', fetch })
}

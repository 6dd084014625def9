/** An HTTP server with fixed responses, for states of a cluster that are expensive to reach with real agents. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'

/** The JSON body for each `METHOD PATH`. An error is sent with status 500, and a missing entry with status 404. A function is called for each request. */
export type Responses = Record<string, unknown>

export interface ScriptedAgent {
  address: string
  /** Each request so far, as `METHOD URL`. */
  requests: string[]
  close(): void
}

export async function scriptedAgent(responses: Responses): Promise<ScriptedAgent> {
  const requests: string[] = []
  const server = createServer(({ method, url = '' }, response) => {
    requests.push(`${method} ${url}`)
    const entry = responses[`${method} ${url.split('?')[0]}`]
    const body = typeof entry === 'function' ? entry() : entry
    if (body instanceof Error) response.writeHead(500).end(body.message)
    else response.writeHead(body === undefined ? 404 : 200).end(JSON.stringify(body))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, requests, close: () => server.close() }
}

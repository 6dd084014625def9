/** Passes a request to an agent's HTTP layer without a socket, and reads the response. */

import type { Agent } from '../../src/agent/agent.ts'
import { bufferedRequest } from '../../src/http/request.ts'
import { bufferedResponse } from '../../src/http/response.ts'
import type { Index } from '../../src/model.ts'
import type { Life } from './agents.ts'

export interface AgentAnswer {
  status: number
  text: string
  /** The error that the text reports, if it is one of a write, a read or a request to another datacenter. */
  error?: Error | undefined
  headers: Pick<Headers, 'get'>
  /** The index of the agent's store when it answered. */
  storeIndex: Index
}

/** Records the errors of an agent by their messages, because a response has the message of an error but not its class. */
export function recordErrors(agent: Agent, errors: Map<string, Error>): void {
  const recording =
    <Args extends unknown[], Result>(call: (...args: Args) => Promise<Result>) =>
    (...args: Args): Promise<Result> => {
      const result = call(...args)
      // Returning a chained promise would delay the caller, and so change what a seed does.
      result.catch((error: Error) => errors.set(error.message, error))
      return result
    }
  const { datacenters, levels } = agent
  agent.write = recording(agent.write.bind(agent))
  agent.read = recording(agent.read.bind(agent))
  agent.renewSession = recording(agent.renewSession.bind(agent))
  agent.bootstrapAcl = recording(agent.bootstrapAcl.bind(agent))
  datacenters.http = recording(datacenters.http.bind(datacenters))
  levels.raise = recording(levels.raise.bind(levels))
}

export async function answerOf(
  { dispatcher, store }: Life,
  method: string,
  target: string,
  body: Uint8Array<ArrayBuffer>,
  signal: AbortSignal,
): Promise<AgentAnswer> {
  const request = bufferedRequest({ method, target, headers: { 'content-length': String(body.length) }, body, signal })
  const { status, headers, body: found } = await bufferedResponse(await dispatcher.dispatch(request), request.client)
  const text = typeof found === 'string' ? found : Buffer.from(found).toString()
  return { status, text, headers: new Headers(headers), storeIndex: store.index }
}

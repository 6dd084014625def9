/** Passes a request to an agent's HTTP layer without a socket, and reads the response. */

import { bufferedRequest } from '../../src/http/request.ts'
import { bufferedResponse } from '../../src/http/response.ts'
import type { Index } from '../../src/model.ts'
import type { Life } from './agents.ts'

export interface AgentAnswer {
  status: number
  text: string
  headers: Pick<Headers, 'get'>
  /** The index of the agent's store when it answered. */
  storeIndex: Index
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

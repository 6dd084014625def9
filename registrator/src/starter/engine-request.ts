/** Requests to Docker's socket. Without dockerode: the starter runs on every host, and stays small. */
import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'

/** The engine has answered, with an error. */
export class Refusal extends Error {}

/** @throws Refusal, or Error when the engine does not answer */
export async function askEngine<Answer>(socketPath: string, method: string, path: string): Promise<Answer> {
  const sent = request({ socketPath, method, path, timeout: 60_000 }).on('error', () => {})
  sent.on('timeout', () => sent.destroy(new Error('no response within a minute')))
  const [response] = (await once(sent.end(), 'response')) as [IncomingMessage]
  let text = ''
  for await (const part of response.setEncoding('utf8')) text += part
  if ((response.statusCode ?? 0) >= 400) throw new Refusal(messageOf(text))
  return JSON.parse(text || 'null')
}

function messageOf(text: string): string {
  try {
    return JSON.parse(text).message
  } catch {
    return text.trim()
  }
}

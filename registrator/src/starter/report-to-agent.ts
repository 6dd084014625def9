/** Sends the starter's notices and samples to the agent. Without the registry's client: this process runs on every host, and stays small. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { type IncomingMessage, request } from 'node:http'
import type { Notice } from 'registry/notices'

/** Replaces the notices of that source. @throws as `sendToAgent` */
export function reportToAgent(
  agent: string,
  env: NodeJS.ProcessEnv,
  notices: readonly Notice[],
  source = 'starter',
): Promise<void> {
  const shapes = notices.map(({ kind, subject, service, since, facts }) => ({
    Kind: kind,
    Subject: subject,
    Service: service || undefined,
    Since: new Date(since),
    Facts: facts,
  }))
  return sendToAgent(`${agent}/v1/rollcall/notices/${source}`, env, shapes)
}

/** @throws Error with the `status` of a refusal */
export async function sendToAgent(url: string, env: NodeJS.ProcessEnv, body: object): Promise<void> {
  const { CONSUL_HTTP_TOKEN_FILE: file, CONSUL_HTTP_TOKEN: token = '' } = env
  const headers = {
    'User-Agent': 'rollcall-starter',
    'X-Consul-Token': file ? readFileSync(file, 'utf8').trim() : token,
  }
  const options = { method: 'PUT', headers, agent: false, signal: AbortSignal.timeout(5_000) }
  const sent = request(url, options).on('error', () => {})
  const [response] = (await once(sent.end(JSON.stringify(body)), 'response')) as [IncomingMessage]
  const { statusCode: status } = response.resume()
  if (status !== 200) throw Object.assign(new Error(`the agent responded with status ${status}`), { status })
}

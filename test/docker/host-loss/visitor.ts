/**
 * A program that sends RATE HTTPS requests a second, each on a new connection: `visitor.ts ADDRESS SITE CA_FILE RATE [PATH_PREFIX]`.
 * The time of the request follows the prefix. The program prints a line of JSON for each request.
 * On SIGINT, it waits for the open requests and exits.
 */
import { readFileSync } from 'node:fs'
import { Agent, get } from 'node:https'
import { text } from 'node:stream/consumers'
import { createSecureContext } from 'node:tls'

export interface Visit {
  /** When the request began, by the wall clock. */
  at: number
  duration: number
  /** '' for status 200. */
  failure: string
}

const [host = '', site = '', caFile = '', rate = '', pathPrefix = ''] = process.argv.slice(2)
const agent = new Agent({ secureContext: createSecureContext({ ca: readFileSync(caFile) }) })
/** Only the visitor can notice that the proxy has lost power after it has acknowledged the request. Browsers probe after 45 seconds. */
const keepAliveDelay = 10_000

function send(): void {
  const at = Date.now()
  const report = (failure: string) =>
    console.log(JSON.stringify({ at, duration: Date.now() - at, failure } satisfies Visit))
  const path = pathPrefix === '' ? '/' : `${pathPrefix}${at}`
  const options = { host, path, servername: site, headers: { Host: site }, agent, signal: AbortSignal.timeout(30_000) }
  const request = get(options, (response) =>
    text(response).then(
      () => report(response.statusCode === 200 ? '' : `status ${response.statusCode}`),
      ({ message }) => report(message),
    ),
  )
  request.on('error', ({ message }) => report(message)).setSocketKeepAlive(true, keepAliveDelay)
}

const timer = setInterval(send, 1000 / Number(rate))
process.on('SIGINT', () => clearInterval(timer))

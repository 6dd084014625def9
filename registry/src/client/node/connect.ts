/** Creates the client of an agent. Options override environment variables; the default address is loopback. */

import { typedText, typedTruth } from '../../formats/typed-values.ts'
import { timerDelay } from '../../io/timer-delay.ts'
import { Client, type Fetch } from '../client.ts'
import { tlsSource, tokenSource } from './agent-credentials.ts'
import type { ConnectOptions, Environment } from './connect-options.ts'
import { InvalidConnection } from './invalid-connection.ts'
import { transport } from './transport.ts'

export { tokenSource }

const addressGiven = ({ address }: ConnectOptions, environment: Environment): string =>
  typedText(address || environment.CONSUL_HTTP_ADDR || environment.CONSUL_RPC_ADDR || '127.0.0.1:8500')

/** The host of an address without a port, for which HTTP uses port 80. Undefined for any other address. */
export function hostWithoutPort(options: ConnectOptions, environment: Environment): string | undefined {
  return /^(?:http:\/\/)?([^:/]+|\[[^\]]+\])\/?$/.exec(addressGiven(options, environment))?.[1]
}

/** @throws InvalidConnection */
export function agentAddress(options: ConnectOptions, environment: Environment): { base: string; socketPath?: string } {
  const address = addressGiven(options, environment)
  const [, typedScheme, rest = address] = /^([a-z]+):\/\/(.*)$/is.exec(address) ?? []
  const scheme = typedScheme?.toLowerCase()
  if (scheme === 'unix') return { base: 'http://unix', socketPath: rest }
  if (scheme !== undefined && scheme !== 'http' && scheme !== 'https') {
    throw new InvalidConnection(`Unknown protocol scheme: ${scheme}; expected http, https or unix`)
  }
  // As in Consul, this overrides http://, too.
  const isTls = scheme === 'https' || asksForTls(environment)
  // The address may be that of the web page, copied from a browser.
  const base = `${isTls ? 'https' : 'http'}://${rest.replace(/^([^/]*)\/ui(\/.*)?$/, '$1')}`
  if (!URL.canParse(base))
    throw new InvalidConnection(`expected an address such as 127.0.0.1:8500, received "${address}"`)
  return { base }
}

/** Accepts only the words that Consul does: scripts with `yes` work with agents that have no TLS. */
const asksForTls = ({ CONSUL_HTTP_SSL: text = '' }: Environment) => /^(1|t|true)$/i.test(typedText(text))

/** Only a warning: a script that sets the variable to anything else still works with an agent without TLS. */
function warnOfUnclearTls(environment: Environment): void {
  const { CONSUL_HTTP_SSL: text } = environment
  if (!text || asksForTls(environment) || typedTruth(text).value === false) return
  console.error(`Warning: CONSUL_HTTP_SSL: expected true or false, received "${text}"; treating it as false`)
}

/** Names the program, as `around` of `connect`: agents list tokenless clients by it. Not for users of the library. */
export const asProgram =
  (name: string) =>
  (fetch: Fetch): Fetch =>
  (url, init) =>
    fetch(url, { ...init, headers: { 'User-Agent': `rollcall-${name}`, ...init.headers } })

/**
 * @param around stands between the client and its transport
 * @throws InvalidConnection that names the unreadable file or the invalid address
 */
export function connect(
  options: ConnectOptions,
  environment: Environment,
  around: (fetch: Fetch) => Fetch = (fetch) => fetch,
): Client {
  const { base, socketPath } = agentAddress(options, environment)
  warnOfUnclearTls(environment)
  const token = tokenSource(options, environment)
  const { datacenter = '', stale, timeout = 30_000 } = options
  const { CONSUL_HTTP_AUTH: basic = '' } = environment
  const fetch = transport({
    ...(socketPath === undefined ? {} : { socketPath }),
    ...(base.startsWith('https:') ? { tls: tlsSource(options, environment) } : {}),
  })
  return new Client({
    base,
    fetch: around(fetch),
    ...(basic === '' ? {} : { headers: { Authorization: `Basic ${Buffer.from(basic).toString('base64')}` } }),
    timeout,
    expire: (after) => AbortSignal.timeout(timerDelay(after)),
    token,
    ...(datacenter === '' ? {} : { datacenter }),
    ...(stale ? { stale } : {}),
  })
}

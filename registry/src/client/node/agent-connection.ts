/** Connects a command to its agent: by flags, then the environment, then loopback. */

import type { Flag } from '../../formats/flags.ts'
import { typedText, typedTruth } from '../../formats/typed-values.ts'
import { timerDelay } from '../../io/timer-delay.ts'
import type { Millis } from '../../model.ts'
import { Client, type Fetch } from '../client.ts'
import { type Environment, tlsSource, tokenSource } from './agent-credentials.ts'
import { InvalidConnection } from './invalid-connection.ts'
import { transport } from './transport.ts'

export type { Environment }

export const connectionFlags: readonly Flag[] = [
  {
    name: 'http-addr',
    takes: 'value',
    value: 'address',
    help: 'Address and port of the agent, also https://… or unix:///path. Also CONSUL_HTTP_ADDR. Default: http://127.0.0.1:8500.',
  },
  {
    name: 'rpc-addr',
    takes: 'value',
    value: 'address',
    help: 'Address and port of the agent, where it is the command line port, 8400, as in former Consuls. Also CONSUL_RPC_ADDR.',
  },
  {
    name: 'token',
    takes: 'value',
    help: 'Token that is sent with every request. Also CONSUL_HTTP_TOKEN, which other users of this host cannot read.',
  },
  {
    name: 'token-file',
    takes: 'value',
    value: 'path',
    help: 'A file with the token, or with all that "acl token create" prints; # begins a comment. It counts before -token. Also CONSUL_HTTP_TOKEN_FILE, and this before -token, too.',
  },
  {
    name: 'ca-file',
    takes: 'value',
    value: 'path',
    help: 'For https: the authority of the cluster. Default: the authorities that this machine trusts. Also CONSUL_CACERT.',
  },
  {
    name: 'ca-path',
    takes: 'value',
    value: 'path',
    help: 'For https: a folder with the certificates of authorities, in place of -ca-file. Also CONSUL_CAPATH.',
  },
  {
    name: 'client-cert',
    takes: 'value',
    value: 'path',
    help: 'For https, where the agent verifies its clients: a certificate of its authority. Also CONSUL_CLIENT_CERT.',
  },
  {
    name: 'client-key',
    takes: 'value',
    value: 'path',
    help: 'The private key of -client-cert. Also CONSUL_CLIENT_KEY.',
  },
  {
    name: 'tls-server-name',
    takes: 'value',
    value: 'name',
    help: 'For https: the name that the certificate of the agent must have. Default: the host of the address. Also CONSUL_TLS_SERVER_NAME.',
  },
]

/** A flag of commands that can query another datacenter, or read from any server; `connect` applies it. */
export const datacenterFlag: Flag = {
  name: 'datacenter',
  takes: 'value',
  value: 'name',
  help: "Datacenter to ask. Default: the agent's.",
}
export const staleFlag: Flag = {
  name: 'stale',
  takes: 'nothing',
  help: 'Any server may answer, from what it knows: quicker, and perhaps not the latest.',
}

/** Consul accepts `-stale` for commands that read nothing, too, and scripts pass it to all commands. */
export const idleStaleFlag: Flag = { ...staleFlag, help: 'Accepted, and without effect: this reads nothing.' }

/** Flags win over the environment, the HTTP address over that of the command line port. */
const addressGiven = (given: ReadonlyMap<string, string>, environment: Environment): string =>
  typedText(
    given.get('http-addr') ||
      given.get('rpc-addr') ||
      environment.CONSUL_HTTP_ADDR ||
      environment.CONSUL_RPC_ADDR ||
      '127.0.0.1:8500',
  )

/** The host of an address without a port, for which HTTP uses port 80. Undefined for any other address. */
export function hostWithoutPort(given: ReadonlyMap<string, string>, environment: Environment): string | undefined {
  return /^(?:http:\/\/)?([^:/]+|\[[^\]]+\])\/?$/.exec(addressGiven(given, environment))?.[1]
}

/** @throws InvalidConnection */
export function agentAddress(
  given: ReadonlyMap<string, string>,
  environment: Environment,
): { base: string; socketPath?: string } {
  const address = addressGiven(given, environment)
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

/** Only a warning: release 0.1.0 ignored the variable, and scripts may have set it to anything. */
function warnOfUnclearTls(environment: Environment): void {
  const { CONSUL_HTTP_SSL: text } = environment
  if (!text || asksForTls(environment) || typedTruth(text).value === false) return
  console.error(`Warning: CONSUL_HTTP_SSL: expected true or false, received "${text}"; it counts as false`)
}

/** Names the program, as `around` of `connect`: agents list tokenless clients by it. Not for users of the library. */
export const asProgram =
  (name: string) =>
  (fetch: Fetch): Fetch =>
  (url, init) =>
    fetch(url, { ...init, headers: { 'User-Agent': `rollcall-${name}`, ...init.headers } })

/**
 * @param timeout how long a request may take
 * @param around stands between the client and its transport
 * @throws InvalidConnection that names the unreadable file or the invalid address
 */
export function connect(
  given: ReadonlyMap<string, string>,
  environment: Environment,
  timeout: Millis = 30_000,
  around: (fetch: Fetch) => Fetch = (fetch) => fetch,
): Client {
  const { base, socketPath } = agentAddress(given, environment)
  warnOfUnclearTls(environment)
  const token = tokenSource(given, environment)
  const datacenter = given.get('datacenter') ?? ''
  const { CONSUL_HTTP_AUTH: basic = '' } = environment
  const fetch = transport({
    ...(socketPath === undefined ? {} : { socketPath }),
    ...(base.startsWith('https:') ? { tls: tlsSource(given, environment) } : {}),
  })
  return new Client({
    base,
    fetch: around(fetch),
    ...(basic === '' ? {} : { headers: { Authorization: `Basic ${Buffer.from(basic).toString('base64')}` } }),
    timeout,
    expire: (after) => AbortSignal.timeout(timerDelay(after)),
    token,
    ...(datacenter === '' ? {} : { datacenter }),
    ...(given.get('stale') === 'true' ? { stale: true } : {}),
  })
}

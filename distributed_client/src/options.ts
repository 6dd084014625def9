/** The command line of the client. Reports all mistakes at once. */
import { parseArgs } from 'node:util'
import type { Millis } from 'registry/model'
import { dnsServer, isHttpUrl } from 'registry/typed-values'

export interface ReportOptions {
  registry: string
  /** `host:port` or `[v6]:port` to ask instead of the system's servers. */
  dns: string | undefined
  service: string
  interval: Millis
  once: boolean
  changes: boolean
  json: boolean
  help: boolean
}

export const usage = `Usage: distributed_client [options]

Reports the healthy instances of a service, and the addresses that its name resolves to.

  --registry URL     HTTP address of the agent (env: REGISTRY_URL, CONSUL_HTTP_ADDR; default: http://consul.service.consul:8500)
  --dns HOST[:PORT]  DNS server to query (env: DNS_SERVER; default: the servers in /etc/resolv.conf)
  --service NAME     Service to look up (default: distributed_app)
  --interval TIME    Time between reports, such as 1, 0.5, 500ms, 2s or 1m (default: 1s)
  --once             Print one report and exit; the exit status is 1 if the agent is unreachable
  --changes          Print a report, with the time, only when it differs from the previous report
  --json             Print each report as a JSON object
  --help             Show this help

To use an ACL token or TLS, set the same variables as for the registry command: CONSUL_HTTP_TOKEN, CONSUL_HTTP_TOKEN_FILE,
CONSUL_HTTP_SSL, CONSUL_CACERT, CONSUL_CLIENT_CERT, CONSUL_CLIENT_KEY, CONSUL_TLS_SERVER_NAME.
`

const known = {
  registry: { type: 'string' },
  dns: { type: 'string' },
  service: { type: 'string' },
  interval: { type: 'string' },
  once: { type: 'boolean' },
  changes: { type: 'boolean' },
  json: { type: 'boolean' },
  help: { type: 'boolean' },
} as const

/** The mistakes are sentences, in the order of the command line. */
export function parseOptions(
  args: string[],
  env: Record<string, string | undefined>,
): { options: ReportOptions } | { errors: string[] } {
  const errors: string[] = []
  const texts: Record<string, string> = {}
  const switches = new Set<string>()
  const { tokens } = parseArgs({ args, options: known, strict: false, tokens: true, allowPositionals: true })
  for (const token of tokens) {
    if (token.kind === 'positional') errors.push(`unexpected argument "${token.value}"`)
    if (token.kind !== 'option') continue
    const option = Object.hasOwn(known, token.name) ? known[token.name as keyof typeof known] : undefined
    if (option === undefined) errors.push(`unknown option ${token.rawName}`)
    else if (option.type === 'boolean') {
      if (token.value === undefined) switches.add(token.name)
      else errors.push(`${token.rawName} takes no value, got "${token.value}"`)
    } else if (token.value === undefined || token.value === '') errors.push(`${token.rawName} requires a value`)
    else texts[token.name] = token.value
  }
  const url = texts.registry || env.REGISTRY_URL
  if (url && !isHttpUrl(url)) errors.push(`the agent address must be a URL such as http://127.0.0.1:8500, got "${url}"`)
  const dns = texts.dns || env.DNS_SERVER || undefined
  const server = dns === undefined ? undefined : dnsServer(dns)
  if (dns !== undefined && server === undefined) {
    errors.push(`the DNS server must be an IP address with an optional port, got "${dns}"`)
  }
  const interval = millisOf(texts.interval ?? '1s')
  if (interval === undefined) {
    errors.push(`--interval must be a positive duration such as 1, 0.5, 500ms or 2s, got "${texts.interval}"`)
  }
  if (errors.length > 0) return { errors }
  return {
    options: {
      // Commands of the registry take this variable in more forms, and `connect` reads all of them.
      registry: url || env.CONSUL_HTTP_ADDR || 'http://consul.service.consul:8500',
      dns: server,
      service: texts.service ?? 'distributed_app',
      interval: interval!,
      once: switches.has('once'),
      changes: switches.has('changes'),
      json: switches.has('json'),
      help: switches.has('help'),
    },
  }
}

/** Without a unit, the number means seconds. */
function millisOf(text: string): Millis | undefined {
  const match = /^(\d+(?:\.\d+)?|\.\d+)(ms|s|m)?$/.exec(text)
  if (match === null) return undefined
  const millis = Math.round(Number(match[1]) * { ms: 1, s: 1000, m: 60_000 }[match[2] ?? 's']!)
  return millis > 0 ? millis : undefined
}

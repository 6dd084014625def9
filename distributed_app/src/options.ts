/** The command line of the application. Reports all mistakes at once. */
import { parseArgs } from 'node:util'
import { dnsServer, isHttpUrl } from 'registry/typed-values'

export interface AppOptions {
  registry: string
  /** Address to register with the service; '' means the node's. */
  address: string
  /** Address the workers listen at. */
  bind: string
  /** The ports, one per worker. */
  ports: [number, number]
  /** `host:port` of a DNS server; undefined: the system's servers. */
  dns: string | undefined
  redis: string
  help: boolean
}

export const usage = `Usage: distributed_app [options]

Starts two workers, which register as the instances server1 and server2 of the service distributed_app.

  --registry URL     HTTP address of the agent (env: REGISTRY_URL, CONSUL_HTTP_ADDR; default: http://HOSTNAME.node.consul:8500)
  --bind ADDRESS     Address on which the workers listen (env: BIND_ADDRESS; default: 0.0.0.0)
  --port NUMBER      Port of the first worker; the second worker uses the next port (env: PORT; default: 2001)
  --address ADDRESS  Address to register for the service (env: ADDRESS; default: the node's address)
  --dns HOST[:PORT]  DNS server for looking up Redis (env: DNS_SERVER; default: the servers in /etc/resolv.conf)
  --redis NAME       Name of the Redis service that stores the hit count (env: REDIS_SERVICE; default: redis)
  --help             Show this help

To use an ACL token or TLS, set the same variables as for the registry command: CONSUL_HTTP_TOKEN, CONSUL_HTTP_TOKEN_FILE,
CONSUL_HTTP_SSL, CONSUL_CACERT, CONSUL_CLIENT_CERT, CONSUL_CLIENT_KEY, CONSUL_TLS_SERVER_NAME.
`

const known = {
  registry: { type: 'string', env: 'REGISTRY_URL' },
  bind: { type: 'string', env: 'BIND_ADDRESS' },
  port: { type: 'string', env: 'PORT' },
  address: { type: 'string', env: 'ADDRESS' },
  dns: { type: 'string', env: 'DNS_SERVER' },
  redis: { type: 'string', env: 'REDIS_SERVICE' },
  help: { type: 'boolean', env: '' },
} as const

/** @returns the options, or one message per mistake in the order of the command line */
export function parseOptions(
  args: string[],
  env: Record<string, string | undefined>,
  hostname: string,
): { options: AppOptions } | { errors: string[] } {
  const errors: string[] = []
  const given: Partial<Record<keyof typeof known, string>> = {}
  let help = false
  const { tokens } = parseArgs({ args, options: known, strict: false, tokens: true, allowPositionals: true })
  for (const token of tokens) {
    if (token.kind === 'positional') errors.push(`unexpected argument "${token.value}"`)
    if (token.kind !== 'option') continue
    if (!Object.hasOwn(known, token.name)) errors.push(`unknown option ${token.rawName}`)
    else if (token.name === 'help') help = true
    else if (token.value === undefined || token.value === '') errors.push(`${token.rawName} requires a value`)
    else given[token.name as keyof typeof known] = token.value
  }
  const text = (name: keyof typeof known) => given[name] ?? (env[known[name].env] || undefined)
  const url = text('registry')
  if (url && !isHttpUrl(url)) errors.push(`the agent address must be a URL such as http://127.0.0.1:8500, got "${url}"`)
  const port = Number(text('port') ?? 2001)
  if (!Number.isInteger(port) || port < 1 || port > 65_534) {
    errors.push(`--port must be a number from 1 to 65534, got "${text('port')}"`)
  }
  const dns = text('dns')
  const server = dns === undefined ? undefined : dnsServer(dns)
  if (dns !== undefined && server === undefined) {
    errors.push(`the DNS server must be an IP address with an optional port, got "${dns}"`)
  }
  if (errors.length > 0) return { errors }
  return {
    options: {
      // Commands of the registry take this variable in more forms, and `connect` reads all of them.
      registry: url || env.CONSUL_HTTP_ADDR || `http://${hostname}.node.consul:8500`,
      address: text('address') ?? '',
      bind: text('bind') ?? '0.0.0.0',
      ports: [port, port + 1],
      dns: server,
      redis: text('redis') ?? 'redis',
      help,
    },
  }
}

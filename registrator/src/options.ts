/** The command line of gliderlabs/registrator, with options before the registry's address. All mistakes are reported at once. */

import { namingSchemes } from 'registry/container-marks'
import type { Millis } from 'registry/model'
import { typedText } from 'registry/typed-values'
import { type Flag, readFlags } from './flags.ts'
import { type LogLevel, type LogOptions, levels } from './log.ts'
import { servicePrefix } from './services/metadata.ts'
import { type LabelProgram, labelPrograms } from './services/program-labels.ts'
import type { GivenRules } from './sync/service-sync.ts'

export interface CommandLineOptions {
  /** `http://host:port`, `https://host:port` or `unix:///path`. */
  registry: string
  rules: GivenRules
  hostname: string | undefined
  id: string
  adopt: boolean
  resync: Millis
  ttlRefresh: Millis
  /** Limit of retries to reach the registry at the start; -1: unlimited. */
  retryAttempts: number
  retryInterval: Millis
  deregisterOnExit: boolean
  /** Engines to watch; `host` like DOCKER_HOST, undefined: the environment's DOCKER_HOST. */
  engines: { name: string | undefined; host: string | undefined }[]
  logLevel: LogLevel
  logFormat: LogOptions['format']
  /** Address that serves metrics and health; undefined: not served. */
  listen: { host: string; port: number } | undefined
  dryRun: boolean
  once: boolean
}

type ParsedCommandLine =
  | { kind: 'run'; options: CommandLineOptions }
  | { kind: 'explain'; container: string; options: CommandLineOptions }
  /** The engines and the registry that `ready` checks; a socket proxy needs no registry. */
  | { kind: 'ready'; engines: CommandLineOptions['engines']; registry: string | undefined }
  | { kind: 'socket-proxy'; place: { host: string; port: number } }
  | { kind: 'help' | 'version' }
  /** `usage`: no registry address or several. gliderlabs/registrator exits with 2 then, and with 1 after any other mistake. */
  | { kind: 'mistakes'; errors: string[]; usage: boolean }

/** The maximum of Node's timers in milliseconds; a longer timer would fire at once. */
const numberMax = 2 ** 31 - 1

const table: readonly (Flag & { help: string })[] = [
  { name: 'ip', value: 'ADDRESS', help: "Address to register for published ports (default: the agent's address)" },
  { name: 'internal', help: "Register exposed ports at the container's own address" },
  {
    name: 'network',
    value: 'NAME',
    help: 'With -internal, use the address in this network (default: the startup network)',
  },
  { name: 'ipv6', help: 'Register the IPv6 address of containers that have both IPv4 and IPv6' },
  {
    name: 'names',
    value: namingSchemes.join('|'),
    help: "Naming scheme for services (default: the cluster's setting; with Consul, image)",
  },
  { name: 'explicit', help: 'Register only ports that have an explicit service name' },
  {
    name: 'tags',
    value: 'A,B',
    help: 'Tags to add to every service; Go {{templates}} can use the fields of the container',
  },
  { name: 'useIpFromLabel', value: 'LABEL', help: 'Container label that holds the address to register' },
  {
    name: 'deregister',
    value: 'always|on-success',
    help: 'With on-success, containers that failed remain registered (default: always)',
  },
  {
    name: 'health',
    value: 'check|register|off',
    help: 'Use HEALTHCHECK as a health check (default), or register only while healthy',
  },
  {
    name: 'paused',
    value: 'critical|deregister|keep',
    help: 'What to do with the services of a paused container (default: critical)',
  },
  {
    name: 'drain',
    value: 'critical|deregister|off',
    help: 'What to do with the services of a container that is stopping (default: critical)',
  },
  { name: 'several-names', help: 'Register a port under both names if SERVICE_NAME=a,b' },
  {
    name: 'prefix',
    value: 'PREFIX',
    help: `Prefix of the variables and labels that configure services (default: ${servicePrefix})`,
  },
  {
    name: 'labels',
    value: labelPrograms.join(','),
    help: 'Also register labels for these tools (default: REGISTRATOR_LABELS, or prometheus)',
  },
  { name: 'resync', value: 'SECONDS', help: 'Seconds between full resyncs; 0 disables periodic resyncs (default: 60)' },
  {
    name: 'ttl',
    value: 'SECONDS',
    help: 'Add a check with this TTL to every service; requires -ttl-refresh (default: none)',
  },
  {
    name: 'ttl-refresh',
    value: 'SECONDS',
    help: 'Seconds between refreshes of the TTL checks; must be less than -ttl',
  },
  {
    name: 'retry-attempts',
    value: 'N',
    help: 'Retries to reach the agent at startup (default: -1 for unlimited; 0 with -once)',
  },
  { name: 'retry-interval', value: 'MS', help: 'Milliseconds between these retries (default: 2000)' },
  {
    name: 'hostname',
    value: 'NAME',
    help: "Prefix of service IDs (default: hostname, or the Docker host's if none is set)",
  },
  {
    name: 'id',
    value: 'NAME',
    help: 'Unique name, if several registrators watch one Docker daemon (default: registrator)',
  },
  { name: 'adopt', help: 'Take over the services that gliderlabs/registrator registered for this hostname' },
  { name: 'deregister-on-exit', help: 'Deregister all services on exit (by default, they remain registered)' },
  {
    name: 'docker',
    value: 'NAME=HOST,…',
    help: 'Watch several Docker daemons; NAME prefixes service IDs: a=unix:///a.sock,b=tcp://…',
  },
  { name: 'dry-run', help: 'Print the changes instead of making them' },
  { name: 'once', help: 'Sync once, then exit with status 0 (success), 1 (error) or 3 (-dry-run has changes)' },
  {
    name: 'listen',
    value: 'HOST:PORT',
    help: 'Serve /metrics, /healthz and /readyz on this address (default: disabled)',
  },
  { name: 'log-level', value: levels.toSorted().join('|'), help: 'Lowest level to log (default: info)' },
  { name: 'log-format', value: 'text|json', help: 'Log format (default: text)' },
  {
    name: 'cleanup',
    help: 'Accepted for compatibility; orphaned services are always removed',
  },
  { name: 'help', help: 'Show this help' },
  { name: 'version', help: 'Show the version' },
]

export const usage = `Usage: registrator [options] consul://HOST:PORT
       registrator explain [options] CONTAINER [consul://HOST:PORT]
       registrator socket-proxy [HOST:PORT]
       registrator ready [options] [consul://HOST:PORT]

Registers the containers of a Docker daemon as services with the agent, and keeps the registrations up to date.
"explain" shows how a container is registered, or why it is not.
"socket-proxy" gives a registrator without the Docker socket read-only access to the containers (default: :2375).
"ready" exits with status 0 if Docker and the agent respond. Otherwise, it prints the reason and exits with status 1.
Inside the container of a running registrator, "explain" and "ready" use the options of that registrator.
To connect to the agent through a Unix socket, use consul-unix:///PATH.
To connect over TLS, use consul-tls://HOST:PORT, and set CONSUL_CACERT, CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY.
To send an ACL token, set CONSUL_HTTP_TOKEN to the token, or CONSUL_HTTP_TOKEN_FILE to a file that contains it.
The registrator connects to Docker at DOCKER_HOST, or else at /tmp/docker.sock or /var/run/docker.sock.

${table.map(({ name, value, help }) => `  -${`${name}${value === undefined ? '' : ` ${value}`}`.padEnd(31)} ${help}`).join('\n')}
`

export function parseOptions(argv: readonly string[], env: Record<string, string | undefined>): ParsedCommandLine {
  if (argv[0] === 'socket-proxy') return proxyOptions(argv.slice(1))
  if (argv.length === 1 && argv[0] === 'version') return { kind: 'version' }
  if (argv[0] === 'ready') return readyOptions(argv.slice(1), env)
  const explains = argv[0] === 'explain'
  const args = explains ? argv.slice(1) : argv
  const { values, rest, errors } = readFlags(table, args)
  const container = explains ? (rest[0] ?? '') : ''
  if (explains && container === '') errors.push('expected the name of a container to explain')
  const registries = !explains ? rest : rest.length > 1 ? rest.slice(1) : ['consul://']
  if (values.has('help')) return { kind: 'help' }
  if (values.has('version') && args.length === 1) return { kind: 'version' }
  const text = (name: string) => values.get(name) || undefined
  const isOn = (name: string) => values.get(name) === 'true'
  const number = (name: string, fallback: number, least: number): number => {
    const given = values.get(name)
    if (given === undefined) return fallback
    if (/^-?\d+$/.test(given) && Number(given) >= least) return Math.min(Number(given), numberMax)
    errors.push(`-${name} must be a whole number of at least ${least}, got "${given}"`)
    return fallback
  }
  const choice = <T extends string>(name: string, choices: readonly [T, ...T[]]): T => {
    const given = values.get(name) ?? choices[0]
    if ((choices as readonly string[]).includes(given)) return given as T
    errors.push(`-${name} must be ${choices.map((each) => `"${each}"`).join(' or ')}, got "${given}"`)
    return choices[0]
  }
  // An IPv6 address may have the brackets that URLs and published ports need.
  const ip = text('ip')?.replace(/^\[(.*:.*)\]$/, '$1')
  if (ip !== undefined && !isAddress(ip))
    errors.push(`-ip must be an IP address that other hosts can reach, got "${ip}"`)
  const ttl = number('ttl', 0, 0)
  const ttlRefresh = number('ttl-refresh', 0, 0)
  if ((ttl === 0) !== (ttlRefresh === 0)) errors.push('-ttl and -ttl-refresh must be given together')
  else if (ttl > 0 && ttl <= ttlRefresh) errors.push(`-ttl (${ttl}) must be longer than -ttl-refresh (${ttlRefresh})`)
  if (values.has('network') && !isOn('internal')) {
    errors.push(
      '-network requires -internal; without -internal, set SERVICE_NETWORK on a container to choose its network',
    )
  }
  if (ttl > 0 && isOn('once'))
    errors.push(
      '-ttl cannot be combined with -once, because the registrator must keep running to refresh the TTL checks',
    )
  if (values.has('docker') && values.has('hostname')) {
    errors.push('-hostname has no effect with -docker, which sets a name for each Docker daemon')
  }
  const options: CommandLineOptions = {
    registry: '',
    rules: {
      ip,
      naming: values.has('names') ? choice('names', namingSchemes) : undefined,
      internal: isOn('internal'),
      explicit: isOn('explicit'),
      tags: text('tags') ?? '',
      ipLabel: text('useIpFromLabel'),
      deregister: choice('deregister', ['always', 'on-success']),
      health: choice('health', ['check', 'register', 'off']),
      paused: choice('paused', ['critical', 'deregister', 'keep']),
      drain: choice('drain', ['critical', 'deregister', 'off']),
      network: text('network'),
      ipv6: isOn('ipv6'),
      prefix: text('prefix') ?? servicePrefix,
      labels: labelProgramsOf(values.get('labels') ?? env.REGISTRATOR_LABELS ?? 'prometheus', errors),
      severalNames: isOn('several-names'),
      ttl: ttl * 1000,
    },
    hostname: text('hostname'),
    id: text('id') ?? 'registrator',
    adopt: isOn('adopt'),
    resync: number('resync', 60, 0) * 1000,
    ttlRefresh: ttlRefresh * 1000,
    // With -once, one attempt by default.
    retryAttempts: number('retry-attempts', isOn('once') ? 0 : -1, -1),
    retryInterval: number('retry-interval', 2000, 1),
    deregisterOnExit: isOn('deregister-on-exit'),
    engines: enginesOf(text('docker'), errors),
    logLevel: choice('log-level', levels),
    logFormat: choice('log-format', ['text', 'json']),
    listen: addressOf(text('listen'), errors),
    dryRun: isOn('dry-run'),
    once: isOn('once'),
  }
  const one = registries.length === 1
  if (!one) {
    const got = registries.length === 0 ? 'got none' : `got ${registries.map((item) => `"${item}"`).join(', ')}`
    errors.push(`expected one agent address such as consul://127.0.0.1:8500 after the options, ${got}`)
  } else {
    try {
      options.registry = registryUrl(registries[0] as string, env.CONSUL_HTTP_ADDR)
    } catch (error) {
      errors.push((error as Error).message)
    }
  }
  if (errors.length > 0) return { kind: 'mistakes', errors, usage: !one }
  return explains ? { kind: 'explain', container, options } : { kind: 'run', options }
}

/**
 * The registrator's arguments in the command line of process 1; undefined: process 1 runs no registrator.
 * @param first the command line of process 1, which may be an init that started the image's command
 * @param program path of this program as passed to Node
 */
export function runningArguments(first: readonly string[], program: string): string[] | undefined {
  const at = first.findIndex((word) => word === program || word === '/usr/local/bin/registrator')
  return at === -1 ? undefined : first.slice(at + 1)
}

/**
 * Adds the running registrator's options to `explain CONTAINER` and `ready` without options: other options could give another
 * result than the registrator's.
 * @param running arguments of the running registrator; undefined: none runs
 */
export function withRunningOptions(args: readonly string[], running: readonly string[] | undefined): readonly string[] {
  if (args.length === 1 && args[0] === 'ready') return ['ready', ...(running ?? [])]
  const [command, container, ...more] = args
  const registry = running?.at(-1)
  if (command !== 'explain' || container?.startsWith('-') !== false || more.length > 0 || !registry) return args
  return [command, ...(running as string[]).slice(0, -1), container, registry]
}

function readyOptions(args: readonly string[], env: Record<string, string | undefined>): ParsedCommandLine {
  const parsed = parseOptions(args.length === 0 ? ['consul://'] : args, env)
  // Check the engine through the proxy, as the proxy's clients do.
  if (parsed.kind === 'socket-proxy') {
    const { host, port } = parsed.place
    const address = host === '0.0.0.0' || host === '::' ? '127.0.0.1' : host
    const engine = `tcp://${address.includes(':') ? `[${address}]` : address}:${port}`
    return { kind: 'ready', engines: [{ name: undefined, host: engine }], registry: undefined }
  }
  if (parsed.kind !== 'run') return parsed
  return { kind: 'ready', engines: parsed.options.engines, registry: parsed.options.registry }
}

function proxyOptions(args: readonly string[]): ParsedCommandLine {
  const errors = args.slice(1).map((word) => `unexpected argument "${word}" after the address of socket-proxy`)
  const address = addressOf(args[0] ?? ':2375', errors)
  return address === undefined || errors.length > 0
    ? { kind: 'mistakes', errors, usage: false }
    : { kind: 'socket-proxy', place: address }
}

function enginesOf(text: string | undefined, errors: string[]): CommandLineOptions['engines'] {
  if (text === undefined) return [{ name: undefined, host: undefined }]
  const engines = text.split(',').map((item) => /^([^=]+)=((?:unix|tcp|http|https):\/\/.+)$/.exec(item.trim()))
  const names = new Set(engines.map((match) => match?.[1]))
  if (engines.includes(null) || names.size < engines.length) {
    errors.push(
      `-docker must be a list with unique names, such as a=unix:///run/a.sock,b=tcp://10.0.0.2:2375, got "${text}"`,
    )
  }
  return engines.flatMap((match) => (match === null ? [] : [{ name: match[1], host: match[2] }]))
}

function labelProgramsOf(text: string, errors: string[]): Set<LabelProgram> {
  const isProgram = (word: string): word is LabelProgram => (labelPrograms as readonly string[]).includes(word)
  const args = typedText(text)
    .toLowerCase()
    .split(/[\s,]+/)
    .filter((word) => word !== '')
  if (!args.every(isProgram)) errors.push(`-labels must be a list of ${labelPrograms.join(' and ')}, got "${text}"`)
  return new Set(args.filter(isProgram))
}

/** Without a host (`:9000`), listens at all addresses. */
function addressOf(text: string | undefined, errors: string[]): CommandLineOptions['listen'] {
  if (text === undefined) return undefined
  const [, bracketed, plain, port] = /^(?:\[([^\]]+)\]|([^:]*)):(\d{1,5})$/.exec(text) ?? []
  if (port === undefined || Number(port) > 65535) {
    errors.push(`the listen address must be HOST:PORT, such as 127.0.0.1:9000, got "${text}"`)
    return undefined
  }
  return { host: bracketed ?? (plain || '0.0.0.0'), port: Number(port) }
}

/**
 * `consul://` alone means CONSUL_HTTP_ADDR, or else the agent on this machine. The default port is Consul's.
 * @throws Error that says what was expected
 */
export function registryUrl(typed: string, variable = ''): string {
  const [text, fromEnvironment] = [typedText(typed), typedText(variable)]
  const path = /^consul-unix:\/\/(\/.+)$/.exec(text)?.[1]
  if (path !== undefined) return `unix://${path}`
  if (text === 'consul://' && fromEnvironment.includes('://')) return fromEnvironment
  const [, scheme = '', given = ''] = /^(consul|consul-tls|http|https):\/\/([^/]*)\/?$/.exec(text) ?? []
  const secure = scheme === 'https' || scheme === 'consul-tls'
  const authority = given || fromEnvironment || '127.0.0.1:8500'
  const url = scheme === '' ? null : URL.parse(`http${secure ? 's' : ''}://${authority}`)
  if (url === null || url.username !== '') {
    throw new Error(
      `the agent address must be consul://HOST:PORT, consul-tls://HOST:PORT or consul-unix:///PATH, got "${text}"`,
    )
  }
  // The URL parser drops the scheme's default port, so test the original text.
  return /:\d+$/.test(authority) ? `${url.protocol}//${authority}` : `${url.protocol}//${url.hostname}:8500`
}

function isAddress(text: string): boolean {
  if (text === '0.0.0.0' || text === '::') return false
  if (/^\d{1,3}(\.\d{1,3}){3}$/.test(text)) return text.split('.').every((part) => Number(part) <= 255)
  return text.includes(':') && URL.parse(`http://[${text}]`) !== null
}

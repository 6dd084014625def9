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
  { name: 'ip', value: 'ADDRESS', help: "register published ports at this address (the agent's own)" },
  { name: 'internal', help: "register exposed ports at the container's address" },
  { name: 'network', value: 'NAME', help: 'with -internal: the address in this network (the one it was started in)' },
  { name: 'ipv6', help: 'register the IPv6 address of containers that have both' },
  {
    name: 'names',
    value: namingSchemes.join('|'),
    help: 'how containers are named (as the cluster does; beside Consul: image)',
  },
  { name: 'explicit', help: 'register only ports that were given a name' },
  { name: 'tags', value: 'A,B', help: "tags for every service; Go's {{templates}} see the container" },
  { name: 'useIpFromLabel', value: 'LABEL', help: 'container label that holds the address to register' },
  {
    name: 'deregister',
    value: 'always|on-success',
    help: 'on-success: containers that failed stay registered (always)',
  },
  {
    name: 'health',
    value: 'check|register|off',
    help: "Docker's HEALTHCHECK is a check of the service; or it is one while healthy (check)",
  },
  {
    name: 'paused',
    value: 'critical|deregister|keep',
    help: 'what happens to the services of a paused container (critical)',
  },
  {
    name: 'drain',
    value: 'critical|deregister|off',
    help: 'the same from the signal to stop until the end (critical)',
  },
  { name: 'several-names', help: 'SERVICE_NAME=a,b registers a port under both names' },
  { name: 'prefix', value: 'PREFIX', help: `what settings in environment and labels begin with (${servicePrefix})` },
  {
    name: 'labels',
    value: labelPrograms.join(','),
    help: 'register labels for these programs, too (REGISTRATOR_LABELS, else prometheus)',
  },
  { name: 'resync', value: 'SECONDS', help: 'look at all containers again so often, 0: only when needed (60)' },
  { name: 'ttl', value: 'SECONDS', help: 'give every service a TTL check (0: none); needs -ttl-refresh' },
  { name: 'ttl-refresh', value: 'SECONDS', help: 'keep the TTL checks passing so often; less than -ttl' },
  {
    name: 'retry-attempts',
    value: 'N',
    help: 'further attempts to reach the registry at the start (-1: for ever; with -once 0)',
  },
  { name: 'retry-interval', value: 'MS', help: 'between these attempts (2000)' },
  {
    name: 'hostname',
    value: 'NAME',
    help: "first part of service ids (this host's; in a nameless container the engine's)",
  },
  { name: 'id', value: 'NAME', help: 'another one for each of several registrators of one engine (registrator)' },
  { name: 'adopt', help: 'take over what the original registrator left registered for this hostname' },
  { name: 'deregister-on-exit', help: 'take all services out when stopped (they stay for the next start)' },
  {
    name: 'docker',
    value: 'NAME=HOST,…',
    help: 'several engines, and how ids of their services begin: a=unix:///a.sock,b=tcp://…',
  },
  { name: 'dry-run', help: 'say what would be done instead of doing it' },
  { name: 'once', help: 'look once and end, with 0, with 1 when it failed, with 3 when -dry-run finds work' },
  { name: 'listen', value: 'HOST:PORT', help: 'serve /metrics, /healthz and /readyz there (nowhere)' },
  { name: 'log-level', value: levels.toSorted().join('|'), help: 'what is worth a line (info)' },
  { name: 'log-format', value: 'text|json', help: 'lines for people or for programs (text)' },
  { name: 'cleanup', help: 'accepted and always so: its own services without a container are removed' },
  { name: 'help', help: 'this text' },
  { name: 'version', help: 'the version' },
]

export const usage = `Usage: registrator [options] consul://HOST:PORT
       registrator explain [options] CONTAINER [consul://HOST:PORT]
       registrator socket-proxy [HOST:PORT]
       registrator ready [options] [consul://HOST:PORT]

Keeps the containers of this Docker engine registered at the agent; explain says what it makes of one, and why.
socket-proxy shows the engine's containers at :2375 to a registrator without the socket, and lets nobody change them.
ready ends with 0 when the engine and the registry answer, else with 1 and the reason.
In the container of a registrator, explain and ready take its options.
Also consul-tls://HOST:PORT, with CONSUL_CACERT, CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY, and consul-unix:///PATH.
CONSUL_HTTP_TOKEN is sent as the token, or what is in the file that CONSUL_HTTP_TOKEN_FILE names.
The engine is at DOCKER_HOST, or at /tmp/docker.sock or /var/run/docker.sock.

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
  if (ip !== undefined && !isAddress(ip)) errors.push(`-ip must be an IP address that others can reach, got "${ip}"`)
  const ttl = number('ttl', 0, 0)
  const ttlRefresh = number('ttl-refresh', 0, 0)
  if ((ttl === 0) !== (ttlRefresh === 0)) errors.push('-ttl and -ttl-refresh must be given together')
  else if (ttl > 0 && ttl <= ttlRefresh) errors.push(`-ttl (${ttl}) must be longer than -ttl-refresh (${ttlRefresh})`)
  if (values.has('network') && !isOn('internal')) {
    errors.push("-network needs -internal; without it a container's SERVICE_NETWORK says the network")
  }
  if (ttl > 0 && isOn('once'))
    errors.push('-ttl needs a registrator that stays, for with -once nobody keeps it passing')
  if (values.has('docker') && values.has('hostname')) {
    errors.push('-hostname has no effect with -docker, which names the host of each engine')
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
    errors.push(`expected one registry address like consul://127.0.0.1:8500 after the options, ${got}`)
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
  const errors = args.slice(1).map((word) => `unexpected "${word}" after the address of socket-proxy`)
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
    errors.push(`-docker must be like a=unix:///run/a.sock,b=tcp://10.0.0.2:2375 with different names, got "${text}"`)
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
    errors.push(`the place to listen must be HOST:PORT, as 127.0.0.1:9000, got "${text}"`)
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
      `the registry must be consul://HOST:PORT, consul-tls://HOST:PORT or consul-unix:///PATH, got "${text}"`,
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

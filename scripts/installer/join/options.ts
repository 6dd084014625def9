/** The arguments of join.sh. */
import { daemonFile } from '../host/daemon-file.ts'
import { isRoot } from '../host/files.ts'
import { parseAllowFrom } from '../lib/allow-from.ts'
import { parseArguments } from '../lib/arguments.ts'
import { fail } from '../lib/errors.ts'
import { isSshTarget, parseTargets } from '../remote/machine.ts'

/** A missing field keeps the setting in compose/.env. An empty `email` or other setting of the entry point ends its use. */
export interface JoinOptions {
  joinIp: string
  joinToken: string
  targets: string[]
  demos: string[]
  secure?: boolean | undefined
  insecure?: boolean | undefined
  /** The value of ALLOW_FROM. */
  allowFrom?: string | undefined
  tunnel?: boolean | undefined
  isConfirmed?: boolean | undefined
  isDryRun?: boolean | undefined
  dockerDns?: boolean | undefined
  handsOut?: boolean | undefined
  copiesTokens?: boolean | undefined
  publicIp?: string | undefined
  name?: string | undefined
  servers?: string | undefined
  email?: string | undefined
  floatingIp?: string | undefined
  hook?: string | undefined
  hookSettings?: string | undefined
  dnsProvider?: string | undefined
  dnsCredentials?: string | undefined
  traefik?: boolean | undefined
  network?: boolean | undefined
  /** Separated by commas. */
  projects?: string | undefined
  votes?: boolean | undefined
  othersVote?: boolean | undefined
}

const flag = { type: 'boolean' } as const
const text = { type: 'string' } as const

const optionTable = {
  secure: flag,
  insecure: flag,
  tunnel: flag,
  yes: flag,
  'dry-run': flag,
  'docker-dns': flag,
  'hand-out': flag,
  'copy-tokens': flag,
  network: flag,
  'no-network': flag,
  vote: flag,
  'no-vote': flag,
  'no-traefik': flag,
  with: { type: 'string', multiple: true },
  'allow-from': { type: 'string', multiple: true },
  'public-ip': text,
  name: text,
  servers: text,
  projects: text,
  https: text,
  'floating-ip': text,
  'entry-hook': text,
  'hook-settings': text,
  'dns-challenge': text,
  'dns-credentials': text,
} as const

const clearable = 'a value; pass "" to stop using the option'
const missingValueHints = {
  'allow-from': 'addresses or ranges, such as 203.0.113.0/24; pass "none" to clear the list',
  https: 'your email address; pass "" to return to plain HTTP',
  projects: 'project names, such as "blog forum"; pass "" to clear the list',
  'floating-ip': clearable,
  'entry-hook': clearable,
  'hook-settings': clearable,
  'dns-challenge': clearable,
  'dns-credentials': clearable,
}

export function parseJoinOptions(args: readonly string[]): JoinOptions {
  const { options, operands } = readOptions(args)
  if (options.dockerDns && !isRoot())
    fail(`--docker-dns requires root, because it changes ${daemonFile} and restarts Docker`)
  if (options.handsOut && (args.at(-1) !== '--hand-out' || operands.length > 0 || options.isDryRun))
    fail('--hand-out cannot be combined with other arguments')
  if (options.copiesTokens && args.length > 1) fail('--copy-tokens cannot be combined with other arguments')
  options.targets = parseTargets(operands.filter(isSshTarget))
  if (options.tunnel) Object.assign(options, withTunnel(options))
  const words = operands.filter((word) => !isSshTarget(word))
  if (isJoinToken(words[1] ?? '')) options.secure = true
  if (options.secure && options.insecure) fail('--insecure cannot be combined with --secure or with a join token')
  if (options.secure && words.length > 2)
    fail(`expected an address and a join token, received ${words.length} arguments`)
  if (!options.secure && words.length > 1)
    fail(
      `expected one address to join, received "${words[0]}" and "${words[1]}"; pass the address of any one member, and this host will discover the others`,
    )
  if (options.servers && !/^[1-9]\d*$/.test(options.servers))
    fail(`--servers: expected a number of at least 1, received "${options.servers}"`)
  const [joinIp = '', joinToken = ''] = words
  return {
    ...options,
    joinIp,
    joinToken,
    votes: joinIp || options.targets.length === 0 ? options.othersVote : undefined,
  }
}

const isJoinToken = (word: string): boolean => /^(-$|@|(server|client)\.)/.test(word)

function readOptions(args: readonly string[]): { options: JoinOptions; operands: string[] } {
  const { values, positionals } = parseArguments('join', args, optionTable, missingValueHints)
  for (const name of ['public-ip', 'name', 'servers', 'with'] as const)
    if ([values[name]].flat().includes('')) fail(`--${name} requires a value`)
  const programs = (values.with ?? []).flatMap(listed)
  const unknown = programs.find((name) => !['app', 'client', 'traefik'].includes(name))
  if (unknown) fail(`--with: expected app, client or traefik, received "${unknown}"`)
  const options: JoinOptions = {
    joinIp: '',
    joinToken: '',
    targets: [],
    demos: programs.filter((name) => name !== 'traefik'),
    secure: values.secure,
    insecure: values.insecure,
    allowFrom: values['allow-from'] && parseAllowFrom(values['allow-from']),
    tunnel: values.tunnel,
    isConfirmed: values.yes,
    isDryRun: values['dry-run'],
    dockerDns: values['docker-dns'],
    handsOut: values['hand-out'],
    copiesTokens: values['copy-tokens'],
    publicIp: values['public-ip'],
    name: values.name,
    servers: values.servers,
    email: values.https,
    floatingIp: values['floating-ip'],
    hook: values['entry-hook'],
    hookSettings: values['hook-settings'],
    dnsProvider: values['dns-challenge'],
    dnsCredentials: values['dns-credentials'],
    traefik: choice('--with traefik', programs.includes('traefik'), '--no-traefik', values['no-traefik']),
    network: choice('--network', values.network, '--no-network', values['no-network']),
    projects: values.projects && parseProjects(values.projects),
    othersVote: choice('--vote', values.vote, '--no-vote', values['no-vote']),
  }
  return { options, operands: positionals }
}

/** Undefined if the user has passed neither option. */
function choice(on: string, isOn: boolean | undefined, off: string, isOff: boolean | undefined): boolean | undefined {
  if (isOn && isOff) fail(`${on} cannot be combined with ${off}`)
  return isOn || isOff ? Boolean(isOn) : undefined
}

/** Blanks or commas separate the items. */
export const listed = (text: string): string[] => text.match(/[^\s,]+/g) ?? []

export function parseProjects(text: string): string {
  const invalid = listed(text).find((name) => !/^[a-z0-9][\w-]*$/i.test(name))
  if (invalid) fail(`--projects: expected project names as listed by "docker compose ls", received "${invalid}"`)
  return listed(text).join().toLowerCase()
}

/** Adds the options that the tunnel implies. */
export function withTunnel(options: JoinOptions): JoinOptions {
  if (options.insecure)
    fail('--tunnel cannot be combined with --insecure, because only a secured cluster can admit hosts to the tunnel')
  if (options.network === false)
    fail('--tunnel cannot be combined with --no-network, because the tunnel is part of the private network')
  return { ...options, secure: true, network: true }
}

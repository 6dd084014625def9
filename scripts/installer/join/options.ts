/** The arguments of join.sh. */
import { daemonFile } from '../host/daemon-file.ts'
import { isRoot } from '../host/files.ts'
import { fail } from '../lib/errors.ts'
import { isSshTarget, parseTargets } from '../remote/machine.ts'

const switches = {
  '--secure': 'secure',
  '--insecure': 'insecure',
  '--tunnel': 'tunnel',
  '--yes': 'isConfirmed',
  '--dry-run': 'isDryRun',
  '--docker-dns': 'dockerDns',
  '--hand-out': 'handsOut',
} as const
const texts = { '--public-ip': 'publicIp', '--name': 'name', '--servers': 'servers' } as const
/** An empty value ends the use of these options. */
const entryOptions = {
  '--https': 'email',
  '--floating-ip': 'floatingIp',
  '--entry-hook': 'hook',
  '--hook-settings': 'hookSettings',
  '--dns-challenge': 'dnsProvider',
  '--dns-credentials': 'dnsCredentials',
} as const

type Fields<Table extends Record<string, string>, Value> = Partial<Record<Table[keyof Table], Value>>

/** A missing field keeps the setting in compose/.env. */
export interface JoinOptions
  extends Fields<typeof switches, boolean>,
    Fields<typeof texts & typeof entryOptions, string> {
  joinIp: string
  joinToken: string
  targets: string[]
  demos: string[]
  traefik?: boolean
  network?: boolean
  /** Separated by commas. */
  projects?: string
  votes?: boolean | undefined
  othersVote?: boolean
}

const isIn = <Table extends object>(table: Table, word: string): word is keyof Table & string =>
  Object.hasOwn(table, word)

export function parseJoinOptions(args: readonly string[]): JoinOptions {
  const options: JoinOptions = { joinIp: '', joinToken: '', targets: [], demos: [] }
  const rest = [...args]
  const operands: string[] = []
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (/^-./.test(word)) readOption(options, word, rest)
    else operands.push(word)
  }
  if (options.dockerDns && !isRoot())
    fail(`--docker-dns requires root, because it changes ${daemonFile} and restarts Docker`)
  if (options.handsOut && (args.at(-1) !== '--hand-out' || operands.length > 0 || options.isDryRun))
    fail('--hand-out cannot be combined with other arguments')
  options.targets = parseTargets(operands.filter(isSshTarget))
  if (options.tunnel) Object.assign(options, withTunnel(options))
  const words = operands.filter((word) => !isSshTarget(word))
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

function readOption(options: JoinOptions, word: string, rest: string[]): void {
  const value = (): string => rest.shift() || fail(`${word} requires a value`)
  const optionalValue = (): string | undefined => (rest[0]?.startsWith('-') ? undefined : rest.shift())
  if (isIn(switches, word)) options[switches[word]] = true
  else if (isIn(texts, word)) options[texts[word]] = value()
  else if (word === '--https')
    options.email = optionalValue() ?? fail('--https requires your email address; pass "" to return to plain HTTP')
  else if (isIn(entryOptions, word))
    options[entryOptions[word]] = optionalValue() ?? fail(`${word} requires a value; pass "" to stop using the option`)
  else if (word === '--projects')
    options.projects = parseProjects(
      optionalValue() ?? fail('--projects requires project names, such as "blog forum"; pass "" to clear the list'),
    )
  else if (word === '--with') for (const name of listed(value())) addProgram(options, name)
  else if (word === '--no-traefik') options.traefik = false
  else if (word === '--network' || word === '--no-network') options.network = word === '--network'
  else if (word === '--vote' || word === '--no-vote') {
    if (options.othersVote === (word !== '--vote')) fail('--vote cannot be combined with --no-vote')
    options.othersVote = word === '--vote'
  } else fail(`unknown option "${word}"; see scripts/join.sh --help`)
}

function addProgram(options: JoinOptions, name: string): void {
  if (name === 'traefik') options.traefik = true
  else if (name === 'app' || name === 'client') options.demos.push(name)
  else fail(`--with: expected app, client or traefik, received "${name}"`)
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

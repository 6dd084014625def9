/**
 * Resolves host names for all outgoing connections of this process. Node's own lookup uses getaddrinfo on a pool of two threads
 * and cannot cancel it, so a few names whose server does not answer would block all others. Here lookups are independent. The
 * result is that of getaddrinfo: `/etc/hosts`, then DNS with the search domains and `ndots` of `/etc/resolv.conf`, then the
 * other sources of `/etc/nsswitch.conf`.
 */
import { type LookupAddress, type LookupOptions, Resolver } from 'node:dns'
import { readFileSync, statSync } from 'node:fs'
import { isIP, type LookupFunction } from 'node:net'
import { hostname as hostnameOfMachine, networkInterfaces } from 'node:os'
import { join } from 'node:path'
import type { Millis } from '../model.ts'
import type { ProcessRunner } from './node-process-runner.ts'

export interface NameResolverOptions {
  /** Runs `getent` to query the other sources; without it they are not used. */
  programs?: Pick<ProcessRunner, 'exec'>
  /** The folder of `hosts`, `resolv.conf` and `nsswitch.conf`. */
  folder?: string
  /** Name servers to use instead of those in `resolv.conf`; may include a port, as in `127.0.0.1:5353`. */
  servers?: readonly string[]
}

/** How long to wait for the second address family after the first has answered: some servers never answer IPv6 queries. */
const otherFamilyTimeout: Millis = 1_000
/** Other sources are queried when DNS has no answer, or after this time. */
const otherSourcesAfter: Millis = 1_000
const otherSourcesTimeout: Millis = 15_000
/** The limit of concurrent `getent` processes: checks also run programs, and must not wait behind hundreds of lookups. */
const runningProgramsMax = 8
/** The resolver library's limit for `ndots`. */
const dotsMax = 15

/** Addresses, or the reason why there are none. */
type DnsAnswer = string[] | 'unknown' | 'i/o timeout' | 'server misbehaving'

export class NameResolver {
  readonly #folder: string
  readonly #servers: readonly string[] | undefined
  readonly #programs: Pick<ProcessRunner, 'exec'> | undefined
  /** Pending lookups by name, shared by concurrent callers. */
  readonly #lookups = new Map<string, Promise<LookupAddress[]>>()
  #runningPrograms = 0
  readonly #waitingForProgram: (() => void)[] = []
  #hosts: { state: string; addresses: ReadonlyMap<string, string[]> } = { state: '', addresses: new Map() }

  constructor({ programs, folder = '/etc', servers }: NameResolverOptions = {}) {
    this.#programs = programs
    this.#folder = folder
    this.#servers = servers
  }

  /** A function for the option `lookup` of `net.connect`, `http.request` and `dgram.createSocket`. */
  readonly lookup: LookupFunction = (host, given, done) => {
    const options: LookupOptions = typeof given === 'number' ? { family: given } : given
    const family = typeof options.family === 'string' ? Number(options.family.slice(-1)) : (options.family ?? 0)
    this.addresses(host).then(
      (all) => {
        const found = all.filter((each) => family === 0 || each.family === family)
        if (found.length === 0) done(notFound(host), '')
        else if (options.all === true) done(null, found)
        else done(null, found[0]!.address, found[0]!.family)
      },
      (error) => done(error, ''),
    )
  }

  /**
   * All addresses, the most likely reachable ones first. Rejects with an error worded like Go's; its `code` is ENOTFOUND when
   * the name does not exist, and EAI_AGAIN when no source could answer.
   */
  async addresses(host: string): Promise<LookupAddress[]> {
    const address = numericAddress(host)
    if (address !== undefined) return [entry(address)]
    const name = host.toLowerCase().replace(/\.$/, '')
    const known = this.#hostsFile().get(name) ?? (/(^|\.)localhost$/.test(name) ? ['::1', '127.0.0.1'] : undefined)
    if (known !== undefined) return preferredFirst(known)
    let asking = this.#lookups.get(host)
    if (asking === undefined) {
      asking = this.#lookUp(host).finally(() => this.#lookups.delete(host))
      this.#lookups.set(host, asking)
    }
    return asking
  }

  /** The current content of `/etc/hosts`. */
  #hostsFile(): ReadonlyMap<string, string[]> {
    const path = join(this.#folder, 'hosts')
    const { ino, size, mtimeMs } = statSync(path, { throwIfNoEntry: false }) ?? {}
    const state = `${ino} ${size} ${mtimeMs}`
    if (this.#hosts.state !== state) this.#hosts = { state, addresses: hostsOf(linesOf(path)) }
    return this.#hosts.addresses
  }

  async #lookUp(host: string): Promise<LookupAddress[]> {
    const sources = linesOf(join(this.#folder, 'nsswitch.conf')).find(([first]) => first === 'hosts:') ?? []
    const others = sources.slice(1).filter((source) => !/^(files|dns|\[.*|.*\])$/.test(source))
    const dnsAnswer = this.#lookUpDns(host)
    if (others.length === 0 || this.#programs === undefined) return preferredFirst(await dnsAnswer)
    const late = new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, otherSourcesAfter)
      dnsAnswer.then(
        () => clearTimeout(timer),
        () => resolve(),
      )
    })
    try {
      return await Promise.any([
        dnsAnswer.then(preferredFirst),
        late.then(() => this.#lookUpOtherSources(host, others)),
      ])
    } catch (error) {
      throw (error as AggregateError).errors[0]
    }
  }

  async #lookUpDns(host: string): Promise<string[]> {
    const { domains, dots, tries } = searchOptions(linesOf(join(this.#folder, 'resolv.conf')))
    let failure = notFound(host)
    for (const name of searchCandidates(host, domains, dots)) {
      const answer = await this.#query(name, tries, this.#servers)
      if (Array.isArray(answer)) return answer
      if (answer === 'unknown') continue
      failure = lookupFailed(host, answer)
      // A query for the next name would time out at the same servers.
      if (answer === 'i/o timeout') break
    }
    throw failure
  }

  /**
   * A new resolver for each query reads the current `resolv.conf`. Like getaddrinfo it tries the next server also after a
   * refusal or a failure, not only after a timeout: some servers answer only for their own names.
   */
  async #query(name: string, tries: number, servers: readonly string[] | undefined): Promise<DnsAnswer> {
    const resolver = new Resolver({ tries })
    if (servers !== undefined) resolver.setServers(servers)
    const others = resolver.getServers().slice(1)
    const answer = await queryBothFamilies(resolver, name)
    return answer === 'server misbehaving' && others.length > 0 ? this.#query(name, tries, others) : answer
  }

  /** @param sources excludes DNS: a program waiting for the same unresponsive servers would delay other lookups */
  async #lookUpOtherSources(host: string, sources: readonly string[]): Promise<LookupAddress[]> {
    const args = ['getent', '-s', `hosts:${sources.join(' ')}`, 'ahosts', host]
    const asking = { args, timeout: otherSourcesTimeout, outputMax: 65_536 }
    if (this.#runningPrograms < runningProgramsMax) this.#runningPrograms++
    else await new Promise<void>((resolve) => this.#waitingForProgram.push(resolve))
    const ended = await this.#programs!.exec(asking).finally(() => {
      const next = this.#waitingForProgram.shift()
      if (next === undefined) this.#runningPrograms--
      else next()
    })
    const lines = 'output' in ended && ended.code === 0 ? ended.output.split('\n') : []
    const found = new Set(lines.map((line) => line.split(/\s/)[0]!).filter((address) => isIP(address) !== 0))
    if (found.size === 0) throw notFound(host)
    return [...found].map(entry)
  }
}

/** Queries the IPv4 and IPv6 addresses together. */
function queryBothFamilies(resolver: Resolver, name: string): Promise<DnsAnswer> {
  return new Promise((resolve) => {
    const found: string[] = []
    const failures: string[] = []
    let open = 2
    let timer: NodeJS.Timeout | undefined
    const finish = () => {
      clearTimeout(timer)
      // Cancels the query that is still pending.
      resolver.cancel()
      if (found.length > 0) resolve(found)
      else if (failures.includes('ETIMEOUT')) resolve('i/o timeout')
      else resolve(failures.every((code) => notFoundCodes.has(code)) ? 'unknown' : 'server misbehaving')
    }
    const take = (error: NodeJS.ErrnoException | null, addresses: string[] = []) => {
      if (open === 0) return
      open--
      if (error !== null) failures.push(error.code ?? '')
      found.push(...addresses)
      if (open > 0 && found.length > 0) timer = setTimeout(() => take(null), otherFamilyTimeout)
      else if (open === 0) finish()
    }
    resolver.resolve4(name, take)
    resolver.resolve6(name, take)
  })
}

/** Codes for names that do not exist or have no such address. */
const notFoundCodes: ReadonlySet<string> = new Set(['ENOTFOUND', 'ENODATA', 'EBADNAME'])

/** An IP address, also in the short forms of inet_aton(3): `127.1`. */
function numericAddress(host: string): string | undefined {
  if (isIP(host) !== 0) return host
  return /^[\d.]*\d$/.test(host) && URL.canParse(`http://${host}`) ? new URL(`http://${host}`).hostname : undefined
}

const entry = (address: string): LookupAddress => ({ address, family: isIP(address) })

const failed = (host: string, code: string, reason: string): NodeJS.ErrnoException =>
  Object.assign(new Error(`lookup ${host}: ${reason}`), { code, hostname: host, syscall: 'lookup' })
const notFound = (host: string) => failed(host, 'ENOTFOUND', 'no such host')
const lookupFailed = (host: string, reason: string) => failed(host, 'EAI_AGAIN', reason)

/** The words of each line, without comments and empty lines; none when the file is missing. */
function linesOf(path: string): string[][] {
  let text = ''
  try {
    text = readFileSync(path, 'utf8')
  } catch {
    // Each of these files is optional.
  }
  return text
    .split('\n')
    .map((line) => line.replace(/[#;].*/, '').trim())
    .filter((line) => line !== '')
    .map((line) => line.split(/\s+/))
}

function hostsOf(lines: readonly string[][]): ReadonlyMap<string, string[]> {
  const addresses = new Map<string, string[]>()
  for (const [address = '', ...names] of lines) {
    if (isIP(address) === 0) continue
    for (const name of names) {
      const key = name.toLowerCase()
      const known = addresses.get(key)
      if (known === undefined) addresses.set(key, [address])
      else if (!known.includes(address)) known.push(address)
    }
  }
  return addresses
}

/** resolv.conf(5): the last `domain` or `search` counts. Without either, the domain of this machine's own name is used. */
function searchOptions(lines: readonly string[][]): { domains: string[]; dots: number; tries: number } {
  const own = hostnameOfMachine().replace(/^[^.]*\.?/, '')
  let domains = own === '' ? [] : [own]
  const numbers = { ndots: 1, attempts: 3 }
  for (const [word, ...rest] of lines) {
    if (word === 'search') domains = rest
    else if (word === 'domain') domains = rest.slice(0, 1)
    else if (word === 'options') {
      for (const option of rest) {
        const [, name, value] = /^(ndots|attempts):(\d+)$/.exec(option) ?? []
        if (name !== undefined) numbers[name as keyof typeof numbers] = Number(value)
      }
    }
  }
  return { domains, dots: Math.min(numbers.ndots, dotsMax), tries: Math.min(Math.max(numbers.attempts, 1), 5) }
}

/** The full names to try, in the order of glibc's res_search(3). */
export function searchCandidates(host: string, domains: readonly string[], dots: number): string[] {
  if (host.endsWith('.')) return [host]
  const searched = domains
    .map((domain) => domain.replace(/\.$/, ''))
    .map((domain) => `${host}${domain && '.'}${domain}`)
  const asItIs = host.split('.').length > dots
  return [...new Set(asItIs ? [host, ...searched] : [...searched, host])]
}

/**
 * The relevant part of RFC 6724: IPv6 addresses come first when this machine has a suitable one itself, otherwise last. Within
 * a family the server's order is kept, because DNS uses it to spread load.
 */
function preferredFirst(addresses: readonly string[]): LookupAddress[] {
  const all = addresses.map(entry)
  if (new Set(all.map(({ family }) => family)).size < 2) return all
  const own = Object.values(networkInterfaces()).flatMap((each) => each ?? [])
  const rank = ({ address, family }: LookupAddress) => {
    if (family === 4) return 1
    const near = own.some((mine) =>
      address === '::1' ? mine.address === address : mine.family === 'IPv6' && !mine.internal && mine.scopeid === 0,
    )
    return near ? 0 : 2
  }
  return all.sort((a, b) => rank(a) - rank(b))
}

/** Resolves -bind, -advertise and -client to addresses of this host. */

import { isIP } from 'node:net'
import { BadRequest } from '../../errors.ts'
import { typedText } from '../../formats/typed-values.ts'
import { canonicalIp, isLoopback } from '../../lib/ip.ts'
import type { HostSystem } from '../host-system.ts'
import { isSpecial, networksByRfc, within } from './address-filters.ts'
import { expandTemplates } from './address-templates.ts'
import type { HostAddress } from './host-addresses.ts'

const wildcards = ['0.0.0.0', '::']

const isWide = (address: string) => address.includes(':')
const isPrivate = within([...networksByRfc['1918']!, ...networksByRfc['6598']!])
const isLinkLocal4 = within(networksByRfc['3927']!)
const isLinkLocal = within([...networksByRfc['3927']!, 'fe80::/10'])

interface AddressContext {
  host: HostSystem
  errors: string[]
  warnings: string[]
}

/** Resolves one IP address or a template for one. A mistake lists the addresses to choose from. */
export function oneAddress(key: string, given: string, host: HostSystem, errors: string[]): string {
  const missed: string[] = []
  const words = expandedWords(key, given, { host, errors, missed })
  if (words === undefined) return given
  const [word = '', ...others] = words
  const bare = word.replace(/^\[(.*)\]$/, '$1')
  if (others.length === 0 && isIP(bare) !== 0) return bare
  if (missed.length > 0 && words.length === 0) errors.push(`${key}: ${nothingFound(missed, host)}`)
  else if (words.length > 1 && words.every((each) => isIP(each) !== 0)) {
    const found = words.join(' ') === given.trim() ? '' : `, which expands to ${words.join(' ')}`
    errors.push(`${key} cannot contain multiple addresses, received "${given}"${found}; choose one of them`)
  } else errors.push(`${key}: expected an IP address or one of ${examples}, received "${given}"`)
  return given
}

const examples = '{{ GetPrivateIP }}, {{ GetPublicIP }} or {{ GetInterfaceIP "eth0" }}'

/** Expands templates and splits at blanks, commas and semicolons. Undefined after an invalid template, which is in `mistakes` then. */
function expandedWords(
  key: string,
  given: string,
  { host, errors, missed }: { host: HostSystem; errors: string[]; missed: string[] },
): string[] | undefined {
  try {
    return expandTemplates(typedText(given), given.includes('{{') ? host.addresses() : [], missed)
      .split(/\s+/)
      .flatMap((word) => (word.startsWith(socketScheme) ? word : word.split(/[,;]/).map(typedText)))
      .filter((word) => word !== '')
  } catch (error) {
    if (!(error instanceof BadRequest)) throw error
    errors.push(
      `${key}: expected one of ${examples}, or another supported template, received "${given}": ${error.message}`,
    )
    return undefined
  }
}

function nothingFound(templates: readonly string[], host: HostSystem): string {
  return `${templates.join(' ')} does not match any address of this host (available: ${listed(reachableAddresses(host))})`
}

/** All addresses except loopback and link-local ones. */
export function reachableAddresses(host: Pick<HostSystem, 'addresses'>): HostAddress[] {
  return host.addresses().filter((at) => !isLoopback(at.address) && !isLinkLocal(at))
}

/** Other hosts, each `host:port` or a template. One string may list several. */
export function peerAddresses(
  key: string,
  given: readonly string[],
  { host, errors, warnings }: AddressContext,
): string[] {
  // `ip address` prints 10.0.0.1/24. A server that finds nobody there would begin a cluster of its own.
  const withoutNetwork = (word: string) => {
    const address = word.replace(/\/\d+$/, '')
    if (address === word || isIP(address) === 0) return word
    warnings.push(`${key}: "${word}" is treated as ${address}; omit the prefix length`)
    return address
  }
  return given.flatMap((each) => {
    // Cloud auto-join: validation refuses it and shows the whole string.
    if (/\bprovider=/.test(each)) return [each]
    const missed: string[] = []
    const words = expandedWords(key, each, { host, errors, missed }) ?? []
    if (missed.length > 0) warnings.push(`${key}: ${nothingFound(missed, host)}; the template is ignored`)
    // Keep a template that yields an empty string, for validation to report.
    return words.length === 0 && missed.length === 0 ? [each] : words.map(withoutNetwork)
  })
}

const socketScheme = 'unix://'

/** The path of `unix:///path`; undefined for an IP address. */
export function unixSocketPath(address: string): string | undefined {
  return address.startsWith(socketScheme) ? address.slice(socketScheme.length) : undefined
}

/** Interface names as Linux allows them, but without dots: those are mistyped addresses or host names. */
const interfaceName = /^[A-Za-z][\w-]{0,14}$/

/**
 * Resolves addresses separated by blanks like `oneAddress`; `sockets` allows `unix:///path`, `interfaces` names such as
 * `docker0`. Skips a template that finds nothing if others remain: different hosts often share one file.
 */
export function severalAddresses(
  key: string,
  given: string,
  {
    host,
    errors,
    warnings,
    sockets = false,
    interfaces = false,
  }: AddressContext & { sockets?: boolean; interfaces?: boolean },
): string[] {
  const missed: string[] = []
  const words = expandedWords(key, given, { host, errors, missed })
  if (words === undefined) return []
  if (missed.length > 0) {
    if (words.length === 0) errors.push(`${key}: ${nothingFound(missed, host)}`)
    else warnings.push(`${key}: ${nothingFound(missed, host)}; the template is ignored`)
  }
  return words.map((word) => {
    const path = unixSocketPath(word)
    if (interfaces && interfaceName.test(word)) return word
    if (path === undefined) return oneAddress(key, word, host, errors)
    if (!sockets)
      errors.push(`${key} cannot be a unix socket, received "${word}"; use addresses.http for a unix socket`)
    else if (!path.startsWith('/'))
      errors.push(`${key}: expected an absolute path such as unix:///run/consul.sock, received "${word}"`)
    return word
  })
}

/** The address given, else the bound one, else the private IPv4 address of this host, or its IPv6 address if it has no other kind. */
export function advertiseAddress(given: string, bind: string, host: HostSystem, errors: string[]): string {
  if (given !== '') {
    const address = oneAddress('advertise_addr', given, host, errors)
    rejectUnspecified('advertise_addr', address, errors)
    return address
  }
  if (!wildcards.includes(bind)) return bind
  const reached = reachableAddresses(host)
  // Offline, or a container without a network. A link-local address still reaches a host on the same cable.
  if (reached.length === 0) return host.addresses().find(isLinkLocal4)?.address ?? '127.0.0.1'
  const narrow = reached.filter(({ address }) => !isWide(address))
  if (narrow.length === 0 && bind === '::') return lastingAddress(reached, errors)
  // Without private addresses, those of test networks.
  const candidates = [isPrivate, isSpecial].map((kind) => narrow.filter(kind)).find((found) => found.length > 0) ?? []
  if (candidates.length > 1) {
    errors.push(
      "Multiple private IPv4 addresses found. Please configure one with 'bind' and/or 'advertise'. " +
        `Found: ${listed(candidates)}`,
    )
  }
  if (candidates.length === 0) {
    errors.push(
      "No private IPv4 address found. Please configure one with 'bind' and/or 'advertise'. " +
        `${narrow.length === 0 ? 'This host has only IPv6 addresses; use -bind=:: to listen on IPv6. ' : ''}Found: ${listed(reached)}`,
    )
  }
  return candidates[0]?.address ?? ''
}

/** Where the cluster ports listen without -bind. Behind NAT or a published port, the agent cannot know at which address traffic arrives. */
export function defaultBind(advertise: string, host: HostSystem): string {
  const isOwn = host.addresses().some(({ address }) => address === canonicalIp(advertise))
  return isOwn || isLoopback(advertise) ? advertise : '0.0.0.0'
}

function lastingAddress(wide: readonly HostAddress[], errors: string[]): string {
  const lasting = wide.filter(({ isTemporary }) => !isTemporary)
  if (lasting.length !== 1) {
    const [what, found] = lasting.length === 0 ? ['No stable IPv6 address', wide] : ['Multiple IPv6 addresses', lasting]
    errors.push(`${what} found. Please configure one with 'bind' and/or 'advertise'. Found: ${listed(found)}`)
  }
  return lasting[0]?.address ?? ''
}

/** Others cannot connect to a wildcard address. */
export function rejectUnspecified(key: string, address: string, errors: string[]): void {
  if (wildcards.includes(address)) {
    errors.push(
      `Advertise address cannot be 0.0.0.0, :: or [::] (${key} is ${address}); specify the address that other agents use to reach this host`,
    )
  }
}

/**
 * Warns of an advertised address that others probably cannot reach. An address that this host does not have is only a
 * note: behind published ports or a NAT that is normal.
 */
export function reportAdvertiseAddress(given: {
  bind: string
  advertise: string
  host: HostSystem
  warnings: string[]
  notes: string[]
}): void {
  const { bind, advertise, host, warnings, notes } = given
  if (isIP(advertise) === 0 || isIP(bind) === 0) return
  if (isLoopback(advertise) && !isLoopback(bind)) {
    warnings.push(
      `the advertised address ${advertise} is a loopback address, so only agents on this host can reach this agent; ` +
        (reachableAddresses(host).length === 0
          ? 'this host has no other address. An agent with a data directory restarts automatically when an address becomes available'
          : 'set a different address with -advertise'),
    )
  }
  // :: accepts IPv4, too.
  if (bind !== '::' && isWide(bind) !== isWide(advertise)) {
    warnings.push(
      `the advertised address ${advertise} and the bind address ${bind} use different IP versions, so other agents cannot ` +
        'reach this agent without address translation; use the same IP version for -bind and -advertise',
    )
  }
  const own = host.addresses().some(({ address }) => address === advertise)
  if (!own && !isLoopback(advertise)) {
    notes.push(
      `the advertised address ${advertise} is not assigned to this host, so other agents must connect through ` +
        'published ports or NAT',
    )
  }
}

function listed(addresses: readonly HostAddress[]): string {
  if (addresses.length === 0) return 'only loopback'
  return addresses.map(({ interface: name, address }) => `${address} on ${name}`).join(', ')
}

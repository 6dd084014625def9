/** Chooses the addresses at which new hosts take part in the cluster. A member keeps its address. Pure. */
import { BlockList, isIP } from 'node:net'
import { familyOf, type InterfaceAddress, isInternetAddress, withoutBrackets } from 'rollcall-installer/lib/addresses'
import { fail } from 'rollcall-installer/lib/errors'
import type { HostFacts } from 'rollcall-installer/remote/facts'

/** An address for each host, in the order of the hosts. The address is empty if none suits. */
export type AddressChoice = string[]

type LoggedInHost = HostFacts & { loginAddresses?: string[] }

/** Each choice that fails takes the time of a port test. */
const choicesMax = 4

export const memberAddress = ({ settings }: HostFacts): string => withoutBrackets(settings.PUBLIC_IP ?? '')

/**
 * @param subnet the value of --subnet, which leaves one choice
 * @returns the best choice, and then the choices to try if its ports are blocked
 */
export function addressChoices(
  hosts: readonly HostFacts[],
  subnet: string | undefined,
): [AddressChoice, ...AddressChoice[]] {
  const choose = (addressOf: (host: HostFacts) => string | undefined): AddressChoice =>
    hosts.map((host) => (host.cluster ? memberAddress(host) : (addressOf(host) ?? '')))
  if (subnet) {
    const { network, prefixLength } = parseSubnet(subnet)
    return [
      choose(({ addresses }) => addresses.find(({ address }) => isWithin(address, network, prefixLength))?.address),
    ]
  }
  const [member] = hosts.filter(({ cluster }) => cluster).map(memberAddress)
  const families = member ? [familyOf(member)] : hosts.every(usesIpv4) ? [4, 6] : [6, 4]
  const candidatesOf = (host: HostFacts, family: number): string[] =>
    rankedAddresses(host, member).filter((address) => familyOf(address) === family)
  const best = choose((host) => candidatesOf(host, families[0] as number)[0])
  const alternatives = families
    .flatMap((family) => hosts.flatMap((host) => (host.cluster ? [] : candidatesOf(host, family))))
    .map((model) => choose((host) => closestTo(model, candidatesOf(host, familyOf(model)))))
    .filter((choice) => !choice.includes('') && new Set(choice).size === choice.length)
  const distinct = new Map([best, ...alternatives].map((choice) => [choice.join(), choice]))
  return [best, ...[...distinct.values()].slice(1, choicesMax)]
}

/**
 * The IPv4 address at which the internet reaches a host. A provider may translate the address of the login to the host, but several hosts
 * with one such address are behind a router.
 */
export function publicEndpoint(host: LoggedInHost, all: readonly LoggedInHost[]): string | undefined {
  const own = rankedAddresses(host, undefined)
  const translated = (host.loginAddresses ?? []).filter(
    (address) => !all.some((other) => other !== host && other.loginAddresses?.includes(address)),
  )
  return [...own, ...translated].find((address) => familyOf(address) === 4 && isInternetAddress(address))
}

function parseSubnet(text: string): { network: string; prefixLength: number } {
  const [, network = '', length = ''] = /^(.*)\/(\d+)$/.exec(text) ?? []
  if (!isIP(network) || Number(length) > (familyOf(network) === 4 ? 32 : 128))
    fail(`--subnet: expected a network such as 10.0.0.0/24, received "${text}"`)
  return { network, prefixLength: Number(length) }
}

/** A server that was ordered without IPv4 may still have a single private address, which no other server reaches. */
const usesIpv4 = ({ addresses, sshAddress }: HostFacts): boolean =>
  addresses.some(
    ({ address, prefixLength }) =>
      familyOf(address) === 4 &&
      !(familyOf(sshAddress) === 6 && prefixLength === 32 && isWithin(address, '100.64.0.0', 10)),
  )

/** Prefers the members' network, then the address of the SSH login, then the interface of the default route. */
function rankedAddresses(host: HostFacts, member: string | undefined): string[] {
  const { addresses, isAgentRunning, sshAddress, defaultDevice } = host
  // The agent of an interrupted run holds the ports, so its addresses cannot be tested again.
  if (isAgentRunning && addresses.some(({ address }) => address === memberAddress(host))) return [memberAddress(host)]
  const rank = (each: InterfaceAddress): string =>
    [
      member && isWithin(member, each.address, each.prefixLength),
      member && isInternetAddress(member) === isInternetAddress(each.address),
      !isAnchor(each, addresses),
      each.address === sshAddress,
      each.device === defaultDevice,
    ]
      .map((holds) => (holds ? 0 : 1))
      .join('')
  return addresses.toSorted((one, other) => rank(one).localeCompare(rank(other))).map(({ address }) => address)
}

/** DigitalOcean sends the traffic of a reserved IP to a private address beside the public address. No other server reaches that address. */
function isAnchor({ address, prefixLength, device }: InterfaceAddress, all: readonly InterfaceAddress[]): boolean {
  const hasPublicAddress = all.some(
    (other) => other.device === device && familyOf(other.address) === 4 && isInternetAddress(other.address),
  )
  return hasPublicAddress && prefixLength === 16 && isWithin(address, '10.0.0.0', 8)
}

/** The candidate that is most likely in the same network as the model. */
function closestTo(model: string, candidates: readonly string[]): string | undefined {
  const alike = candidates.filter((address) => isInternetAddress(address) === isInternetAddress(model))
  for (let prefixLength = familyOf(model) === 4 ? 32 : 128; prefixLength > 0; prefixLength -= 4) {
    const neighbour = alike.find((address) => isWithin(address, model, prefixLength))
    if (neighbour) return neighbour
  }
  return alike[0]
}

function isWithin(address: string, network: string, prefixLength: number): boolean {
  const list = new BlockList()
  list.addSubnet(network, prefixLength, `ipv${familyOf(network)}`)
  return list.check(address, `ipv${familyOf(address)}`)
}

/** Chooses the addresses of this host and of the members that it joins. A host uses IPv6 if it lacks IPv4, or joins an IPv6 address. */
import { isIP, isIPv6 } from 'node:net'
import { textOf } from '../host/files.ts'
import type { Installation } from '../host/installation.ts'
import { say } from '../host/terminal.ts'
import {
  familyOf,
  type InterfaceAddress,
  isOuterInterface,
  parseInterfaceAddress,
  routeField,
  urlHost,
  withoutBrackets,
} from '../lib/addresses.ts'
import { command, docker, when } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { wordsOf } from '../lib/text.ts'
import { listed } from './options.ts'
import type { Addresses } from './plan.ts'

export const isAddress = (word: string): boolean =>
  word.includes(':')
    ? isIPv6(word) && !word.includes('%')
    : /^(\d{1,3}\.){3}\d{1,3}$/.test(word) && word.split('.').every((part) => Number(part) <= 255)

/** The address as `ip` spells it. Empty if this host does not have the address. */
export const ownAddress = (address: string): string =>
  parseInterfaceAddress(command`ip -o address show to ${address}`.text()).address

/** Leaves out the IPv6 addresses that the host gives up after some time. */
export const globalAddresses = (family: number, ...filter: string[]): InterfaceAddress[] =>
  command`ip -${family} -o address show up scope global ${when(family === 6, command`-temporary -deprecated -tentative -dadfailed`)} ${filter}`
    .lines()
    .map(parseInterfaceAddress)
    .filter(isOuterInterface)

const described = (addresses: readonly InterfaceAddress[]): string =>
  addresses.map(({ address, device }) => `${address} on ${device}`).join(', ')

/**
 * Sets the host's public address.
 * @param request has the member and the value of --public-ip from the command line
 * @returns the addresses, and a sentence about the choice
 */
export function chooseAddresses(
  host: Installation,
  request: { joinIp: string; publicIp?: string | undefined },
): Addresses & { explanation: string } {
  const given = request.publicIp ?? ''
  const fixed = given || host.setting('PUBLIC_IP')
  const preferred = fixed ? familyOf(fixed) : globalAddresses(4).length > 0 ? 4 : 6
  const { joinIp, members } = resolveMembers(host, request.joinIp, preferred)
  const family = !fixed && members[0] ? familyOf(members[0]) : preferred
  const candidates = globalAddresses(family)
  const [address, reason] = fixed
    ? checkFixedAddress(candidates, withoutBrackets(fixed), given !== '')
    : detectAddress(candidates, members[0], family)
  host.publicIp =
    ownAddress(address) ||
    fail(
      `${address} (${reason}) is not an address of this host, which has ${described(candidates)}. If the host is behind NAT, use one of its local addresses that the other hosts can reach, or add --tunnel (docs/guides/nat.md)`,
    )
  for (const member of members) {
    if (ownAddress(member) === host.publicIp)
      fail(`${member} is this host's own address; pass the address of another member, or no address on the first host`)
    if (familyOf(member) !== familyOf(host.publicIp))
      fail(
        `${member} cannot be reached from ${host.publicIp}, because one address is IPv4 and the other is IPv6. Pass an address of the same family to --public-ip, or join through another address of that host`,
      )
  }
  const others = described(candidates.filter((each) => each.address !== host.publicIp))
  const explanation = `using the public address ${host.publicIp} (${reason})${others && `. This host also has ${others}; to choose another address, use --public-ip ADDRESS`}`
  return { joinIp, members, candidates, explanation }
}

/** Resolves names, because a container does not see this host's /etc/hosts. The setting in compose/.env stays as it is written. */
export function resolveMembers(
  host: Installation,
  given: string,
  family: number,
): Pick<Addresses, 'joinIp' | 'members'> {
  const saved = host.setting('JOIN_IP')
  const origin = given ? 'on the command line' : 'in JOIN_IP in compose/.env'
  const members = listed(given || saved).map((word) => {
    const [, name = word, port = ''] = /^\[([^\]]+)\](:\d{1,5})?$/.exec(word) ?? /^([^:]+)(:\d{1,5})$/.exec(word) ?? []
    refuseLinkLocal(name, origin)
    const address =
      (isAddress(name) ? name : lookUp(name, family)) ??
      fail(`expected the IP address or a resolvable name of a host to join, received "${word}" ${origin}`)
    return { address, word: port ? urlHost(address) + port : address }
  })
  const joinIp = given ? members.map(({ word }) => word).join(' ') : saved
  return { joinIp, members: members.map(({ address }) => address) }
}

function lookUp(name: string, family: number): string | undefined {
  if (!/^\w([\w.-]*[a-z0-9])?$/i.test(name) || !/[a-z]/i.test(name)) return undefined
  const found = wordsOf(command`getent ahosts ${name}`.text()).filter((word) => isIP(word) && !word.startsWith('fe80:'))
  return found.find((address) => familyOf(address) === family) ?? found[0]
}

function refuseLinkLocal(address: string, origin: string): void {
  if (/^fe[89ab][\da-f]:/i.test(address))
    fail(
      `${address} ${origin} is a link-local address, which is valid on only one network link; use an address that "ip -6 address show scope global" lists on that host`,
    )
}

function checkFixedAddress(
  candidates: readonly InterfaceAddress[],
  address: string,
  isOption: boolean,
): [address: string, reason: string] {
  const origin = isOption ? '--public-ip' : 'PUBLIC_IP in compose/.env'
  refuseLinkLocal(address, `(${origin})`)
  if (!isAddress(address)) fail(`${origin}: expected an address of this host, received "${address}"`)
  if (!isOption && candidates[0] && !ownAddress(address))
    fail(
      `this host's address has changed: compose/.env has PUBLIC_IP=${address}, but the host now has ${described(candidates)}. Run scripts/join.sh --public-ip ${candidates[0].address}`,
    )
  return [address, isOption ? 'set with --public-ip' : 'set in compose/.env']
}

function detectAddress(
  candidates: readonly InterfaceAddress[],
  member: string | undefined,
  family: number,
): [address: string, reason: string] {
  const first =
    candidates[0]?.address ??
    fail('this host has only a loopback address; configure a network address, or specify an address with --public-ip')
  const source = member && sourceAddress(member)
  if (candidates.length === 1) return [first, 'the only address of this host']
  const device = member ? '' : routeField(command`ip -${family} -o route show default`.text(), 'dev')
  const found = candidates.find((each) => each.address === source || each.device === device)
  if (!found) return [first, 'the first address of this host; no route prefers another']
  return [found.address, member ? `used to reach ${member}` : `on ${device}, the interface of the default route`]
}

function sourceAddress(member: string): string | undefined {
  const { ok, all } = command`ip -o route get ${member}`.run()
  const source = ok ? routeField(all, 'src') : fail(`this host has no route to ${member}: ${all}`)
  // The kernel may prefer a temporary address. Another address of the same network is as good.
  return familyOf(source) === 6 ? globalAddresses(6, 'to', `${source}/64`)[0]?.address : source
}

export function chooseDnsAddress(host: Installation): void {
  host.dnsBind =
    host.file.values.DNS_BIND ??
    (parseInterfaceAddress(command`ip -4 -o addr show docker0`.text()).address ||
      fail(
        'this host has no docker0 interface with an IPv4 address on which to serve DNS; set DNS_BIND in compose/.env to an address of this host that its containers can reach',
      ))
  if (!ownAddress(host.dnsBind)) fail(`DNS_BIND=${host.dnsBind} in compose/.env is not an address of this host`)
}

/** Containers have IPv6 only if Docker is configured for it, so the agent and the demo use the host's network. */
export function useIpv6(host: Installation, profiles: readonly string[]): void {
  if (profiles.includes('socket-proxy'))
    fail(
      'the socket-proxy profile requires a container network, which has no IPv6; remove socket-proxy from COMPOSE_PROFILES in compose/.env, and also remove REGISTRATOR_ENGINE, DOCKER_SOCKET and PROXIED_SOCKET',
    )
  const [isDefault, rest = ''] = /^(?:compose\.yml)?(:.*)?$/.exec(host.composeFile) ?? []
  if (isDefault !== undefined) {
    host.composeFile = `host-network.yml${rest.replace(':network.yml', ':on-host-network.yml')}`
    say(
      'the agent will use the host network for IPv6 (compose/host-network.yml); allow ports 8300 to 8302, 8500 and 8501 in your firewall',
    )
  }
  if (
    host.usesHostNetwork &&
    profiles.some((name) => /^(app|client)$/.test(name)) &&
    !host.composeFile.includes(':ipv6.yml')
  )
    host.composeFile += ':ipv6.yml'
  if (docker`network inspect --format {{.EnableIPv6}} bridge`.text() !== 'false') return
  // Docker would enable forwarding, and the kernel then forgets the routes that a router has announced.
  const device = routeField(command`ip -6 -o route show default proto ra`.text(), 'dev')
  const first =
    textOf(`/proc/sys/net/ipv6/conf/${device}/accept_ra`) === '1\n'
      ? `first run "sysctl -w net.ipv6.conf.${device}.accept_ra=2" and save that setting in /etc/sysctl.d, or this host would lose its default route. Then `
      : ''
  say(
    `containers on this host have no IPv6. Other hosts can reach them, but they can reach services on other hosts only through the private network (--network). To enable IPv6, ${first}add {"ipv6": true, "fixed-cidr-v6": "fd00:d0c::/64", "experimental": true, "ip6tables": true} to /etc/docker/daemon.json and restart Docker; see docs/guides/host-networking.md`,
  )
}

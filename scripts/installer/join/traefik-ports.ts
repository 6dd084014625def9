/**
 * Publishes Traefik's ports so that no stranger appears with a private address. Unless Docker itself translates IPv6, its proxy passes an
 * IPv6 connection on from the gateway of the container's first network. On a host with IPv6, that network therefore has addresses that
 * no list of private ranges contains.
 *
 * A network with IPv6 would keep the visitors' addresses on some engines. But Docker would then enable IPv6 forwarding, with which a host
 * that relies on router advertisements loses its default route.
 */
import { ipv6Network } from '../host/entry-containers.ts'
import { docker, when } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { globalAddresses } from './addresses.ts'

/** A part of the range of the former 6to4 relays (RFC 7526). Some programs count the ranges for documentation and for benchmarks as private. */
const subnet = '192.88.99.248/29'
/** Reserved for documentation (RFC 3849). */
const ipv6Subnet = '2001:db8:7261:6566::/64'

export interface Publishing {
  /** Precedes the ports in `docker create -p`. */
  prefix: string
  networks: string[]
}

export function preparePublishing(): Publishing {
  const defaultAddress = bridgeOption('com.docker.network.bridge.host_binding_ipv4') || '0.0.0.0'
  // A host that gets IPv6 later must not accept it before the network exists.
  if (defaultAddress !== '0.0.0.0' || globalAddresses(6).length === 0)
    return { prefix: `${defaultAddress}:`, networks: [] }
  if (!docker`network inspect ${ipv6Network}`.succeeds()) createNetwork()
  return { prefix: '', networks: [ipv6Network] }
}

const inspectBridge = (format: string): string => docker`network inspect --format ${format} bridge`.text()
const bridgeOption = (name: string): string => inspectBridge(`{{index .Options "${name}"}}`)

function createNetwork(): void {
  // Docker prefers a network with IPv6, whatever its name. Forwarding is enabled already in that case.
  const bridgeHasPrivateIpv6 = /^f[cd]/m.test(inspectBridge('{{range .IPAM.Config}}{{println .Subnet}}{{end}}'))
  const mtu = bridgeOption('com.docker.network.driver.mtu')
  const { ok, errors } = docker`network create --label rollcall.settings= --subnet ${subnet}
    ${when(bridgeHasPrivateIpv6, '--ipv6', '--subnet', ipv6Subnet)} ${when(mtu, '-o', `com.docker.network.driver.mtu=${mtu}`)}
    ${ipv6Network}`.run()
  if (!ok) fail(`could not create the network ${ipv6Network} (${subnet}) for Traefik's IPv6 visitors: ${errors}`)
}

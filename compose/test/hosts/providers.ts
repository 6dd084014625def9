/** Servers as providers deliver them: their addresses, the networks behind those addresses, and their firewalls. */
import type { InterfaceAddress } from 'rollcall-installer/lib/addresses'

export interface ProvidedAddress extends InterfaceAddress {
  /** Two addresses reach each other if their networks have the same name. Without a network, no other server reaches the address. */
  network?: string
}

export interface ProvidedServer {
  addresses: ProvidedAddress[]
  /** Where the user logs in, and the server's end of that connection if the provider translates the address. */
  login: string
  sshAddress?: string
  /** The networks that the server can connect to without having an address in them. */
  natTo?: string[]
  /** The networks from which the provider's firewall lets only SSH pass. */
  filtered?: string[]
  firewall?: 'ufw' | 'iptables'
}

const publicAddress = (number: number, prefixLength: number): ProvidedAddress => ({
  address: `203.0.113.${number}`,
  prefixLength,
  device: 'eth0',
  network: 'internet',
})

const ipv6Address = (number: number): ProvidedAddress => ({
  address: `2001:db8:${number}::1`,
  prefixLength: 64,
  device: 'eth0',
  network: 'internet6',
})

const behindNat = (number: number, network: string, address: string): ProvidedServer => ({
  addresses: [{ address, prefixLength: 24, device: 'ens5', network }],
  login: `198.51.100.${number}`,
  sshAddress: address,
  natTo: ['internet'],
})

/** Each function describes the server with a number from 1 to 9. */
export const providers = {
  /** Hetzner Cloud. */
  'a public /32': (number) => ({
    addresses: [publicAddress(number, 32), ipv6Address(number)],
    login: `203.0.113.${number}`,
  }),

  /** AWS, with a security group that allows the traffic within the group. */
  '1:1 NAT': (number) => behindNat(number, 'vpc', `172.31.${number}.7`),

  /** AWS, with a new security group. */
  '1:1 NAT behind a firewall': (number) => ({ ...behindNat(number, 'vpc', `172.31.${number}.7`), filtered: ['vpc'] }),

  /** AWS, in several regions. */
  '1:1 NAT in separate networks': (number) => behindNat(number, `vpc${number}`, `172.31.${number}.7`),

  /** Hetzner Cloud, whose firewalls do not apply to private networks. */
  "a private network behind the provider's firewall": (number) => ({
    addresses: [
      publicAddress(number, 32),
      { address: `10.0.0.${number + 1}`, prefixLength: 32, device: 'enp7s0', network: 'private' },
      ipv6Address(number),
    ],
    login: `203.0.113.${number}`,
    filtered: ['internet', 'internet6'],
  }),

  /** DigitalOcean, with a login at a reserved IP. */
  'an anchor address': (number) => ({
    addresses: [
      publicAddress(number, 20),
      { address: `10.17.0.${number + 4}`, prefixLength: 16, device: 'eth0' },
      { address: `10.108.0.${number + 1}`, prefixLength: 20, device: 'eth1', network: 'vpc' },
    ],
    login: `198.51.100.${number}`,
    sshAddress: `10.17.0.${number + 4}`,
  }),

  /** Oracle's Ubuntu, with a security list that allows the traffic within the subnet. */
  "Oracle's rules": (number) => ({ ...behindNat(number, 'vcn', `10.0.0.${number + 10}`), firewall: 'iptables' }),

  /** Hetzner Cloud, without a primary IPv4 address. */
  'IPv6 alone': (number) => ({
    addresses: [{ address: `100.65.${number}.9`, prefixLength: 32, device: 'eth0' }, ipv6Address(number)],
    login: `2001:db8:${number}::1`,
  }),
} satisfies Record<string, (number: number) => ProvidedServer>

export type Provider = keyof typeof providers

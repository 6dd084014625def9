/** Opens the hosts' firewalls to each other, and finds addresses at which the cluster's ports are open. */
import { printError } from 'registrator/print'
import { isInternetAddress } from 'rollcall-installer/lib/addresses'
import { type BlockedLink, describeBlockedLinks, findBlockedLinks } from 'rollcall-installer/lib/blocked-ports'
import { featuresOf } from 'rollcall-installer/lib/env-file'
import { fail } from 'rollcall-installer/lib/errors'
import { type Phase, phase } from 'rollcall-installer/lib/phases'
import type { AddressChoice } from './address-choices.ts'
import { namesOf, type Server } from './host-machine.ts'
import { runsPreviousRelease } from './release-check.ts'
import { runsTraefik, type SetupPlan } from './setup-plan.ts'

type PlannedHost = SetupPlan<Server>['seed']

export class HostLinks {
  readonly #plan: SetupPlan<Server>
  /** In the order of an `AddressChoice`. */
  readonly #all: PlannedHost[]
  #addresses: AddressChoice

  constructor(plan: SetupPlan<Server>) {
    this.#plan = plan
    this.#all = [...plan.others, ...plan.hosts]
    this.#addresses = this.#all.map(({ address }) => address)
  }

  /** Final after the test of the ports. */
  addressOf(host: PlannedHost, addresses = this.#addresses): string {
    return addresses[this.#all.indexOf(host)] as string
  }

  get testsPorts(): boolean {
    return this.#all.length > 1 && this.#all.some(({ cluster }) => !cluster) && !this.#plan.isInTunnel
  }

  describe(hosts: readonly PlannedHost[], addresses = this.#addresses): string {
    return hosts.map((host) => `${host.name} (${this.addressOf(host, addresses)})`).join(', ')
  }

  firewallPhase(): Phase[] {
    const guarded = this.#all.filter(({ firewall }) => firewall)
    const firewalls = [...Map.groupBy(guarded, ({ firewall }) => firewall)]
      .map(([firewall, hosts]) => `in ${firewall === 'ufw' ? 'ufw' : '/etc/iptables/rules.v4'} on ${namesOf(hosts)}`)
      .join(', and ')
    const visitors = this.#all.some(({ isEntry }) => isEntry) ? ", Traefik's visitors" : ''
    return phase(
      `Allow the other hosts${visitors} and Docker's networks ${firewalls}`,
      async () => {
        await this.#allowPeers(this.#addresses)
        for (const host of guarded) {
          // Over IPv6, published ports pass through the firewall. The address of a host behind NAT is unknown.
          await host.machine.changeFirewall({ action: 'open', web: host.isEntry, tunnel: this.#plan.isInTunnel })
          const ports = (await this.#opensPublishedPorts(host)) ? 'fixed' : 'all'
          await host.machine.changeFirewall({ action: 'containers', ports })
        }
      },
      guarded.length > 0,
    )
  }

  testPhase(): Phase[] {
    const fallback = this.#plan.alternatives.length > 0 ? ', and try other addresses if the ports are blocked' : ''
    return phase(
      `Test the ports between ${this.describe(this.#all)}${fallback}`,
      () => this.#findOpenAddresses(),
      this.testsPorts,
    )
  }

  /** Whether the host will run a network process that opens the published ports to containers. A new host gets the seed's release. */
  async #opensPublishedPorts(host: PlannedHost): Promise<boolean> {
    const model = host.cluster ? host : this.#plan.seed
    if (!model.cluster) return true
    return featuresOf(model.settings.COMPOSE_FILE).hasNetwork && !(await runsPreviousRelease(model))
  }

  async #findOpenAddresses(): Promise<void> {
    const planned = this.#addresses
    const links = await this.#blockedLinks(planned)
    if (links.length === 0) return
    const newHosts = this.#all.filter(({ cluster }) => !cluster)
    for (const addresses of this.#plan.alternatives) {
      printError(`  Some ports are blocked. Trying ${this.describe(newHosts, addresses)}`)
      await this.#allowPeers(addresses)
      if ((await this.#blockedLinks(addresses)).length === 0) {
        await this.#forgetPeers(planned, addresses)
        this.#addresses = addresses
        return printError('  The ports are open at these addresses, which the cluster will use')
      }
      await this.#forgetPeers(addresses, planned)
    }
    fail([describeBlockedLinks(links), ...this.#remedies(links)].join('\n'))
  }

  #blockedLinks(addresses: AddressChoice): Promise<BlockedLink[]> {
    const { seed, hasNetwork, isSecure } = this.#plan
    return findBlockedLinks(
      this.#all.map((host) => ({
        ...host,
        address: this.addressOf(host, addresses),
        probe: host.machine.ports,
        getsNetwork: hasNetwork && !host.cluster,
        admits: isSecure && host === seed,
      })),
    )
  }

  #remedies(links: readonly BlockedLink[]): string[] {
    const firewalls =
      "Allow these ports between the hosts in your provider's firewall, and in any firewall on the hosts."
    const members = this.#all.filter(({ cluster }) => cluster)
    const newHosts = this.#all.filter(({ cluster }) => !cluster)
    if (links.every(({ to }) => isInternetAddress(to.address))) return [firewalls]
    if (members.some(({ address }) => !isInternetAddress(address)))
      return [
        `The members keep their private addresses. Attach ${namesOf(newHosts)} to the private network of ${this.describe(members)}.`,
        `If ${namesOf(newHosts)} ${newHosts.length > 1 ? 'are' : 'is'} in that network already: ${firewalls.replace('Allow', 'allow')}`,
      ]
    return [
      firewalls,
      members.length > 0
        ? `The members keep their public addresses, so ${namesOf(newHosts)} must have a public address on a network interface. For a host behind NAT, move the cluster into the tunnel; see docs/guides/nat.md.`
        : 'A private address works only within its network. Attach the hosts to one private network, or connect them through a VPN (docs/guides/vpn.md). Otherwise, add --tunnel (docs/guides/nat.md).',
    ]
  }

  /** sudo may ask for a password, so the hosts take turns. */
  async #allowPeers(addresses: AddressChoice): Promise<void> {
    const { entry, isInTunnel } = this.#plan
    const proxies = entry.floatingIp ? this.#all.filter((host) => host.isEntry || runsTraefik(host)) : []
    const outerAddressOf = (host: PlannedHost): string =>
      (isInTunnel && host.settings.NETWORK_ENDPOINT?.split(':')[0]) || this.addressOf(host, addresses)
    for (const host of this.#all.filter(({ firewall }) => firewall)) {
      const peers = (among: PlannedHost[]): string[] => among.filter((other) => other !== host).map(outerAddressOf)
      if (!isInTunnel) await host.machine.changeFirewall({ action: 'allow', peers: peers(this.#all) })
      if (proxies.includes(host)) await host.machine.changeFirewall({ action: 'vrrp', peers: peers(proxies) })
    }
  }

  async #forgetPeers(addresses: AddressChoice, kept: AddressChoice): Promise<void> {
    const peers = addresses.filter((address) => !kept.includes(address))
    for (const { firewall, machine } of this.#all)
      if (firewall) await machine.changeFirewall({ action: 'delete', peers })
  }
}

/** The Docker network `rollcall` of this host, whose containers other hosts reach. */
import type Docker from 'dockerode'
import { dockerAtHost, ignoreNotFound } from '../docker/docker.ts'
import { networkName } from '../docker/private-address.ts'
import { parseSubnet, type Subnet, subnetText } from '../subnet.ts'
import { exitStatusIn } from './container-exec.ts'
import { usesNftables } from './containers/docker-containers.ts'
import { bridgeNameOf, type ListedNetwork } from './containers/local-containers.ts'
import { bridge } from './kernel-state.ts'
import { syncPrefix } from './names/listener-protocol.ts'
import { PlaceholderContainer, placeholderName } from './placeholder-container.ts'

/** The label that marks the network as ours, and containers as its guests. */
const networkLabel = 'rollcall.network'
const masquerade = 'com.docker.network.bridge.enable_ip_masquerade'
/** Arguments: address, port, datagram. Exits with status 3 unless the listener replies over UDP and accepts a TCP connection. */
const listenerProbe = `exec 3<>"/dev/udp/$1/$2" && printf %s "$3" >&3 && read -rt 2 -N 1 <&3 && timeout 2 bash -c ': <"$0"' "/dev/tcp/$1/$2" || exit 3`

interface InspectedNetwork {
  Labels?: Record<string, string> | null
  Options?: Record<string, string> | null
  IPAM: { Config?: { Subnet?: string }[] | null }
  Containers?: Record<string, { Name: string }> | null
}

export class DockerNetwork {
  readonly placeholder: PlaceholderContainer
  readonly #docker: Docker

  /** @param host like DOCKER_HOST @throws Error when it has another form */
  constructor(host: string | undefined) {
    this.#docker = dockerAtHost(host)
    this.placeholder = new PlaceholderContainer(this.#docker)
  }

  /** The network's subnet; undefined if there is no such network. */
  async subnet(): Promise<Subnet | undefined> {
    const existing = await this.#inspect()
    return existing?.Labels?.[networkLabel] === 'yes' ? parseSubnet(existing.IPAM.Config?.[0]?.Subnet ?? '') : undefined
  }

  /**
   * Makes the network, anew when it has other addresses.
   * @throws Error when containers are in such a network, or when it belongs to somebody else
   */
  async ensure(subnet: Subnet, mtu: number): Promise<void> {
    const range = subnetText(subnet)
    const existing = await this.#inspect()
    if (existing?.Labels?.[networkLabel] === 'yes' && existing.IPAM.Config?.[0]?.Subnet === range) return
    if (existing !== undefined) await this.#remove(existing)
    const hasOwnTables = await usesNftables(this.#docker)
    const create = (options: Record<string, string>) =>
      this.#docker.createNetwork({
        Name: networkName,
        CheckDuplicate: true,
        Driver: 'bridge',
        IPAM: { Driver: 'default', Config: [{ Subnet: range }] },
        Labels: { [networkLabel]: 'yes' },
        Options: {
          'com.docker.network.bridge.name': bridge,
          'com.docker.network.driver.mtu': String(mtu),
          // No rule of ours keeps Docker's own table of nftables from translating packets to other hosts.
          ...(hasOwnTables && { [masquerade]: 'false' }),
          ...options,
        },
      })
    try {
      // Engines from 28 on drop packets to containers from other interfaces. `main-chains.ts` has rules for that.
      await create({ 'com.docker.network.bridge.gateway_mode_ipv4': 'nat-unprotected' })
    } catch (error) {
      // Docker 27 knows the option, and not this value. It drops nothing.
      if (!/unknown gateway mode/.test((error as Error).message)) throw error
      await create({})
    }
  }

  /** Whether Docker leaves it to us to translate the addresses of packets that leave the network for the outside. */
  async needsMasquerade(): Promise<boolean> {
    return (await this.#inspect())?.Options?.[masquerade] === 'false'
  }

  /** The names of the bridges of all Docker networks. */
  async bridges(): Promise<string[]> {
    const networks = (await this.#docker.listNetworks()) as ListedNetwork[]
    return networks.flatMap((each) => bridgeNameOf(each) ?? []).sort()
  }

  /** Addresses of running containers with the label `rollcall.network=guest`, in the networks that they are in. */
  async guests(): Promise<string[]> {
    return (await this.#guestContainers())
      .flatMap(({ NetworkSettings }) => Object.values(NetworkSettings?.Networks ?? {}))
      .flatMap(({ IPAddress }) => (IPAddress === '' ? [] : [IPAddress]))
      .sort()
  }

  /**
   * Whether the DNS listener replies on both paths that containers take: from this network, and from a guest's Compose network.
   * @throws Error if a container cannot try
   */
  async reachesListener({ address, port }: { address: string; port: number }): Promise<boolean> {
    for (const id of [placeholderName, ...(await this.#guestContainers()).map(({ Id }) => Id)]) {
      const command = ['bash', '-c', listenerProbe, 'probe', address, `${port}`, syncPrefix]
      const status = await exitStatusIn(this.#docker.getContainer(id), command)
      if (status === 3) return false
      if (status !== 0) throw new Error(`the probe exited with status ${status}`)
    }
    return true
  }

  /** Whether any container runs that is not one of Rollcall's programs. */
  async hasOtherContainers(): Promise<boolean> {
    const containers = await this.#docker.listContainers()
    return containers.some(
      ({ Image }) => !/^rollcall\/(registry|registrator|network|entry|distributed_\w+)(:|$)/.test(Image),
    )
  }

  /** Docker closes its API before it stops the containers for its shutdown. */
  isServing(): Promise<boolean> {
    return this.#docker.listNetworks({ abortSignal: AbortSignal.timeout(1_000) }).then(
      () => true,
      () => false,
    )
  }

  /** Removes the network, if there is one. @throws Error when containers are in it */
  async remove(): Promise<void> {
    const existing = await this.#inspect()
    if (existing?.Labels?.[networkLabel] === 'yes') await this.#remove(existing)
  }

  #guestContainers(): Promise<Docker.ContainerInfo[]> {
    return this.#docker.listContainers({ filters: { label: [`${networkLabel}=guest`] } })
  }

  #inspect(): Promise<InspectedNetwork | undefined> {
    return (this.#docker.getNetwork(networkName).inspect() as Promise<InspectedNetwork>).catch(ignoreNotFound)
  }

  async #remove({ Labels, Containers, IPAM }: InspectedNetwork): Promise<void> {
    if (Labels?.[networkLabel] !== 'yes') {
      throw new Error(
        `a Docker network named "${networkName}" already exists and was not created by Rollcall; remove it with "docker network rm ${networkName}"`,
      )
    }
    const names = Object.values(Containers ?? {}).flatMap(({ Name }) => (Name === placeholderName ? [] : [Name]))
    if (names.length > 0) {
      const range = IPAM.Config?.[0]?.Subnet
      throw new Error(
        `the network "${networkName}" (${range}) must be removed, but containers are still attached to it; stop ${names.join(', ')}`,
      )
    }
    await this.placeholder.remove()
    await this.#docker.getNetwork(networkName).remove()
  }
}

/** The state of one server: its system, its firewall, and what Rollcall has installed there. `machine-double.ts` changes that state. */
import { familyOf } from 'rollcall-installer/lib/addresses'
import type { Values } from 'rollcall-installer/lib/env-file'
import type { HostFacts } from 'rollcall-installer/remote/facts'
import type { ProvidedServer } from './providers.ts'

export class ServerDouble {
  readonly name: string
  provided: ProvidedServer
  isUp = true
  bootCount = 0
  hasDocker = false
  /** The releases of the scripts, of the images, and of the agent's container. Empty if they are missing. */
  files = ''
  images = ''
  agent = ''
  isAgentRunning = false
  /** Whether the agent's data belongs to the cluster. */
  hasClusterData = false
  unshownToken = ''
  settings: Values = {}
  readonly allowedPeers = new Set<string>()
  /** The ports that the firewall opens to containers. */
  containerPorts: 'none' | 'fixed' | 'all' = 'none'
  deniesSignals = false
  /** The running agent has a JOIN_IP that the settings no longer have. */
  hasFormerJoinIp = false
  /** `ADDRESS PORT` for each port of the port test. */
  listening: string[] = []

  constructor(name: string, provided: ProvidedServer) {
    this.name = name
    this.provided = provided
  }

  get allowsContainers(): boolean {
    return this.containerPorts !== 'none'
  }

  get facts(): HostFacts {
    const { addresses, login, sshAddress = login, firewall = '' } = this.provided
    const folder = '/opt/rollcall'
    return {
      name: this.name,
      user: 'root',
      isInDockerGroup: false,
      system: 'ubuntu\ndebian',
      hasDocker: this.hasDocker,
      dockerError: '',
      hasCompose: this.hasDocker,
      architecture: this.hasDocker ? 'amd64' : '',
      folder,
      isFolderWritable: true,
      installation: this.files && folder,
      isClone: false,
      settings: { ...this.settings },
      agent: this.agent && `agent of ${this.name}`,
      isAgentRunning: this.isAgentRunning,
      hasFormerJoinIp: this.hasFormerJoinIp,
      cluster: this.agent && this.hasClusterData ? 'cluster' : '',
      hasTunnel: this.agent !== '',
      firewall,
      addresses: addresses.map(({ address, prefixLength, device }) => ({ address, prefixLength, device })),
      sshAddress,
      defaultDevice: addresses[0]?.device ?? '',
      listeners: [],
      containers: [],
      freeMegabytes: 20_000,
    }
  }

  /** @param isPublished whether Docker publishes the port, which then bypasses the server's own firewall */
  accepts(from: ServerDouble, address: string, isPublished: boolean): boolean {
    const { addresses, filtered = [], firewall } = this.provided
    const network = addresses.find((each) => each.address === address)?.network
    if (!this.isUp || network === undefined || filtered.includes(network)) return false
    const source = from.provided.addresses.find((each) => each.network === network)?.address
    if (source === undefined && !from.provided.natTo?.includes(network)) return false
    const isUnfiltered = !firewall || isPublished || (firewall === 'iptables' && familyOf(address) === 6)
    return isUnfiltered || this.allowedPeers.has(source ?? from.provided.login)
  }
}

/** Decides what each host needs to become a member. Pure. */
import { isIPv4 } from 'node:net'
import { parseListener, publishersOf } from 'rollcall-installer/lib/addresses'
import {
  identityObstacle,
  installationObstacle,
  otherClusterObstacle,
  type Remedies,
} from 'rollcall-installer/lib/admission'
import { type EntrySettings, entryHostsMax, movesAddress, variableOf } from 'rollcall-installer/lib/entry-settings'
import { featuresOf } from 'rollcall-installer/lib/env-file'
import { fail } from 'rollcall-installer/lib/errors'
import { failForObstacles, type HostFacts } from 'rollcall-installer/remote/facts'
import { type EntryPoint, recordTarget, visitorAddress } from '../sites/entry-addresses.ts'
import { type AddressChoice, addressChoices, publicEndpoint } from './address-choices.ts'
import { isWitness, type Site } from './host-machine.ts'
import { neededVoters, sizeNote, witnessNotes, witnessObstacle } from './voting-roles.ts'

type Candidate = HostFacts & {
  chosenName: string
  machine: { label: string }
  /** The addresses at which the user's machine reaches the host. */
  loginAddresses?: string[]
  /** The user has named the host as a witness, or as the successor of a witness. */
  isToWitness?: boolean
}

export interface SetupRequest<Host> {
  /** The hosts to set up, which may be members already. */
  listed: readonly Host[]
  /** The other members. */
  members: readonly Host[]
  /** The name of a member that will leave afterwards. */
  leaving?: string | undefined
  subnet?: string | undefined
  /** A new cluster is to run inside the tunnel. */
  wantsTunnel?: boolean
  entry: EntrySettings
  /** Whether a listed host is to run Traefik even if no address moves between hosts. */
  wantsTraefik: boolean
  /** Several hosts are to run Traefik, although no address moves. */
  hasLoadBalancer?: boolean
}

interface Role {
  address: string
  installs: 'docker' | 'compose' | undefined
  joinsGroup: boolean
  isEntry: boolean
  isWitness: boolean
  /** As in `VotingHost`. */
  votes?: boolean | undefined
  site: Site
}

export interface SetupPlan<Host> {
  hosts: (Host & Role)[]
  others: (Host & Role)[]
  /** Other addresses for `others` and then `hosts`, in case the ports are blocked at the planned addresses. */
  alternatives: AddressChoice[]
  /** Creates the cluster, or admits the new hosts. */
  seed: Host & Role
  entry: EntrySettings
  /** The entry point after the change. Has no hosts without Traefik. */
  entryPoint: EntryPoint
  hasLoadBalancer: boolean
  isSecure: boolean
  hasNetwork: boolean
  isInTunnel: boolean
  /** The member whose role the new host takes. */
  predecessor: Host | undefined
  /** What the cluster will survive. */
  notes: string[]
}

export const runsTraefik = ({ settings, cluster }: HostFacts): boolean => settings.TRAEFIK === 'yes' && cluster !== ''

const isBehindNat = ({ settings }: HostFacts): boolean =>
  settings.NETWORK_TUNNEL === 'yes' && !settings.NETWORK_ENDPOINT

const willWitness = (host: Candidate): boolean => (host.cluster ? isWitness(host) : host.isToWitness === true)

/** Fails with the obstacles of all hosts. */
export function planSetup<Host extends Candidate>(request: SetupRequest<Host>): SetupPlan<Host> {
  const { listed, members, entry } = request
  const entryHosts = chooseEntryHosts(request)
  const [addresses, ...alternatives] = addressChoices([...members, ...listed], request.subnet)
  const all = [...members, ...listed].map((host, index): Host & Role => ({
    ...host,
    name: host.cluster ? host.name : host.chosenName || host.name,
    address: addresses[index] ?? '',
    installs: host.hasDocker ? (host.hasCompose ? undefined : 'compose') : 'docker',
    joinsGroup: host.user !== 'root' && !host.isInDockerGroup,
    isEntry: entryHosts.includes(host),
    isWitness: willWitness(host),
    site: holdersOf(host, 'tcp', entryHosts.includes(host) ? [80, ...(entry.email ? [443] : [])] : []),
  }))
  const seed = chooseSeed(all, request)
  const isInTunnel = seed.settings.NETWORK_TUNNEL === 'yes' || (!seed.cluster && request.wantsTunnel === true)
  const newHosts = all.filter(({ cluster }) => !cluster)
  // The first host of a cluster must be reachable, and so must the successor of the last reachable host.
  const endpoints = isInTunnel && !seed.cluster ? [seed] : seed.cluster && isBehindNat(seed) ? newHosts : []
  for (const host of endpoints) host.address = publicEndpoint(host, all) ?? host.address
  const remaining = all.filter(({ name, cluster }) => name !== request.leaving || !cluster)
  const predecessor = members.find(({ name }) => name === request.leaving)
  assignVotes(remaining, { seed, predecessor, needsQuorum: isInTunnel && request.wantsTunnel === true })
  const others = all.slice(0, members.length)
  const hosts = all.slice(members.length)
  failForObstacles(
    all.flatMap((host, index) => {
      const obstacle =
        clusterObstacle(host, seed, all.slice(0, index)) ??
        roleObstacle(host, remaining) ??
        (host === seed ? tunnelObstacle(seed, request) : undefined) ??
        (host.cluster ? undefined : systemObstacle(host, request.subnet))
      return obstacle ? `${host.machine.label}: ${obstacle}` : []
    }),
  )
  const { isSecure = true, hasNetwork = true } = seed.cluster ? featuresOf(seed.settings.COMPOSE_FILE) : {}
  if (request.wantsTraefik && listed.every(willWitness))
    fail('a witness runs no Traefik; to set up Traefik, pass its options to "docker rollcall init" with the servers')
  const entryPoint = entryPointOf(remaining, entry)
  const notes = [
    sizeNote(remaining),
    ...witnessNotes(remaining),
    ...endpoints.map(tunnelNote),
    ...entryNotes(entryPoint, remaining.filter((host) => !host.isWitness).length),
  ]
  return {
    hosts,
    others,
    alternatives,
    predecessor,
    seed,
    entry,
    entryPoint,
    hasLoadBalancer: request.hasLoadBalancer ?? false,
    isSecure,
    hasNetwork,
    isInTunnel,
    notes,
  }
}

function chooseSeed<Host extends Candidate>(
  all: readonly Host[],
  { leaving, wantsTunnel }: SetupRequest<Candidate>,
): Host {
  const hasOwnEndpoint = (host: Host): boolean => publicEndpoint({ ...host, loginAddresses: [] }, all) !== undefined
  // After an interruption, the first host has an agent that may not have started.
  const rank = (host: Host): string =>
    [
      !host.cluster,
      isBehindNat(host),
      host.name === leaving,
      !host.agent,
      Boolean(host.agent && host.settings.JOIN_IP),
      wantsTunnel === true && !hasOwnEndpoint(host),
      wantsTunnel === true && !publicEndpoint(host, all),
    ]
      .map(Number)
      .join('')
  return all.reduce((best, host) => (rank(host) < rank(best) ? host : best))
}

/** A new host takes the vote of its predecessor. @param needsQuorum hosts behind NAT are to vote, also without a witness */
function assignVotes(
  hosts: readonly (Candidate & Role)[],
  {
    seed,
    predecessor,
    needsQuorum,
  }: { seed: Candidate & Role; predecessor: Candidate | undefined; needsQuorum: boolean },
): void {
  const isCertain = (host: Candidate & Role): boolean => host === seed || host.isWitness
  const ordered = hosts.toSorted((one, other) => Number(isCertain(other)) - Number(isCertain(one)))
  const needed = needsQuorum || hosts.some((host) => host.isWitness) ? neededVoters(ordered) : []
  for (const host of hosts.filter(({ cluster }) => !cluster)) {
    if (host.isWitness) host.votes = true
    else if (predecessor) host.votes = predecessor.settings.READ_REPLICA !== 'yes'
    else if (needed.includes(host)) host.votes = true
  }
}

function roleObstacle(host: Candidate & Role, remaining: readonly (Candidate & Role)[]): string | undefined {
  if (!host.cluster) return host.isWitness ? witnessObstacle(host, remaining) : undefined
  if (!host.isToWitness || host.isWitness) return undefined
  return `the host is a member, and may have containers or data; to make it a witness, run "docker rollcall host remove ${host.name}" first`
}

function tunnelObstacle(seed: Candidate & Role, { wantsTunnel }: SetupRequest<Candidate>): string | undefined {
  if (!wantsTunnel || seed.settings.NETWORK_TUNNEL === 'yes') return undefined
  if (seed.cluster)
    return 'the host belongs to a cluster outside the tunnel; omit --tunnel, or move the cluster into the tunnel as in docs/guides/nat.md'
  return isIPv4(seed.address) ? undefined : 'the tunnel requires IPv4, but the host has no such address; omit --tunnel'
}

const tunnelNote = ({ name, address, settings }: Candidate & Role): string =>
  `The other hosts connect to ${name} at ${address}. In any firewall of your provider, allow UDP port ${settings.NETWORK_PORT || 51820} there, and TCP port 8510 while hosts join.`

function chooseEntryHosts<Host extends Candidate>({
  listed,
  members,
  leaving,
  entry,
  wantsTraefik,
  hasLoadBalancer,
}: SetupRequest<Host>): Host[] {
  const present = listed.filter(runsTraefik)
  const staying = members.filter((host) => runsTraefik(host) && host.name !== leaving).length
  const missing = hasLoadBalancer || movesAddress(entry) ? entryHostsMax - staying : 0
  const count = Math.max(Number(wantsTraefik), missing) - present.length
  // Without options, a member keeps its own settings.
  const added = listed.filter(
    (host) => !runsTraefik(host) && !willWitness(host) && (wantsTraefik || !host.cluster || members.length > 0),
  )
  return [...(wantsTraefik ? present : []), ...added.slice(0, Math.max(0, count))]
}

function holdersOf(host: HostFacts, protocol: string, ports: number[]): Role['site'] {
  const containers = ports
    .flatMap((port) => publishersOf(host.containers, port))
    .filter((name) => name !== 'rollcall-traefik')
  const unpublished = ports.filter((port) => publishersOf(host.containers, port).length === 0)
  const listeners = host.listeners
    .map(parseListener)
    .filter((each) => each.protocol === protocol && unpublished.includes(Number(each.port)))
  return {
    containers: [...new Set(containers)],
    programs: [...new Set(listeners.map(({ program }) => program || 'another process'))],
  }
}

export const describeHolders = ({ containers, programs }: Role['site']): string =>
  [...containers.map((name) => `the container ${name}`), ...programs].join(' and ')

const purgeAdvice = ({ folder }: Candidate): string => `run ${folder}/scripts/leave.sh --purge there`

function remediesFor(host: Candidate): Remedies {
  const rename = `choose a name with NAME=${host.machine.label}`
  return {
    otherCluster: `To remove the host from its cluster, ${purgeAdvice(host)}`,
    invalidName: rename,
    sameAddress: 'list each host once, or choose a network with --subnet',
    sameName: rename,
    dockerError: 'Start Docker with "systemctl start docker"',
    clone: `${host.folder} has a clone of the repository, whose files would be overwritten; move the clone, or run its scripts/join.sh`,
  }
}

function clusterObstacle(host: Candidate & Role, seed: Candidate, earlier: (Candidate & Role)[]): string | undefined {
  const { name, settings } = host
  const remedies = remediesFor(host)
  const otherCluster = otherClusterObstacle(host, seed.cluster, remedies)
  if (otherCluster) return otherCluster
  if (!seed.cluster && (settings.JOIN_IP || (!host.agent && featuresOf(settings.COMPOSE_FILE).isSecure)))
    return `the host has the settings of an earlier cluster; to delete these settings and the agent's data, ${purgeAdvice(host)}`
  if (host.chosenName && host.chosenName !== name)
    return `the host is a member under the name ${name}; omit "${host.chosenName}="`
  return identityObstacle(host, earlier, remedies)
}

function systemObstacle(host: Candidate & Role, subnet: string | undefined): string | undefined {
  const { installs, freeMegabytes } = host
  const addresses = host.addresses.map(({ address }) => address).join(', ') || 'none that the ip command lists'
  if (!host.address)
    return `the host has no address ${subnet ? `in ${subnet}` : "of the other hosts' IP version"}. Its addresses are: ${addresses}`
  if (installs && !/debian|ubuntu/.test(host.system))
    return `${installs === 'docker' ? 'Docker' : 'Docker Compose'} is missing, and Rollcall installs it only on Debian and Ubuntu; see https://docs.docker.com/engine/install/`
  const obstacle = installationObstacle(host, remediesFor(host))
  if (obstacle) return obstacle
  const needed = installs ? 2500 : 1500
  if (freeMegabytes < needed)
    return `the disk has ${freeMegabytes} MB free, but the installation needs ${needed} MB for ${host.folder} and Docker's data; free some space`
  // The containers of an interrupted run hold the ports themselves.
  if (host.agent || host.containers.some((line) => line.startsWith('rollcall-ports-'))) return undefined
  const ports = [
    ...[8300, 8301, 8302, 8400, 8500, 8501].map((port) => ['tcp', '', port] as const),
    ['udp', 'NETWORK_PORT', Number(host.settings.NETWORK_PORT || 51820)] as const,
  ]
  for (const [protocol, key, port] of ports) {
    const holder = describeHolders(holdersOf(host, protocol, [port]))
    if (holder)
      return `${holder} is using port ${port}/${protocol}, which Rollcall needs; stop it, or ${key ? `set ${key} to a free port in ${host.folder}/compose/.env` : 'move it to another port'}`
  }
  return undefined
}

function entryPointOf(hosts: (Candidate & Role)[], entry: EntrySettings): EntryPoint {
  const addressOf = ({ loginAddresses = [], settings, sshAddress, address, addresses }: Candidate & Role) =>
    visitorAddress([
      ...loginAddresses,
      settings.NETWORK_ENDPOINT?.split(':')[0] ?? '',
      address,
      sshAddress,
      // Most hosts in a private network have a global IPv6 address, which the router does not open to visitors.
      ...addresses.map((each) => each.address).filter(isIPv4),
    ])
  return {
    hosts: hosts
      .filter((host) => host.isEntry || runsTraefik(host))
      .map((host) => ({ name: host.name, address: addressOf(host) })),
    sharedAddress: entry.floatingIp || variableOf(entry.hookSettings, 'FLOATING_IP'),
    hasHook: entry.hook !== '',
    hasHttps: entry.email !== '',
  }
}

function entryNotes(entryPoint: EntryPoint, hostCount: number): string[] {
  const { hosts, sharedAddress, hasHook } = entryPoint
  if (hosts.length === 0)
    return [
      'No host runs Traefik, so a site is down whenever the host of its published port is down. To add Traefik, pass --https EMAIL or --with traefik.',
    ]
  const records = `Point your domain names to ${recordTarget(entryPoint)}.`
  const hookNote = 'As soon as Traefik runs, the entry hook leads your visitors to'
  if (hasHook)
    return sharedAddress ? [`${hookNote} this cluster.`, records] : [`${hookNote} ${recordTarget(entryPoint)}.`]
  if (sharedAddress) return [records]
  if (hosts.length > 1)
    return [
      `${records} Let the load balancer forward the TCP ports 80 and 443. Without a load balancer, a site is down whenever the host of its domain name is down.`,
    ]
  const remedy = hostCount > 1 ? '; to prevent that, pass --floating-ip or --entry-hook to "init"' : ''
  return [`${records} The loss of ${hosts[0]?.name} takes your sites down${remedy}.`]
}

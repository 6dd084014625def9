/**
 * Compares the state of this host's kernel with the cluster's entries of hosts, and returns the commands that bring them
 * in line. Pure; remembers nothing of earlier commands. Touches only the tunnel, routes through it, and chains of its own.
 */

import { addressIn, overlaps, parseSubnet, pool, type Subnet, subnetText } from '../subnet.ts'
import { projectPool } from './containers/tunnel-addresses.ts'
import { type Chain, type ProjectRules, projectChainPrefix } from './firewall/project-rules.ts'
import type { HostEntry } from './host-entries.ts'
import { bridge, type KernelState, type Table, type Tunnel, tables, tunnel } from './kernel-state.ts'
import { handshakeLifetime } from './peer-reachability.ts'

export interface Command {
  program: 'ip' | 'wg' | 'iptables-restore'
  args: string[]
  /** Standard input, one instruction a line: on a busy host, starting a process takes longer than its work. */
  input?: string[]
}

export interface DesiredProjects extends ProjectRules {
  /** Address blocks of the hosts that share a project with this host. */
  blocks: ReadonlyMap<string, Subnet>
}

export interface DesiredNetwork {
  subnet: Subnet
  port: number
  mtu: number
  privateKeyFile: string
  publicKey: string
  /** Where containers of the network ask for names: `address:port`. Undefined: at the host's own resolver. */
  dns: string | undefined
  /** Containers of this host that may reach those of the network, though they are in another one: the agent checks them. */
  guests: readonly string[]
  /** Docker does not translate the addresses of packets that leave the network for the outside. */
  needsMasquerade: boolean
  others: readonly HostEntry[]
  /** Undefined: this host has named no projects. */
  projects?: DesiredProjects | undefined
  /** Hosts that gave another address since the last plan. */
  moved: ReadonlySet<string>
  /** The current time in seconds since 1970. */
  now: number
}

const forwardChain = 'ROLLCALL'
const sourceChain = 'ROLLCALL-SOURCE'
const dnsChain = 'ROLLCALL-NAMES'
/** The chain of scripts/host/dns-standby.sh, which answers while the agent is replaced: its rules come before ours. */
const standbyChain = 'ROLLCALL-DNS'
/** WireGuard's keep-alive interval: packets from a host behind NAT keep the way back open. */
const keepaliveSeconds = 25

/** @param state with a tunnel: making one is not a matter of commands alone */
export function networkPlan(desired: DesiredNetwork, state: KernelState & { tunnel: Tunnel }): Command[] {
  return [
    ...peerCommands(desired, state.tunnel),
    ...ipCommands([...tunnelLines(desired, state.tunnel), ...routeLines(desired, state)]),
    ...ruleCommands((table) => ruleLines(desired, state, table)),
  ]
}

const ipCommands = (lines: string[]): Command[] =>
  lines.length === 0 ? [] : [{ program: 'ip', args: ['-batch', '-'], input: lines }]

/** Applies each table's rules atomically, so that no packet passes half of them. */
function ruleCommands(linesOf: (table: Table) => string[]): Command[] {
  const input = tables.flatMap((table) => {
    const lines = linesOf(table)
    return lines.length === 0 ? [] : [`*${table}`, ...lines, 'COMMIT']
  })
  return input.length === 0 ? [] : [{ program: 'iptables-restore', args: ['--noflush', '--wait'], input }]
}

/** Leaves the containers' DNS queries to the host's own resolver, until the next plan. */
export function withoutDnsPlan({ rules }: Pick<KernelState, 'rules'>): Command[] {
  const isRedirected = rules.nat.some((line) => line.startsWith(`-A ${dnsChain} `))
  return ruleCommands((table) => (isRedirected && table === 'nat' ? [`-F ${dnsChain}`] : []))
}

/** Removes everything that `networkPlan` makes. */
export function removalPlan(state: KernelState): Command[] {
  const rules = ruleCommands((table) =>
    removedChains(chainNames(state.rules[table]).filter(isOwnChain), state.rules[table]),
  )
  return state.tunnel === undefined ? rules : [...rules, ...ipCommands([`link delete dev ${tunnel}`])]
}

/** The addresses of another host. */
function rangesOf({ projects }: DesiredNetwork, { host, subnet }: Pick<HostEntry, 'host' | 'subnet'>): string[] {
  return [subnet, projects?.blocks.get(host) ?? []].flat().map(subnetText)
}

function peerCommands(desired: DesiredNetwork, actual: Tunnel): Command[] {
  const settings: string[] = []
  if (actual.publicKey !== desired.publicKey) settings.push('private-key', desired.privateKeyFile)
  if (actual.port !== desired.port) settings.push('listen-port', String(desired.port))
  const wanted = new Map(desired.others.map((entry) => [entry.publicKey, entry]))
  for (const { publicKey } of actual.peers) if (!wanted.has(publicKey)) settings.push('peer', publicKey, 'remove')
  for (const [publicKey, { host, address, port, subnet }] of wanted) {
    const existing = actual.peers.find((each) => each.publicKey === publicKey)
    const range = rangesOf(desired, { host, subnet }).sort().join()
    const endpoint = address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`
    const args: string[] = []
    // The kernel answers a host where it was heard last, which is not the address that a host behind translation knows of itself.
    const isConnected =
      existing !== undefined && desired.now - existing.handshakeAt < handshakeLifetime && !desired.moved.has(host)
    if (existing?.endpoint !== endpoint && !isConnected) args.push('endpoint', endpoint)
    if (existing?.keepalive !== true) args.push('persistent-keepalive', String(keepaliveSeconds))
    if (existing?.subnets.toSorted().join() !== range) args.push('allowed-ips', range)
    if (args.length > 0) settings.push('peer', publicKey, ...args)
  }
  return settings.length === 0 ? [] : [{ program: 'wg', args: ['set', tunnel, ...settings] }]
}

/** Lines for `ip -batch`, like those of `routeLines`. */
function tunnelLines(desired: DesiredNetwork, actual: Tunnel): string[] {
  const own = addressIn(desired.subnet, 1)
  const others = actual.addresses.filter((address) => !address.includes(':') && address !== own)
  const lines = others.map((address) => `address delete ${address}/32 dev ${tunnel}`)
  if (!actual.addresses.includes(own)) lines.push(`address add ${own}/32 dev ${tunnel}`)
  if (actual.mtu !== desired.mtu) lines.push(`link set dev ${tunnel} mtu ${desired.mtu}`)
  if (!actual.isUp) lines.push(`link set dev ${tunnel} up`)
  return lines
}

function routeLines(desired: DesiredNetwork, { routes }: KernelState): string[] {
  const wanted = new Set(desired.others.flatMap((entry) => rangesOf(desired, entry)))
  const actual = new Set(routes.filter(({ device }) => device === tunnel).map(({ subnet }) => subnetText(subnet)))
  // The kernel takes only one route to the same addresses, and an operator set this one. The health check names it.
  const elsewhere = new Set(routes.filter(({ device }) => device !== tunnel).map(({ subnet }) => subnetText(subnet)))
  const route = (verb: string) => (subnet: string) => `route ${verb} ${subnet} dev ${tunnel}`
  return [
    ...[...actual].filter((subnet) => !wanted.has(subnet) && isInPool(subnet)).map(route('delete')),
    ...[...wanted].filter((subnet) => !actual.has(subnet) && !elsewhere.has(subnet)).map(route('add')),
  ]
}

/** A chain of our own, and the rule that jumps to it from a chain that others use, too. */
interface OwnChain extends Chain {
  /** The rule is in the first of these chains that exists. */
  from: readonly string[]
  condition: string
}

function chainsOf({ subnet, dns, guests, needsMasquerade, projects }: DesiredNetwork): OwnChain[] {
  const ofBridge = `-i ${bridge} `
  const all = subnetText(pool)
  return [
    {
      table: 'filter',
      name: forwardChain,
      // Docker leaves its chain for users alone. Without Docker's chains nothing is dropped after ours.
      from: ['DOCKER-USER', 'FORWARD'],
      condition: '',
      rules: [
        ...(projects?.forward ?? []),
        `-i ${tunnel} -o ${bridge} -j ACCEPT`,
        `-i ${bridge} -o ${tunnel} -j ACCEPT`,
        ...guests.flatMap((address) => [
          `-s ${address}/32 -o ${bridge} -j ACCEPT`,
          `-d ${address}/32 -i ${bridge} -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT`,
        ]),
        // Others come in through published ports. Older engines see to it themselves, newer ones are told not to.
        `-o ${tunnel} -j DROP`,
        `! -i ${bridge} -o ${bridge} -m conntrack ! --ctstate RELATED,ESTABLISHED,DNAT -j DROP`,
      ],
    },
    {
      table: 'nat',
      name: sourceChain,
      from: ['POSTROUTING'],
      condition: '',
      rules: [
        ...(projects?.source ?? []),
        // Containers see each other's own addresses.
        `-s ${subnetText(subnet)} -d ${all} -j ACCEPT`,
        ...(needsMasquerade ? [`-s ${subnetText(subnet)} ! -o ${bridge} -j MASQUERADE`] : []),
      ],
    },
    {
      table: 'nat',
      name: dnsChain,
      from: ['PREROUTING'],
      // All chains of projects hang below these three, so a build that does not know them cuts them off.
      condition: projects === undefined ? ofBridge : '',
      rules: [
        ...(projects?.destination ?? []),
        ...(dns === undefined ? [] : ['udp', 'tcp']).map(
          (protocol) =>
            `${projects === undefined ? '' : ofBridge}-p ${protocol} -m ${protocol} --dport 53 -j DNAT --to-destination ${dns}`,
        ),
      ],
    },
  ]
}

/** Lines for `iptables-restore`. */
function ruleLines(desired: DesiredNetwork, { rules }: KernelState, table: Table): string[] {
  const existing = rules[table]
  const contents = Map.groupBy(existing, (line) => line.split(' ', 2)[1])
  const fill = ({ name, rules: wanted }: Chain): string[] => {
    const lines = wanted.map((rule) => `-A ${name} ${rule}`)
    // The first line makes the chain, or empties it.
    return contents.get(name)?.join('\n') === [`-N ${name}`, ...lines].join('\n') ? [] : [`:${name} - [0:0]`, ...lines]
  }
  const ofProjects = desired.projects?.chains.filter((chain) => chain.table === table) ?? []
  const own = chainsOf(desired).flatMap((chain) => {
    const { name, from, condition } = chain
    if (chain.table !== table) return []
    const changes = fill(chain)
    const parent = from.find((chain) => existing.includes(`-N ${chain}`)) ?? (from.at(-1) as string)
    // Our jump goes in front: Docker's own rules translate and drop.
    const [first, second] = existing.filter((line) => line.startsWith(`-A ${parent} `))
    const isStandby = first === `-A ${parent} -j ${standbyChain}`
    if ((isStandby ? second : first) !== `-A ${parent} ${condition}-j ${name}`) {
      const position = isStandby ? `${parent} 2` : parent
      changes.push(...jumps(name, existing).map(removed), `-I ${position} ${condition}-j ${name}`)
    }
    return changes
  })
  const unused = chainNames(existing).filter(
    (name) => name.startsWith(projectChainPrefix) && !ofProjects.some((chain) => chain.name === name),
  )
  return [...ofProjects.flatMap(fill), ...own, ...removedChains(unused, existing)]
}

const jumps = (name: string, rules: readonly string[]): string[] =>
  rules.filter((line) => line.startsWith('-A ') && line.endsWith(` -j ${name}`))

const removed = (line: string): string => line.replace(/^-A/, '-D')

const chainNames = (rules: readonly string[]): string[] =>
  rules.flatMap((line) => (line.startsWith('-N ') ? line.slice(3) : []))

const isOwnChain = (name = ''): boolean =>
  [forwardChain, dnsChain, sourceChain].includes(name) || name.startsWith(projectChainPrefix)

/** Chains of our own that lead to these have to be among them, or be written anew before. */
function removedChains(names: readonly string[], rules: readonly string[]): string[] {
  if (names.length === 0) return []
  const ofOthers = rules.filter((line) => !isOwnChain(line.split(' ', 2)[1]))
  return [
    ...names.flatMap((name) => [...jumps(name, ofOthers).map(removed), `-F ${name}`]),
    ...names.map((name) => `-X ${name}`),
  ]
}

function isInPool(text: string): boolean {
  const subnet = parseSubnet(text)
  return subnet !== undefined && (overlaps(subnet, pool) || overlaps(subnet, projectPool))
}

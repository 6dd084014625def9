/**
 * The rules of iptables for projects that span hosts, as `iptables-save` prints them. Pure.
 *
 * Containers stay in their own networks. The host translates their addresses at the tunnel, and lets through what goes between
 * neighbours; the other host checks the same. Rules name the bridge as well as the address: a network that is made anew has another bridge, so
 * a rule that is out of date leads to no other project. In a network that projects share, a rule holds only while this program
 * lives to keep it up to date. Only packets of the tunnel and queries for names come to these chains.
 */
import { mayTalk, type ProjectContainer } from 'registry/projects'
import { subnetText } from '../../subnet.ts'
import type { NetworkAttachment } from '../containers/local-containers.ts'
import { projectPool } from '../containers/tunnel-addresses.ts'
import { type Table, tunnel } from '../kernel-state.ts'

export interface Chain {
  table: Table
  name: string
  rules: readonly string[]
}

export interface ProjectRules {
  /** A chain comes after those that it leads to. */
  chains: Chain[]
  /** Rules for the beginning of the private network's chain of this kind, like `source` and `destination`. */
  forward: string[]
  source: string[]
  destination: string[]
}

interface ListenerAddress {
  address: string
  udp: number
  tcp: number
  /** Queries for these name servers go to the listener. */
  servers: readonly string[]
}

export const projectChainPrefix = 'ROLLCALL-P-'

/** A list of the kernel's module `recent`. Queries go to the listener only while it renews its entry there, so none goes to one that was killed. */
export const lease = { name: 'rollcall', seconds: 2 }

const isAlive = `-m recent --rcheck --seconds ${lease.seconds} --name ${lease.name} --mask 0.0.0.0 --rsource`

const chain = (table: Table, name: string, rules: readonly string[]): Chain => ({
  table,
  name: projectChainPrefix + name,
  rules,
})
const jump = ({ name }: Chain): string => `-j ${name}`

export type AttachedContainer = ProjectContainer & { attachments: readonly NetworkAttachment[] }

/** @param bridges the bridges of the projects' own networks */
export function projectRules(
  local: readonly AttachedContainer[],
  remote: readonly ProjectContainer[],
  bridges: readonly string[],
  listener: ListenerAddress | undefined,
): ProjectRules {
  const byProject = Map.groupBy(remote, ({ project }) => project)
  /** Chains that accept neighbours, by the addresses of the neighbours. */
  const lists = new Map<string, Chain>()
  const rules = { out: [] as string[], in: [] as string[], source: [] as string[], target: [] as string[] }
  for (const container of local) {
    const { attachments } = container
    const neighbours = (byProject.get(container.project) ?? [])
      .filter((each) => mayTalk(container, each))
      .map(({ address }) => address)
    const target = attachments.find(({ isOwn }) => isOwn)
    if (neighbours.length === 0 || target === undefined) continue
    const accepted = neighbours.flatMap((address) => [
      `-d ${address}/32 -o ${tunnel} -j ACCEPT`,
      `-s ${address}/32 -i ${tunnel} -j ACCEPT`,
    ])
    const list = lists.get(`${neighbours}`) ?? chain('filter', `${lists.size + 1}`, accepted)
    lists.set(`${neighbours}`, list)
    for (const { bridge, address, isOwn } of attachments) {
      const outcome = isOwn ? jump(list) : `${isAlive} ${jump(list)}`
      rules.out.push(`-s ${address}/32 -i ${bridge} ${outcome}`)
      rules.in.push(`-d ${address}/32 -o ${bridge} ${outcome}`)
      rules.source.push(`-s ${address}/32 -j SNAT --to-source ${container.address}`)
    }
    rules.target.push(`-d ${container.address}/32 -j DNAT --to-destination ${target.address}`)
    // The container's answers would leave through another network than the one through which it was asked.
    if (target !== attachments[0]) rules.source.push(`-d ${target.address}/32 -j MASQUERADE`)
  }
  // Open connections of TCP pass two rules. Datagrams are checked each: their receiver may have changed.
  const open = ['-p tcp -m conntrack --ctstate ESTABLISHED -j ACCEPT', '-m conntrack --ctstate RELATED -j ACCEPT']
  const outgoing = chain('filter', 'OUT', [...open, ...rules.out, '-j DROP'])
  const incoming = chain('filter', 'IN', [...open, ...rules.in, '-j DROP'])
  const source = chain('nat', 'SOURCE', rules.source)
  const target = chain('nat', 'TARGET', rules.target)
  const names = listener === undefined ? [] : nameChains(local, bridges, listener)
  const all = subnetText(projectPool)
  const [toTunnel, fromTunnel] = [`-d ${all} -o ${tunnel}`, `-s ${all} -i ${tunnel}`]
  return {
    chains: [...lists.values(), outgoing, incoming, source, target, ...names],
    forward: [`${toTunnel} ${jump(outgoing)}`, `${fromTunnel} ${jump(incoming)}`, `-d ${all} -i ${tunnel} -j DROP`],
    source: [`${toTunnel} ${jump(source)}`, `-s ${all} ${jump(source)}`],
    destination: [`${fromTunnel} ${jump(target)}`, ...names.slice(-1).map(jump)],
  }
}

/** The ports to which these rules of the table `nat` lead queries. */
export function listenerPorts(nat: readonly string[]): Pick<ListenerAddress, 'udp' | 'tcp'> | undefined {
  const [udp, tcp] = ['udp', 'tcp'].map((protocol) => {
    const rule = nat.find((line) => line.startsWith(`-A ${projectChainPrefix}LISTENER -p ${protocol} `))
    return Number(rule?.split(':').at(-1))
  })
  return udp && tcp ? { udp, tcp } : undefined
}

function nameChains(local: readonly AttachedContainer[], bridges: readonly string[], target: ListenerAddress): Chain[] {
  const protocols = ['udp', 'tcp'] as const
  const listener = chain(
    'nat',
    'LISTENER',
    protocols.map((each) => `-p ${each} -j DNAT --to-destination ${target.address}:${target[each]}`),
  )
  // A whole bridge, so that the first query of a new container comes here, too.
  const elsewhere = local.flatMap(({ attachments }) => attachments.filter(({ bridge }) => !bridges.includes(bridge)))
  const from = [
    ...bridges.map((bridge) => `-i ${bridge}`),
    ...elsewhere.map(({ bridge, address }) => `-s ${address}/32 -i ${bridge}`),
  ]
  const clients = chain(
    'nat',
    'ASKERS',
    from.map((each) => `${each} ${jump(listener)}`),
  )
  const queries = target.servers.flatMap((server) =>
    protocols.map((each) => `-d ${server}/32 -p ${each} -m ${each} --dport 53 ${isAlive} ${jump(clients)}`),
  )
  // scripts/host/dns-standby.sh knows this name.
  return [listener, clients, chain('nat', 'NAMES', queries)]
}

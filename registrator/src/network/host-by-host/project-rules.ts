/**
 * The iptables rules for projects that span hosts. Pure.
 *
 * Containers stay in their own networks. The host translates their addresses at the tunnel, and lets through what goes between
 * neighbours; the other host checks the same. Rules name the bridge as well as the address: a recreated network has another bridge, so
 * a rule that is out of date leads to no other project. In a network that projects share, a rule holds only while this program
 * lives to keep it up to date. Only packets of the tunnel come to these chains.
 */
import { connectingNetworks, type ProjectContainer } from 'registry/projects'
import { subnetText } from '../../subnet.ts'
import { projectPool } from '../address-ranges.ts'
import type { AttachedContainer } from '../containers/listed-projects.ts'
import { type Chain, type ContainerRules, jump, rejection, subchain, whileLeased } from '../firewall/chain.ts'
import { tunnel } from '../kernel-state.ts'

/** `networks`: those that the two containers share, each as the neighbour has it. */
type Neighbour = { address: string; networks: { name: string; address?: string }[] }

export function projectRules(local: readonly AttachedContainer[], remote: readonly ProjectContainer[]): ContainerRules {
  const byProject = Map.groupBy(remote, ({ project }) => project)
  /** Chains that accept packets from and to a list of addresses. Containers with the same neighbours share a chain. */
  const lists = new Map<string, Chain>()
  const listOf = (addresses: readonly string[]): Chain => {
    const accepted = (address: string) => [
      `-d ${address}/32 -o ${tunnel} -j ACCEPT`,
      `-s ${address}/32 -i ${tunnel} -j ACCEPT`,
    ]
    const list = lists.get(`${addresses}`) ?? subchain('filter', `${lists.size + 1}`, addresses.flatMap(accepted))
    lists.set(`${addresses}`, list)
    return list
  }
  const rules = { out: [] as string[], in: [] as string[], source: [] as string[], target: [] as string[] }
  const running = local.filter(({ address }) => address !== '')
  for (const container of running) {
    const neighbours = (byProject.get(container.project) ?? [])
      .map((other) => ({ address: other.address, networks: connectingNetworks(container, other) }))
      .filter(({ networks }) => networks.length > 0)
    rules.target.push(...targetRules(container, neighbours))
    for (const { network, bridge, address, isOwn, isDefault } of container.attachments) {
      rules.source.push(`-s ${address}/32 -j SNAT --to-source ${container.address}`)
      // The container would reply through its default route, from an address that does not belong there.
      if (isOwn && !isDefault) rules.source.push(`-d ${address}/32 -j MASQUERADE`)
      if (neighbours.length === 0) continue
      // A container sends everything through its default route, whichever network it shares with the receiver.
      const reachable = listOf(neighbours.flatMap(addressesOf))
      const outcome = isOwn ? jump(reachable) : `${whileLeased} ${jump(reachable)}`
      rules.out.push(`-s ${address}/32 -i ${bridge} ${outcome}`)
      const callers = isOwn ? neighbours.filter((each) => isIn(each, network)).map((each) => each.address) : []
      const admitted = callers.length === 0 ? undefined : listOf(callers)
      if (admitted !== undefined) rules.in.push(`-d ${address}/32 -o ${bridge} ${jump(admitted)}`)
      if (admitted !== reachable) rules.in.push(`-d ${address}/32 -o ${bridge} -m conntrack --ctdir REPLY ${outcome}`)
    }
  }
  // Open TCP connections pass two rules. Each datagram is checked, because its receiver may have changed.
  const open = ['-p tcp -m conntrack --ctstate ESTABLISHED -j ACCEPT', '-m conntrack --ctstate RELATED -j ACCEPT']
  // Packets for a running container are dropped, as between Docker's networks. A sender that has just started succeeds when it retransmits.
  const forbidden = remote.flatMap(addressesOf).map((address) => `-d ${address}/32 -j DROP`)
  const outgoing = subchain('filter', 'OUT', [
    ...open,
    ...rules.out,
    ...forbidden,
    `${whileLeased} ${jump(rejection)}`,
    '-j DROP',
  ])
  const all = subnetText(projectPool)
  const incoming = subchain('filter', 'IN', [...open, ...rules.in, '-j DROP'])
  const source = subchain('nat', 'SOURCE', rules.source)
  const target = subchain('nat', 'TARGET', rules.target)
  const [toTunnel, fromTunnel] = [`-d ${all} -o ${tunnel}`, `-s ${all} -i ${tunnel}`]
  return {
    chains: [...lists.values(), outgoing, incoming, source, target],
    // A destination that was not translated belongs to no running container.
    forward: [
      `-d ${all} -i ${tunnel} ${jump(rejection)}`,
      `${toTunnel} ${jump(outgoing)}`,
      `${fromTunnel} ${jump(incoming)}`,
    ],
    source: [`${toTunnel} ${jump(source)}`, `-s ${all} ${jump(source)}`],
    destination: [`${fromTunnel} ${jump(target)}`],
    senders: running.flatMap(({ attachments }) =>
      attachments.map(({ address, bridge }) => `-s ${address}/32 -i ${bridge}`),
    ),
  }
}

/** The reverse of `addressInNetwork`: leads each tunnel address to the container's address in the right network. */
function targetRules(
  { address, networks, attachments }: AttachedContainer,
  neighbours: readonly Neighbour[],
): string[] {
  const own = attachments.filter(({ isOwn }) => isOwn)
  const translate = (from: string, to: { address: string }) => `-d ${from}/32 -j DNAT --to-destination ${to.address}`
  const bySender = neighbours.flatMap((neighbour) => {
    const shared = own.find(({ network }) => isIn(neighbour, network))
    return shared === undefined || shared === own[0] ? [] : `-s ${neighbour.address}/32 ${translate(address, shared)}`
  })
  const byAddress = own.flatMap((attachment, at) => {
    const from = at === 0 ? address : networks.find(({ name }) => name === attachment.network)?.address
    return from === undefined ? [] : translate(from, attachment)
  })
  return [...bySender, ...byAddress]
}

const isIn = ({ networks }: Neighbour, network: string): boolean => networks.some(({ name }) => name === network)

function addressesOf({ address, networks }: { address: string; networks: readonly { address?: string }[] }): string[] {
  return [address, ...networks.map((each) => each.address ?? '')].filter((each) => each !== '')
}

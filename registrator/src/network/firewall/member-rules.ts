/**
 * The iptables rules that follow the containers of the network `rollcall`. Pure.
 *
 * A container in several networks sends its packets for other hosts through its default route, which Docker gives to the network
 * whose name sorts first. The host translates their source to the container's address in `rollcall`. In the other direction it
 * masquerades, so that the container replies through `rollcall`, where the request came from.
 */
import { pool, type Subnet, subnetText } from '../../subnet.ts'
import type { LocalMember } from '../containers/local-containers.ts'
import { bridge, tunnel } from '../kernel-state.ts'
import { type ContainerRules, jump, rejection, subchain, whileLeased } from './chain.ts'

const vacatedChain = 'VACATED'

/** @param vacated addresses that containers have given up */
export function memberRules(
  members: readonly LocalMember[],
  subnet: Subnet,
  vacated: readonly string[],
): Partial<ContainerRules> {
  const translated = members.filter(({ needsTranslation }) => needsTranslation)
  const paths = translated.flatMap(({ address, attachments }) => attachments.map((from) => ({ from, inside: address })))
  const senders = paths.map(({ from }) => `-s ${from.address}/32 -i ${from.bridge}`)
  const outgoing = subchain('filter', 'MEMBERS', [
    '-m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT',
    // Any container may have the address next.
    ...senders.map((sender) => `${sender} ${whileLeased} -j ACCEPT`),
  ])
  const source = subchain('nat', 'MEMBER-SOURCE', [
    ...paths.map(({ from, inside }) => `-s ${from.address}/32 -o ${tunnel} -j SNAT --to-source ${inside}`),
    ...translated.map(({ address }) => `-s ${subnetText(pool)} -d ${address}/32 -j MASQUERADE`),
  ])
  // Without this rule, the bridge would keep sending packets to the stopped container's MAC address.
  const stopped = subchain(
    'filter',
    vacatedChain,
    vacated.map((address) => `-d ${address}/32 ${jump(rejection)}`),
  )
  const all = subnetText(pool)
  return {
    chains: [outgoing, stopped, source],
    forward: [
      `-i ${tunnel} -o ${bridge} -m conntrack --ctstate NEW ${whileLeased} ${jump(stopped)}`,
      // A late reply is not translated, and the container would answer it with a reset.
      ...translated.map(({ address }) => `-d ${address}/32 -i ${tunnel} -m conntrack --ctstate INVALID -j DROP`),
      `-d ${all} ! -i ${bridge} -o ${tunnel} ${jump(outgoing)}`,
      `-s ${all} -i ${tunnel} -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT`,
    ],
    source: [`! -s ${subnetText(subnet)} -d ${all} ${jump(source)}`],
    senders,
  }
}

/** The addresses that these rules of the table `filter` reject. */
export function vacatedAddresses(filter: readonly string[]): string[] {
  const pattern = new RegExp(`^-A ${subchain('filter', vacatedChain, []).name} -d ([\\d.]+)/32 `)
  return filter.flatMap((rule) => pattern.exec(rule)?.[1] ?? [])
}

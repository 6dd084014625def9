/** The chains that built-in chains jump to, and the chains below them. Pure. */
import { pool, subnetText } from '../../subnet.ts'
import { blockOf, isInPools, rangesOf } from '../address-ranges.ts'
import { bridge, type KernelState, tunnel } from '../kernel-state.ts'
import type { DesiredNetwork } from '../network-plan.ts'
import { type Chain, jump, rejection, subchain, subchainPrefix, whileLeased } from './chain.ts'
import { hostPortRules } from './host-port-rules.ts'
import { guardChain } from './leak-guard.ts'
import { tunnelRules } from './tunnel-rules.ts'

const forwardChain = 'ROLLCALL'
const sourceChain = 'ROLLCALL-SOURCE'
export const dnsChain = 'ROLLCALL-NAMES'

export const isOwnChain = (name = ''): boolean =>
  [forwardChain, dnsChain, sourceChain].includes(name) || name.startsWith(subchainPrefix)

/** A chain comes after the chains that it jumps to. */
export function desiredChains(desired: DesiredNetwork, kernel: KernelState): Chain[] {
  const { dns, guests, needsMasquerade, containers, ports, guarded, others, downHosts } = desired
  const { subnet } = desired.own
  const hostRules = tunnelRules(desired, kernel)
  const hostPorts = hostPortRules(containers?.hostPorts, guests, kernel)
  const input = [...hostRules.input, ...hostPorts.input]
  const { rules } = containers ?? {}
  const own = containers?.blocks.size ? [subnet, blockOf(subnet)] : [subnet]
  const guard = guardChain(guarded.filter(isInPools), kernel, rules?.senders ?? [], own)
  const down = rules === undefined ? [] : others.filter(({ host }) => downHosts.has(host))
  return [
    ...(rules?.chains ?? []),
    ...(ports?.chains ?? []),
    ...hostRules.chains,
    ...hostPorts.chains,
    ...(input.length === 0 ? [] : [{ ...subchain('filter', 'INPUT', input), from: ['INPUT'] }]),
    { ...guard, rules: [...hostRules.guard, ...guard.rules], from: ['OUTPUT'] },
    {
      table: 'filter',
      name: forwardChain,
      // Docker leaves its chain for users alone. Without Docker's chains nothing is dropped after ours.
      from: ['DOCKER-USER', 'FORWARD'],
      rules: [
        jump(guard),
        ...(containers?.outages?.rejections ?? []),
        // These clients come from outside, for which the next rules close the tunnel.
        ...(ports?.forward ?? []),
        ...hostRules.forward,
        // Open connections survive a short outage. `outage-rules.ts` decides when they end.
        ...down
          .flatMap((entry) => rangesOf(entry, containers))
          .map((range) => `-d ${range} -o ${tunnel} -m conntrack --ctstate NEW ${whileLeased} ${jump(rejection)}`),
        ...(rules?.forward ?? []),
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
      rules: [
        ...(ports?.source ?? []),
        ...hostRules.source,
        ...(rules?.source ?? []),
        // Containers see each other's own addresses.
        `-s ${subnetText(subnet)} -d ${subnetText(pool)} -j ACCEPT`,
        ...(needsMasquerade ? [`-s ${subnetText(subnet)} ! -o ${bridge} -j MASQUERADE`] : []),
      ],
    },
    {
      table: 'nat',
      name: dnsChain,
      from: ['PREROUTING'],
      rules: [
        ...hostRules.destination,
        ...(rules?.destination ?? []),
        ...(dns === undefined ? [] : ['udp', 'tcp']).map(
          (protocol) => `-i ${bridge} -p ${protocol} -m ${protocol} --dport 53 -j DNAT --to-destination ${dns}`,
        ),
        // Port 53 can follow a service, but the DNS queries of containers and devices stay with Rollcall.
        ...(ports?.destination ?? []),
      ],
    },
  ]
}

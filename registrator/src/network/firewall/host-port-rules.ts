/**
 * The iptables rules that let containers reach the services of their own host, ahead of a firewall such as ufw. Pure.
 *
 * Docker's rules let other machines reach a published port. A container of the same host often goes through Docker's proxy instead, which
 * the host's firewall treats like any other program. These ports come and go with the containers, so no fixed rule can name them.
 */
import type { HostPorts } from '../containers/host-ports.ts'
import { type KernelState, tunnel } from '../kernel-state.ts'
import { type HostRules, jump, subchain, subchainPrefix } from './chain.ts'

/** @param guests the addresses of the agent, whose health checks may name any port of the host */
export function hostPortRules(
  hostPorts: HostPorts | undefined,
  guests: readonly string[],
  { rules }: Pick<KernelState, 'rules'>,
): Pick<HostRules, 'chains' | 'input'> {
  const hasFirewall = rules.filter.some((rule) => rule.startsWith('-A INPUT ') && !rule.includes(subchainPrefix))
  if (hostPorts === undefined || !hasFirewall) return { chains: [], input: [] }
  const ports = subchain('filter', 'HOST-PORTS', [
    ...guests.map((address) => `-s ${address}/32 -j ACCEPT`),
    ...hostPorts.ranges.map(({ address, protocol, first, last }) => {
      const destination = address === undefined ? '' : `-d ${address}/32 `
      return `${destination}-p ${protocol} -m ${protocol} --dport ${first === last ? first : `${first}:${last}`} -j ACCEPT`
    }),
  ])
  // The Traefik of another host may come through the tunnel.
  return { chains: [ports], input: [...hostPorts.bridges, tunnel].map((device) => `-i ${device} ${jump(ports)}`) }
}

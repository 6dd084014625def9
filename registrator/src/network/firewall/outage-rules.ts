/**
 * The iptables rules for the outages of other hosts (`../outages/`). They redirect new connections, and reject the packets of
 * connections that should end. `main-chains.ts` refuses all new connections to a host that is down. Pure.
 */
import { proxyContainer } from 'registry/entry-point'
import { contains, parseSubnet, type Subnet, subnetText } from '../../subnet.ts'
import type { LocalMember } from '../containers/local-containers.ts'
import type { HostEntry } from '../host-entries.ts'
import type { Command } from '../network-plan.ts'
import type { Detour } from '../outages/detours.ts'
import { hasFailed, type OutageStage } from '../outages/outage.ts'
import type { SpanningNetwork } from '../spanning/spanning-plan.ts'
import { type Chain, type ContainerRules, jump, rejection, subchain, whileLeased } from './chain.ts'

export interface OutageRules {
  /** For the chain that filters forwarded packets, before any rule that accepts. */
  rejections: string[]
  /** The addresses of the failed hosts. The rules reject some or all connections with these addresses. */
  failedRanges: Subnet[]
}

type UnavailableHost = HostEntry & { stage: OutageStage; ranges: readonly string[] }

const rejected = `${whileLeased} ${jump(rejection)}`
const redirected = (detours: readonly Detour[]): Detour[] => detours.filter(({ target }) => target !== undefined)

/** Must come before the rules for inherited addresses. */
export function detourRules({ localId, bridge, subnet, slice, detours }: SpanningNetwork): Partial<ContainerRules> {
  if (redirected(detours).length === 0) return {}
  const chain = subchain('nat', `D-${localId}`, [
    '-p tcp -m tcp ! --tcp-flags FIN,SYN,RST,ACK SYN -j RETURN',
    ...redirected(detours).flatMap(({ address, inherited, target, peers }) =>
      [address, ...inherited].flatMap((each) => [
        ...peers.map((peer) => `-s ${peer}/32 -d ${each}/32 -j RETURN`),
        `-d ${each}/32 -i ${bridge} ${whileLeased} -j DNAT --to-destination ${target}`,
      ]),
    ),
  ])
  return {
    chains: [chain],
    destination: [`-s ${subnetText(subnet)} -d ${subnetText(subnet)} ${jump(chain)}`],
    // A local target would reply directly over the bridge. Unlike a diversion of its frames, this translation outlasts the outage.
    source: redirected(detours).flatMap(({ address, inherited, target = '' }) =>
      (contains(slice, target) ? [address, ...inherited] : []).map(
        (each) => `-d ${target}/32 -m conntrack --ctorigdst ${each} -j MASQUERADE`,
      ),
    ),
  }
}

/** For the detours of all networks. Sees the destination after its translation. */
export function detourChain(networks: readonly SpanningNetwork[]): Chain[] {
  const rules = networks.flatMap(({ detours }) =>
    detours.flatMap(({ address, target, peers, stage }) => {
      const destination = `-d ${address}/32`
      if (stage !== 'silent' && stage !== 'failed') return []
      const refusal = `${destination} -m conntrack --ctstate NEW ${rejected}`
      if (stage === 'silent' || target === undefined) return [refusal]
      return [
        refusal,
        ...peers.map((peer) => `-s ${peer}/32 ${destination} -j RETURN`),
        `${destination} -p tcp -m conntrack --ctdir ORIGINAL ${rejected}`,
      ]
    }),
  )
  return rules.length === 0 ? [] : [subchain('filter', 'DETOURS', rules)]
}

export function outageRules(
  hosts: readonly UnavailableHost[],
  networks: readonly SpanningNetwork[],
  members: readonly LocalMember[],
): OutageRules {
  const failed = hosts.filter(({ stage }) => hasFailed(stage))
  const removed = networks.flatMap((network) => network.removed.map(({ slice }) => slice))
  const proxies = members
    .filter(({ name }) => name === proxyContainer)
    .flatMap(({ address, attachments }) => [address, ...attachments.map((each) => each.address)])
  // Traefik also uses published ports. It retries a refused connection with another container, but would wait forever for a response.
  const backendsOf = ({ ranges, address, tunnel }: UnavailableHost) => [
    ...ranges,
    ...(tunnel === undefined && parseSubnet(address) ? [`${address}/32`] : []),
  ]
  const ofProxies = hosts.flatMap((host) => {
    const packets = hasFailed(host.stage) ? '--ctdir ORIGINAL' : host.stage === 'silent' && '--ctstate NEW'
    return (packets ? proxies : []).flatMap((proxy) =>
      backendsOf(host).map((range) => `-s ${proxy}/32 -d ${range} -p tcp -m conntrack ${packets} ${rejected}`),
    )
  })
  return {
    rejections: [
      ...detourChain(networks).map(jump),
      ...ofProxies,
      ...failed.flatMap(({ stage, ranges }) =>
        (stage === 'lost' ? ranges : []).map((range) => `-d ${range} -p tcp ${rejected}`),
      ),
      ...removed.map((slice) => `-d ${subnetText(slice)} ${rejected}`),
    ],
    failedRanges: [...failed.flatMap(backendsOf).flatMap((range) => parseSubnet(range) ?? []), ...removed],
  }
}

/**
 * Deletes the conntrack entries that would keep a client from taking a changed detour: those of connections that have not opened yet,
 * and of UDP senders once their receiver has failed.
 */
export function detourFlowPlan(before: readonly SpanningNetwork[], after: readonly SpanningNetwork[]): Command[] {
  const deletionsOf = (networks: readonly SpanningNetwork[]) =>
    networks.flatMap(({ detours }) =>
      redirected(detours).flatMap(({ address, inherited, target, stage }) =>
        [address, ...inherited].flatMap((each) => {
          const kinds = ['tcp --state SYN_SENT', ...(stage === 'removed' || hasFailed(stage) ? ['udp'] : [])]
          return kinds.map((kind) => ({ target, line: `-D -p ${kind} --orig-dst ${each}` }))
        }),
      ),
    )
  const done = new Set(deletionsOf(before).map(({ target, line }) => `${target} ${line}`))
  const input = deletionsOf(after).flatMap(({ target, line }) => (done.has(`${target} ${line}`) ? [] : line))
  return input.length === 0 ? [] : [{ program: 'conntrack', args: ['--load-file', '-'], input }]
}

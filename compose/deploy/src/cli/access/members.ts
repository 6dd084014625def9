/** Reads the members of the cluster. Needs no quorum. */
import { type CheckShape, type Client, UnexpectedAnswer, Unreachable } from 'registry/client'
import { parseEndpoint, type TunnelHostShape, tunnelAddressOf } from 'registry/network-peers'
import { type Host, Hosts } from 'rollcall-core/engine/hosts'
import { messageOf, PluginError } from 'rollcall-core/model/errors'
import { excludedHosts } from '../../store/host-records.ts'
import { tokenAdvice } from './deploy-token.ts'

export interface Member {
  name: string
  address: string
  /** Set if `address` is inside the private network. A host behind NAT has no public address. */
  tunnel?: { publicAddress: string | undefined }
  /** Undefined if gossip has forgotten the member. */
  isWitness?: boolean
  /** Undefined if gossip has forgotten the member. */
  release?: string | undefined
}

const left = 3

/** The members that a command may use, and their roles. Abandoned hosts count as having left, unless `keepsAbandoned` is set. */
export async function currentMembers(registry: Client, keepsAbandoned: boolean): Promise<Member[]> {
  const marks = excludedHosts(registry)
  // `readMembers` has the better message.
  marks.catch(() => {})
  const members = await readMembers(registry)
  const { abandoned, witnesses } = await marks
  return members
    .filter(({ name }) => keepsAbandoned || !abandoned.includes(name))
    .map((member) => ({ ...member, isWitness: member.isWitness ?? witnesses.includes(member.name) }))
}

/** Keeps the witnesses out of the hosts that run projects. */
export function splitByRole(all: readonly Host[], members: readonly Member[]): { hosts: Hosts; witnesses: Hosts } {
  const isWitness = (host: Host): boolean => members.some((member) => member.name === host.name && member.isWitness)
  return { hosts: new Hosts(all.filter((host) => !isWitness(host))), witnesses: new Hosts(all.filter(isWitness)) }
}

/** Gossip forgets a failed member when agents restart, and the catalog lacks a member that joined without a leader, so both count. */
export async function readMembers(registry: Client): Promise<Member[]> {
  try {
    const [{ value: gossip }, catalog] = await Promise.all([registry.agent.members(), catalogMembers(registry)])
    const members = new Map(catalog.map((member) => [member.name, member]))
    for (const { Name: name, Addr: address, Status, Tags } of gossip) {
      if (Status === left) members.delete(name)
      else members.set(name, { name, address, isWitness: Tags?.witness === '1', release: Tags?.rollcall })
    }
    // An agent always lists itself, unless the token may not see it.
    if (gossip.length === 0) throw new UnexpectedAnswer(403, 'the token may not read nodes')
    for (const row of await tunnelHosts(registry, [...members.values()])) {
      const member = members.get(row.Name)
      if (member?.address !== tunnelAddressOf(row)) continue
      member.tunnel = { publicAddress: parseEndpoint(row.Endpoint)?.address }
    }
    return [...members.values()].sort((a, b) => a.name.localeCompare(b.name))
  } catch (error) {
    if (error instanceof UnexpectedAnswer && error.status === 403)
      throw new PluginError(
        403,
        `cannot read the list of hosts: ${error.text.trim()}. ${tokenAdvice}. With ROLLCALL_ENGINES, set CONSUL_HTTP_TOKEN to a token with the policy rollcall-deploy`,
      )
    if (!(error instanceof Unreachable || error instanceof UnexpectedAnswer)) throw error
    throw new PluginError(
      503,
      `cannot read the list of hosts: ${messageOf(error).replace(/^http:\/\/registry.*?: /, '')}`,
    )
  }
}

/** Whether the address has the form of a host's address in the private network. */
export const isTunnelAddress = (address: string): boolean => /^10\.21[01]\.\d+\.1$/.test(address)

/** A cluster without the private network may use the same addresses. */
async function tunnelHosts(registry: Client, members: readonly Member[]): Promise<TunnelHostShape[]> {
  if (!members.some(({ address }) => isTunnelAddress(address))) return []
  return (await registry.network.peers({ stale: true })).value.Hosts
}

/** External nodes have no check `serfHealth`. */
async function catalogMembers(registry: Client): Promise<Member[]> {
  const stale = { stale: true }
  const [{ value: nodes }, checks] = await Promise.all([
    registry.catalog.nodes(stale),
    registry.read('/v1/health/state/any', {}, { ...stale, filter: 'CheckID == "serfHealth"' }),
  ])
  if (checks.status !== 200) throw new UnexpectedAnswer(checks.status, checks.text)
  const agents = new Set(JSON.parse(checks.text).map(({ Node }: CheckShape) => Node))
  return nodes.filter(({ Node }) => agents.has(Node)).map(({ Node, Address }) => ({ name: Node, address: Address }))
}

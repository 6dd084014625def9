/**
 * Keeps the addresses of former members out of JOIN_IP. An agent contacts these addresses at each start, and a provider may have given
 * such an address to a stranger. An unsecured agent would then join the stranger's cluster.
 */
import { isIP } from 'node:net'
import { urlHost } from './addresses.ts'
import type { Values } from './env-file.ts'
import type { Ask, ClusterMember } from './questions.ts'

export type JoinIpCheck =
  | { state: 'current' }
  | { state: 'outdated'; joinIp: string }
  /** The agent does not answer, or has no leader and so may not know all members. */
  | { state: 'unknown' }

/**
 * Compares a host's JOIN_IP with the members that its agent knows. Names in JOIN_IP stay, because the user controls where a name leads.
 * @param settings of the host that `ask` reaches
 * @param removed the names of hosts that have just been removed, and that the agent may still list
 */
export async function checkJoinIp(ask: Ask, settings: Values, removed: readonly string[]): Promise<JoinIpCheck> {
  const { JOIN_IP = '', NODE_NAME = '', NETWORK_TUNNEL } = settings
  const words = wordsIn(JOIN_IP)
  if (words.length === 0) return { state: 'current' }
  const members = (await ask('has-leader', {})) ? await ask('members', {}) : undefined
  // A member that has not moved into the tunnel yet will answer at such an address.
  const futureAddresses = NETWORK_TUNNEL === 'yes' ? await ask('tunnel-addresses', { host: NODE_NAME }) : []
  if (!members || !futureAddresses) return { state: 'unknown' }

  const isGone = ({ name, status }: ClusterMember): boolean => status === 'left' || removed.includes(name)
  const remaining = members.filter((member) => !isGone(member))
  const goneAddresses = members.filter(isGone).map(({ address }) => address)
  const valid = [
    ...remaining.map(({ address }) => address),
    ...futureAddresses.filter((each) => !goneAddresses.includes(each)),
  ].map(addressIn)
  const kept = words.filter((word) => addressIn(word) === undefined || valid.includes(addressIn(word)))
  if (kept.length === words.length) return { state: 'current' }
  // The last member gets an empty JOIN_IP, like the first host of a cluster.
  const others = remaining.filter(({ name }) => name !== NODE_NAME).map(wordFor)
  return { state: 'outdated', joinIp: (kept.length > 0 ? kept : others).join(' ') }
}

const wordsIn = (joinIp: string): string[] => joinIp.match(/[^\s,]+/g) ?? []

/** The addresses and names in a value of JOIN_IP, without ports and brackets. */
export const addressesIn = (joinIp: string): string[] => wordsIn(joinIp).map(withoutPort)

function withoutPort(word: string): string {
  const [, address = word] = /^\[(.+)\](?::\d+)?$/.exec(word) ?? /^([^:]+):\d+$/.exec(word) ?? []
  return address
}

const wordFor = ({ address, gossipPort }: ClusterMember): string =>
  gossipPort === undefined ? address : `${urlHost(address)}:${gossipPort}`

/** The address of ADDRESS[:PORT], in one spelling. Undefined for a name. */
function addressIn(word: string): string | undefined {
  const address = withoutPort(word)
  return isIP(address) === 0 ? undefined : URL.parse(`http://${urlHost(address)}`)?.hostname
}

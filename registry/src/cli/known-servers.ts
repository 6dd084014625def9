/** The servers that an agent knows, and which of them are away, by gossip: it needs no leader. */
import type { MemberShape } from '../api/shapes.ts'
import type { Client } from '../client/client.ts'

const alive = 1
const left = 3

interface KnownServers {
  count: number
  /** The names of the servers that are away. */
  away: string[]
  /** How many servers have to run for a leader. */
  majority: number
}

/** Without rights to read members, or without an answer, none are known. */
export async function knownServers(client: Client): Promise<KnownServers> {
  const known = await client.agent.members().catch(() => undefined)
  const servers = withoutFormerNames(known?.value ?? []).filter(
    ({ Tags, Status }) => Tags.role === 'consul' && Status !== left,
  )
  const away = servers.filter(({ Status }) => Status !== alive).map(({ Name }) => Name)
  return { count: servers.length, away, majority: Math.floor(servers.length / 2) + 1 }
}

/** An agent that came back under another name is two members for up to three days: the one that is alive, and its former name. */
export function withoutFormerNames(members: readonly MemberShape[]): MemberShape[] {
  const living = new Set(members.filter(({ Status }) => Status === alive).flatMap(identities))
  return members.filter((member) => member.Status === alive || !identities(member).some((each) => living.has(each)))
}

/** Either of these identifies an agent: its disk may be new, or its address. */
const identities = ({ Addr, Port, Tags: { id } }: MemberShape): string[] => [
  ...(id === undefined ? [] : [id]),
  ...(Addr === undefined ? [] : [`${Addr} ${Port}`]),
]

/** Whether too few servers are left for a leader. */
export async function isMajorityAway(client: Client): Promise<boolean> {
  const { count, away, majority } = await knownServers(client)
  return count - away.length < majority && count > 0
}

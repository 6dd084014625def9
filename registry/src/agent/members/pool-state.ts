/** Network problems between this agent and others, for the web page and for commands. */
import { addressText } from '../../io/address.ts'
import { findCode } from '../../lib/message-codes.ts'
import { isLive, type Member } from '../../model.ts'
import type { PoolState } from '../agent-api.ts'
import type { Pools } from './pools.ts'
import { withoutStaleNames } from './stale-names.ts'

export const emptyPoolState: PoolState = {
  withoutDatagrams: [],
  nameConflicts: [],
  refusals: [],
  refusedMembers: [],
  namesakes: [],
  lostDatacenters: [],
}

export function poolState(pools: Pools): PoolState {
  const { gossip, refusals } = pools.lan
  const members = gossip.members()
  const live = members.filter(isLive)
  const present = new Set(live.map(({ address }) => addressText(address)))
  const reasons = refusals.recent().map(({ reason }) => reason)
  const wanRefusals = pools.wan?.refusals.recent() ?? []
  const wan = withoutStaleNames(pools.members('wan')).filter(({ status }) => status !== 'left')
  const refusers = new Set(wanRefusals.map(({ address }) => address))
  const answering = new Set(
    wan.flatMap((each) => (isLive(each) || refusers.has(addressOf(each)) ? [each.tags.dc] : [])),
  )
  const lost = Map.groupBy(
    wan.filter(({ tags }) => !answering.has(tags.dc)),
    ({ tags }) => tags.dc ?? '',
  )
  return {
    isolation: gossip.isolation(),
    withoutDatagrams: live.filter((member) => gossip.losesDatagrams(member)),
    // The other process may have got a name of its own since.
    nameConflicts: gossip.nameConflicts().flatMap(({ member, other }) => {
      const [address, own] = [addressText(other), addressOf(member)]
      if (present.has(address) || !isLive(member)) return []
      const isRefused = reasons.some((reason) => findCode(reason, 'name-taken')?.value === address)
      return [{ name: member.name, owner: isRefused ? address : own, other: isRefused ? own : address }]
    }),
    refusals: [
      ...pools.refusals(),
      ...wanRefusals
        .filter(({ address }) => !wan.some((each) => isLive(each) && addressOf(each) === address))
        .map((each) => ({ ...each, channel: 'wan' as const })),
    ],
    refusedMembers: members.flatMap((member) => {
      const reason = member.status === 'failed' ? pools.refusalOf(member) : undefined
      return reason === undefined ? [] : [{ name: member.name, reason }]
    }),
    namesakes: pools.namesakes(),
    lostDatacenters: [...lost].map(([name, servers]) => ({ name, servers })),
  }
}

const addressOf = ({ address }: Member) => addressText(address)

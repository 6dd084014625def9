/** Obstacles between agents of the LAN pool, as this one finds them: for the web page and for commands. */
import { addressText } from '../../io/address.ts'
import { isLive } from '../../model.ts'
import type { PoolFaults } from '../surface.ts'
import type { Pools } from './pools.ts'

export function poolFaults(pools: Pick<Pools, 'lan' | 'attempts'>): PoolFaults {
  const { gossip } = pools.lan
  const live = gossip.members().filter(isLive)
  const present = new Set(live.map(({ address }) => addressText(address)))
  return {
    isolation: gossip.isolation(),
    withoutDatagrams: live.filter((member) => gossip.losesDatagrams(member)),
    // The other one may have got a name of its own since.
    nameConflicts: gossip.nameConflicts().flatMap(({ member, other }) => {
      const address = addressText(other)
      return present.has(address) || !isLive(member)
        ? []
        : [{ name: member.name, owner: addressText(member.address), other: address }]
    }),
    refusals: pools.attempts.refusals().filter(({ address }) => !present.has(address)),
  }
}

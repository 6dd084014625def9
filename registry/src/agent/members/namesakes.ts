/**
 * Two clusters with one datacenter name, often the default. In one WAN pool, requests for that name would go to either. Servers have the
 * beginning of their cluster's id in the tag `cluster` there; those without a cluster yet have none.
 */
import { codeText } from '../../lib/message-codes.ts'
import type { Member } from '../../model.ts'

type Server = Pick<Member, 'name' | 'tags'> & { status: string }

export const clusterTag = (cluster: string): string | undefined => cluster.slice(0, 8) || undefined

const isTagged = ({ status, tags }: Server) => status === 'alive' && tags.cluster !== undefined

/**
 * Why two WAN pools must not become one; undefined when they may. A recovered cluster has a new id and the former node ids, so servers of
 * a name are of one datacenter when both pools know one of them.
 */
export function namesakeRefusal(ours: readonly Server[], theirs: readonly Server[]): string | undefined {
  for (const other of theirs.filter(isTagged)) {
    const { dc, cluster } = other.tags
    const known = ours.filter(({ tags }) => tags.dc === dc)
    const ids = new Set(theirs.map(({ tags }) => tags.id))
    if (known.some(({ tags }) => tags.cluster === cluster || ids.has(tags.id))) continue
    const rival = known.find(isTagged)
    if (rival === undefined) continue
    return `two clusters use the datacenter name "${dc}" (${rival.name}, ${other.name}); give one cluster a different -datacenter ${codeText('duplicate-datacenter')}`
  }
  return undefined
}

/**
 * A server of both clusters, for each name that two clusters in the pool have.
 * @param isStranger whether this server has the name of our datacenter, and is none of its members
 */
export function namesakes(
  wan: readonly Member[],
  self: Member,
  isStranger: (server: Member) => boolean,
): [Member, Member][] {
  const pairs = new Map<string | undefined, [Member, Member]>()
  const tagged = wan.filter(isTagged)
  for (const server of wan.filter(({ status }) => status === 'alive')) {
    const { dc, cluster } = server.tags
    const rival = isTagged(server) && tagged.find(({ tags }) => tags.dc === dc && tags.cluster !== cluster)
    const isOurs = cluster !== undefined && cluster === self.tags.cluster
    if (pairs.has(dc)) continue
    if (rival) pairs.set(dc, [server, rival])
    else if (!isOurs && isStranger(server)) pairs.set(dc, [self, server])
  }
  return [...pairs.values()]
}

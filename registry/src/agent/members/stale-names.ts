/**
 * An agent that was renamed, for example because Docker recreated its container, is a second member with the same node id. Its
 * old name stays in gossip for up to three days, as failed or left. Lookups by node id must skip it.
 */
import { isLive, type Member, type MemberStatus, type NodeId } from '../../model.ts'

/** The rank of a status: live members first, then failed ones, which may come back. */
const weight = (status: MemberStatus) => (isLive({ status }) ? 2 : status === 'failed' ? 1 : 0)

/** Keeps, among members with the same node id, only those with the highest rank. */
export function withoutStaleNames(members: readonly Member[]): Member[] {
  const best = new Map<NodeId, number>()
  for (const { status, tags } of members) {
    const id = tags.id ?? ''
    best.set(id, Math.max(best.get(id) ?? 0, weight(status)))
  }
  return members.filter(({ status, tags }) => (tags.id ?? '') === '' || weight(status) === best.get(tags.id ?? ''))
}

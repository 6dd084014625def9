/** Keeps the keys of witnesses (`api/witnesses.ts`) in line with gossip. The key of a witness that is down or has left stays. */
import { witnessKey, witnessMark } from '../../api/witnesses.ts'
import { isLive, isWitness, type Member, type NodeName } from '../../model.ts'
import type { Command } from '../../store/command.ts'
import type { StoreView } from '../../store/view.ts'

export function hasWitnessMark(view: Pick<StoreView, 'kv'>, node: NodeName): boolean {
  const pair = view.kv(witnessKey(node)).value
  return pair !== undefined && new TextDecoder().decode(pair.value) === witnessMark
}

export function witnessDuties(view: StoreView, member: Member): { log: string; command: Command }[] {
  const { name, tags } = member
  if (!isLive(member) || isWitness(tags) === hasWitnessMark(view, name)) return []
  const key = witnessKey(name)
  if (!isWitness(tags)) return [{ log: `member '${name}' is no longer a witness`, command: { type: 'kv.delete', key } }]
  const value = new TextEncoder().encode(witnessMark)
  return [{ log: `member '${name}' is a witness`, command: { type: 'kv.set', key, value, flags: '0' } }]
}

/** The differences between the existing keys and those of a file or an editor. */
import type { KvOperation, KvPairShape } from '../../../api/shapes.ts'
import { valueSummary } from './key-text.ts'

export interface KeyChange {
  /** Undefined for a new key. */
  before: KvPairShape | undefined
  /** Undefined for a key that is deleted. */
  after: KvOperation | undefined
}

/** The changes in the order of the existing keys, new ones last. */
export function keyChanges(present: readonly KvPairShape[], wanted: readonly KvOperation[]): KeyChange[] {
  const after = new Map(wanted.map((operation) => [operation.Key, operation]))
  const known = new Set(present.map(({ Key }) => Key))
  const changes: KeyChange[] = present.map((before) => ({ before, after: after.get(before.Key) }))
  for (const operation of after.values()) {
    if (!known.has(operation.Key)) changes.push({ before: undefined, after: operation })
  }
  return changes.filter((change) => !isSame(change))
}

const isSame = ({ before, after }: KeyChange) =>
  (before?.Value ?? '') === (after?.Value ?? '') && String(before?.Flags) === String(after?.Flags)

export const isRemoval = ({ after }: KeyChange): boolean => after === undefined

/** Writes a change only where nobody else has changed the key meanwhile. */
export function guarded({ before, after }: KeyChange): KvOperation {
  if (after === undefined) return { Verb: 'delete-cas', Key: before!.Key, Index: before!.ModifyIndex }
  return { ...after, Verb: 'cas', Index: before?.ModifyIndex ?? 0 }
}

/** `~ color = green, was blue` */
export function changeText({ before, after }: KeyChange): string {
  if (after === undefined) return `- ${before!.Key}, was ${valueSummary(before!.Value)}`
  const now = `${after.Key} = ${valueSummary(after.Value ?? '')}`
  if (before === undefined) return `+ ${now}`
  if ((before.Value ?? '') === after.Value) return `~ ${after.Key}: flags ${after.Flags}, were ${before.Flags}`
  return `~ ${now}, was ${valueSummary(before.Value)}`
}

/** `1 new, 2 changed, 3 deleted` */
export function changeCounts(changes: readonly KeyChange[]): string {
  const removed = changes.filter(isRemoval).length
  const added = changes.filter(({ before }) => before === undefined).length
  const counts = { new: added, changed: changes.length - added - removed, deleted: removed }
  const reported = Object.entries(counts).filter(([, count]) => count > 0)
  return reported.length === 0 ? 'no changes' : reported.map(([what, count]) => `${count} ${what}`).join(', ')
}

export function commonPrefix(keys: readonly string[]): string {
  let [common = ''] = keys
  for (const key of keys) while (!key.startsWith(common)) common = common.slice(0, -1)
  return common
}

/** The folder that all keys are in: `app/` for `app/a` and `app/b/c`, or '' for the root. */
export function commonFolder(keys: readonly string[]): string {
  const common = commonPrefix(keys)
  return common.slice(0, common.lastIndexOf('/') + 1)
}

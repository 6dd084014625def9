/** What `scripts/soak.sh tracking-bugs` leaves out of the tracking, one at a time. A history that begins with `opening` soon meets the gap. */
import { completeRule, type Rule } from 'rollcall-recovery/tracking/rule'
import type { Opening } from './tracking-history.ts'

/** `deletedInode` only frees memory, and so cannot cause a miss. */
type NeededPart = Exclude<keyof typeof completeRule, 'deletedInode'>

export interface ReaderBug {
  /** Below `compose`. */
  file: string
  find: string
  replace: string
  opening: Opening
  /** Set if the next round heals the mirror, so that no comparison can find the bug. */
  isTransient?: true
}

export const ruleOmissions: Record<NeededPart, Opening> = {
  cachedWrite: { operations: ['write'] },
  fault: { operations: ['store_briefly'] },
  faultAround: { operations: ['load_and_store'] },
  dirtyFolio: { operations: ['store'] },
  directWrite: { operations: ['write_directly'] },
  directAccessAtStart: { operations: ['write_directly'] },
  endOfDirectWrite: { operations: ['write_with_aio'], occasion: 'slow disk' },
  removedExtent: { operations: ['truncate', 'collapse', 'insert'] },
  punchedHole: { operations: ['punch'] },
  zeroedRange: { operations: ['zero'] },
  metadata: { operations: ['rename_files', 'move_table'] },
  attributes: { operations: ['change_attributes'] },
}

export function ruleWithout(name: string): Rule {
  const rule: Rule = Object.fromEntries(Object.entries(completeRule).filter(([each]) => each !== name))
  // Without the event of the probe, which writes one byte, each round would read everything.
  rule.cachedWrite ??= { ...completeRule.cachedWrite, condition: 'pos == 0 && len == 1' }
  return rule
}

const copier = 'recovery/src/mirror/tracked/tracked-copier.ts'

export const readerBugs: Record<string, ReaderBug> = {
  'hot blocks are not flushed': {
    file: copier,
    find: 'await flushListed(original.top, files)',
    replace: 'files',
    opening: { operations: ['store'] },
  },
  'hot blocks are not carried into the next round': {
    file: copier,
    find: 'this.part.log.due.addAll(this.#stillHot)',
    replace: '',
    opening: { operations: ['store_twice'] },
  },
  // The reader's former last block only repeats this part. A file that grows keeps the checksum of that block, which is padded with zeros.
  'the block before a removed extent is not read': {
    file: 'recovery/src/tracking/rule.ts',
    find: 'Math.max(0, first - 1)',
    replace: 'first',
    opening: { operations: ['truncate'] },
  },
  'late events wait for the next round': {
    file: copier,
    find: 'part.log.due.values().every(({ blocks }) => blocks.isEmpty)',
    replace: 'true',
    opening: { operations: ['write_archive'], occasion: 'late write' },
    isTransient: true,
  },
  'mappings from before the start are unknown': {
    file: copier,
    find: 'await part.watch.noteMappings(copier.writers)',
    replace: '{}',
    opening: { operations: ['store_twice'] },
  },
  'lost events are ignored': {
    file: 'recovery/src/tracking/event-feed.ts',
    find: 'if (!isComplete) this.#loseAll()',
    replace: '',
    opening: { operations: ['write'], occasion: 'overflow' },
  },
}

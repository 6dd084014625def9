/** Sums up the steps of a synchronization for the user. */

import { isWithin, parentOf } from 'rollcall-core/files/byte-paths'
import type { Mount, Report } from 'rollcall-core/protocol/file-sync'
import { isSameAttributes } from './checkouts.ts'
import type { Step } from './plan.ts'
import type { Tree } from './tree.ts'

type Changes = Required<Pick<Report, 'added' | 'updated' | 'removed'>>

/** An added or removed directory stands for its content, except for mounts. @param tree remembers the paths as they were before the steps */
export function changesOf(steps: readonly Step[], tree: Tree, mounts: readonly Mount[]): Changes {
  const kinds = new Map<string, keyof Changes>()
  for (const step of steps.filter(({ path }) => mounts.some((mount) => isWithin(path, mount.path)))) {
    const before = tree.entry(step.path)
    if (step.action === 'remove') kinds.set(step.path, 'removed')
    else if (before === undefined) kinds.set(step.path, 'added')
    else if (step.action === 'write' || !isSameAttributes(before, step.attributes)) kinds.set(step.path, 'updated')
  }
  const changes: Changes = { added: [], updated: [], removed: [] }
  for (const [path, kind] of kinds) {
    const isImplied = kind !== 'updated' && kinds.get(parentOf(path)) === kind
    if (!isImplied || mounts.some((mount) => mount.path === path)) changes[kind].push(path)
  }
  return changes
}

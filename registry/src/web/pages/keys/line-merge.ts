/**
 * Three-way merge of a text, as a list of parts: lines that only one side changed are settled, and where both did, the
 * user has to choose.
 */
import { diffArrays } from 'diff'

export type MergePart =
  | { kind: 'same'; lines: string[] }
  /** Only one side changed these lines, or both in the same way. */
  | { kind: 'settled'; by: 'theirs' | 'mine' | 'both'; before: string[]; lines: string[] }
  | { kind: 'collision'; before: string[]; theirs: string[]; mine: string[] }

interface Versions {
  /** The common original; undefined if there was none, so each difference is a collision. */
  before: string | undefined
  theirs: string
  mine: string
}

/** Replaces the lines of `before` from `start` to `end`. */
interface Change {
  start: number
  end: number
  lines: string[]
}

/** Limit of differences, since finding more takes too long: beyond it, everything is one collision. */
const differencesMax = 400

/** Line breaks are LF. */
export function mergeLines({ before, theirs, mine }: Versions): MergePart[] {
  const [old, other, own] = [before ?? theirs, theirs, mine].map((text) => text.split('\n')) as [
    string[],
    string[],
    string[],
  ]
  const changes = { theirs: changesOf(old, other), mine: changesOf(old, own) }
  if (changes.theirs === undefined || changes.mine === undefined)
    return [{ kind: 'collision', before: before === undefined ? [] : old, theirs: other, mine: own }]
  if (before === undefined) return differences(old, changes.mine)
  return merged(old, changes.theirs, changes.mine)
}

function changesOf(before: string[], after: string[]): Change[] | undefined {
  const parts = diffArrays(before, after, { maxEditLength: differencesMax })
  if (parts === undefined) return undefined
  const changes: Change[] = []
  let at = 0
  for (const { added, removed, value } of parts) {
    const last = changes.at(-1)
    const open = last?.end === at ? last : undefined
    if (removed) {
      if (open === undefined) changes.push({ start: at, end: at + value.length, lines: [] })
      else open.end += value.length
    } else if (added) {
      if (open === undefined) changes.push({ start: at, end: at, lines: value })
      else open.lines.push(...value)
    }
    if (!added) at += value.length
  }
  return changes
}

function differences(theirs: string[], changes: readonly Change[]): MergePart[] {
  const parts: MergePart[] = []
  let at = 0
  for (const { start, end, lines } of changes) {
    if (start > at) parts.push({ kind: 'same', lines: theirs.slice(at, start) })
    parts.push({ kind: 'collision', before: [], theirs: theirs.slice(start, end), mine: lines })
    at = end
  }
  if (at < theirs.length) parts.push({ kind: 'same', lines: theirs.slice(at) })
  return parts
}

function merged(before: string[], theirs: readonly Change[], mine: readonly Change[]): MergePart[] {
  const parts: MergePart[] = []
  const rest = { theirs: [...theirs], mine: [...mine] }
  let at = 0
  for (;;) {
    const start = Math.min(rest.theirs[0]?.start ?? before.length + 1, rest.mine[0]?.start ?? before.length + 1)
    if (start > before.length) break
    const here = { theirs: [] as Change[], mine: [] as Change[] }
    let end = start
    for (let isGrowing = true; isGrowing;) {
      isGrowing = false
      for (const side of ['theirs', 'mine'] as const) {
        const next = rest[side][0]
        if (next === undefined || !isAt(next, end, [...here.theirs, ...here.mine])) continue
        here[side].push(next)
        rest[side].shift()
        end = Math.max(end, next.end)
        isGrowing = true
      }
    }
    if (start > at) parts.push({ kind: 'same', lines: before.slice(at, start) })
    parts.push(...placesOf(before, { start, end }, here))
    at = end
  }
  if (at < before.length) parts.push({ kind: 'same', lines: before.slice(at) })
  return parts
}

/**
 * Whether a change is at the same place as others, which end at `end`. Changes of neighbouring lines are not, unless one only adds
 * lines between them: their order would be a guess.
 */
function isAt(change: Change, end: number, others: readonly Change[]): boolean {
  if (change.start !== end) return change.start < end
  return others.length === 0 || [change, ...others].some((each) => each.start === each.end && each.end === end)
}

function placesOf(
  before: string[],
  { start, end }: { start: number; end: number },
  changes: { theirs: readonly Change[]; mine: readonly Change[] },
): MergePart[] {
  const old = before.slice(start, end)
  const [theirs, mine] = [changes.theirs, changes.mine].map((each) => applied(before, start, end, each)) as [
    string[],
    string[],
  ]
  if (theirs.length !== old.length || mine.length !== old.length) return [partOf(old, theirs, mine)]
  // No line was added or removed, so lines are compared one by one.
  const parts: MergePart[] = []
  for (const [at, line] of old.entries()) {
    const part = partOf([line], theirs.slice(at, at + 1), mine.slice(at, at + 1))
    const last = parts.at(-1)
    if (last === undefined || !isJoined(last, part)) parts.push(part)
  }
  return parts
}

function partOf(before: string[], theirs: string[], mine: string[]): MergePart {
  const isSame = (one: string[], other: string[]) =>
    one.length === other.length && one.every((line, at) => line === other[at])
  if (isSame(theirs, mine))
    return isSame(before, mine) ? { kind: 'same', lines: mine } : { kind: 'settled', by: 'both', before, lines: mine }
  if (isSame(before, mine)) return { kind: 'settled', by: 'theirs', before, lines: theirs }
  if (isSame(before, theirs)) return { kind: 'settled', by: 'mine', before, lines: mine }
  return { kind: 'collision', before, theirs, mine }
}

/** Adds a part to the one before it if both are of one kind. */
function isJoined(last: MergePart, part: MergePart): boolean {
  if (last.kind === 'collision' && part.kind === 'collision') {
    last.theirs.push(...part.theirs)
    last.mine.push(...part.mine)
  } else if (last.kind === 'settled' && part.kind === 'settled' && last.by === part.by) last.lines.push(...part.lines)
  else if (last.kind === 'same' && part.kind === 'same') last.lines.push(...part.lines)
  else return false
  if (last.kind !== 'same' && part.kind !== 'same') last.before.push(...part.before)
  return true
}

function applied(before: string[], start: number, end: number, changes: readonly Change[]): string[] {
  const lines: string[] = []
  let at = start
  for (const change of changes) {
    lines.push(...before.slice(at, change.start), ...change.lines)
    at = change.end
  }
  return [...lines, ...before.slice(at, end)]
}

/** @param choices for each collision, in order; undefined while one is missing */
export function chosenText(parts: readonly MergePart[], choices: readonly (string | null)[]): string | undefined {
  const lines: string[] = []
  let collisions = 0
  for (const part of parts) {
    if (part.kind !== 'collision') lines.push(...part.lines)
    else {
      const choice = choices[collisions++]
      if (choice !== 'theirs' && choice !== 'mine') return undefined
      lines.push(...part[choice])
    }
  }
  return lines.join('\n')
}

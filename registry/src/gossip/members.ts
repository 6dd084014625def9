/**
 * The member table, and the precedence rule `verdict`: which news about a member replaces what is known. All news goes
 * through it, from gossip and from state exchanges. If news arrives in a bad order (a failure before the member is
 * known), the next state exchange repairs the table. Our own entry is here too; only `Membership` changes it.
 */
import type { Random } from '../io/random.ts'
import type { Address, Member, MemberStatus, Millis } from '../model.ts'
import { type Digest, emptyDigest, hashOf, xorDigests } from './digest.ts'
import { isNewer } from './incarnation.ts'
import type { MemberUpdate, Standing } from './message.ts'

/** A row of the table. Entries and the members in them are replaced, never modified. */
export interface MemberEntry {
  readonly member: Member
  readonly standing: Standing
  /** The time since when the member has this standing. */
  readonly since: Millis
  /** The digest of this row. */
  readonly hash: Digest
}

/**
 * take: the news is newer than the entry. stale: it is not. confirm: another member shares a suspicion that we already
 * have at this incarnation. conflict: a second live process claims the name.
 */
export type Verdict = 'take' | 'stale' | 'confirm' | 'conflict'

/** At the same incarnation the later standing wins. Only a higher incarnation, which the member itself issues, overrules it. */
const rank: Record<Standing, number> = { alive: 0, suspect: 1, failed: 2, left: 3, pruned: 4 }

/**
 * The precedence rule (SWIM §4.2, with Serf's leaving and memberlist's dead reclaim).
 *
 * - A higher incarnation wins; at the same one, alive < suspect < failed < left < pruned.
 * - Only alive news adds an unknown member: the other kinds carry no address.
 * - A suspicion never revives a member that has failed or left; only alive news does.
 * - A name stays with its address while the member is alive or suspect. Alive news from another address waits until the
 *   old member has failed or left. Then a higher incarnation takes the name over, whatever its id. Another id at the
 *   same address replaces the member at once: two processes cannot listen there, so the older one is gone.
 */
export function verdict(known: MemberEntry | undefined, update: MemberUpdate): Verdict {
  if (known === undefined) return update.type === 'alive' ? 'take' : 'stale'
  const { member, standing } = known
  const live = standing === 'alive' || standing === 'suspect'
  if (update.type === 'alive' && live && !sameAddress(member.address, update.address)) {
    // Old news of the same process, from before it moved, is no second process.
    const echo = isNewer(member.incarnation, update.incarnation) && member.tags.id === update.tags.id
    return echo ? 'stale' : 'conflict'
  }
  if (update.incarnation === member.incarnation) {
    if (rank[update.type] > rank[standing]) return 'take'
    return update.type === 'suspect' && standing === 'suspect' ? 'confirm' : 'stale'
  }
  if (!isNewer(update.incarnation, member.incarnation)) return 'stale'
  return update.type === 'suspect' && !live ? 'stale' : 'take'
}

export function sameAddress(a: Address, b: Address): boolean {
  return a.host === b.host && a.port === b.port
}

export function sameTags(a: Record<string, string>, b: Record<string, string>): boolean {
  const keys = Object.keys(a)
  return keys.length === Object.keys(b).length && keys.every((key) => a[key] === b[key])
}

const statusOf: Record<Standing, MemberStatus> = {
  alive: 'alive',
  suspect: 'suspect',
  failed: 'failed',
  left: 'left',
  pruned: 'left',
}

/** Smaller pools are searched completely instead of by random guesses. */
const guessingMin = 16

export class Members {
  readonly #entries = new Map<string, MemberEntry>()
  /** Every name in `#entries`, to pick from at random. */
  readonly #names: string[] = []
  readonly #counts: Record<Standing, number> = { alive: 0, suspect: 0, failed: 0, left: 0, pruned: 0 }
  #sorted: Member[] | undefined
  #digest: Digest = emptyDigest

  /** The number of alive and suspect members, this one included. Timeouts and retransmissions scale with it. */
  get live(): number {
    return this.#counts.alive + this.#counts.suspect
  }

  /** A digest that is equal for tables with the same content, whatever the order of the changes. */
  get digest(): Digest {
    return this.#digest
  }

  count(standing: Standing): number {
    return this.#counts[standing]
  }

  get size(): number {
    return this.#names.length
  }

  /** The entry of a member, even a pruned one: that entry prevents old news from bringing them back. */
  entry(name: string): MemberEntry | undefined {
    return this.#entries.get(name)
  }

  entries(): IterableIterator<MemberEntry> {
    return this.#entries.values()
  }

  /** All members that are not pruned, by name (UTF-16 order). */
  list(): readonly Member[] {
    this.#sorted ??= [...this.#entries.values()]
      .filter((entry) => entry.standing !== 'pruned')
      .map((entry) => entry.member)
      .sort((a, b) => (a.name < b.name ? -1 : 1))
    return this.#sorted
  }

  /** Adds or replaces a member; its status follows from the standing unless given. */
  set(
    member: Omit<Member, 'status'>,
    standing: Standing,
    since: Millis,
    status: MemberStatus = statusOf[standing],
  ): MemberEntry {
    const { name, address, tags, incarnation } = member
    const hash = rowHash(member, standing)
    const entry: MemberEntry = { member: { name, address, status, tags, incarnation }, standing, since, hash }
    this.put(entry)
    return entry
  }

  put(entry: MemberEntry): void {
    const { name } = entry.member
    const known = this.#entries.get(name)
    if (known === undefined) this.#names.push(name)
    else this.#forget(known)
    this.#entries.set(name, entry)
    this.#counts[entry.standing]++
    this.#digest = xorDigests(this.#digest, entry.hash)
    this.#sorted = undefined
  }

  /** Up to `count` different members that are `wanted`, each with the same probability. Fast while most are wanted. */
  pick(count: number, wanted: (entry: MemberEntry) => boolean, random: Random): Member[] {
    const picked: Member[] = []
    const look = (name: string) => {
      const entry = this.#entries.get(name) as MemberEntry
      if (wanted(entry) && !picked.includes(entry.member)) picked.push(entry.member)
    }
    if (this.#names.length >= guessingMin) {
      for (let guess = 0; guess < 4 * count && picked.length < count; guess++) look(random.pick(this.#names) as string)
    }
    if (picked.length === count) return picked
    for (const name of random.shuffle(this.#names)) {
      if (picked.length === count) break
      look(name)
    }
    return picked
  }

  remove(name: string): void {
    const known = this.#entries.get(name)
    if (known === undefined) return
    this.#forget(known)
    this.#entries.delete(name)
    this.#names[this.#names.indexOf(name)] = this.#names.at(-1) as string
    this.#names.pop()
    this.#sorted = undefined
  }

  #forget(known: MemberEntry): void {
    this.#counts[known.standing]--
    this.#digest = xorDigests(this.#digest, known.hash)
  }
}

/** Alive or suspect: such members are probed, and take part in gossip and state exchanges. */
export function isLive(entry: MemberEntry): boolean {
  return entry.standing === 'alive' || entry.standing === 'suspect'
}

/** The digest of the fields that must be equal for two tables to agree about a member. */
function rowHash({ name, address, tags, incarnation }: Omit<Member, 'status'>, standing: Standing): Digest {
  // Members that are gone keep their last known address and tags, which may differ from table to table.
  if (standing !== 'alive' && standing !== 'suspect') return hashOf([standing, incarnation, name])
  const sorted = Object.keys(tags).sort()
  // A suspicion lasts less than a minute and spreads as news of its own.
  return hashOf([
    'alive',
    incarnation,
    name,
    address.host,
    address.port,
    ...sorted.flatMap((key) => [key, tags[key] ?? '']),
  ])
}

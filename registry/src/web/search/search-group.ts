/** What a search found of one sort: the best results, and how many there are. */
import type { Tone } from '../../diagnosis/health.ts'
import { type Rank, ranks } from './name-matcher.ts'

export interface SearchResult {
  /** Unique among all results. */
  address: string
  title: string
  detail: string
  /** Its health; undefined for what has none. */
  tone?: Tone
  rank: Rank
}

export interface SearchGroup {
  title: 'Services' | 'Hosts' | 'Instances' | 'Keys' | 'Checks' | 'Sessions' | 'Pages'
  /** The best of them. */
  results: readonly SearchResult[]
  /** Of all that match. */
  count: number
  /** The search ended before it had seen all. */
  isPartial: boolean
  /** Where all of them are listed. */
  all: string | undefined
}

/** Of a group. */
export const resultsMax = 8

/** Keeps the best results and counts the others. */
export class ResultCollector {
  count = 0
  isPartial = false
  readonly #title: SearchGroup['title']
  readonly #all: string | undefined
  readonly #byRank = new Map<Rank, SearchResult[]>(ranks.map((rank) => [rank, []]))

  constructor(title: SearchGroup['title'], all?: string) {
    this.#title = title
    this.#all = all
  }

  add(rank: Rank, result: () => Omit<SearchResult, 'rank'>): void {
    this.count++
    const same = this.#byRank.get(rank)
    if (same !== undefined && same.length < resultsMax) same.push({ ...result(), rank })
  }

  result(): SearchGroup {
    const results = [...this.#byRank.values()].flat().slice(0, resultsMax)
    return { title: this.#title, results, count: this.count, isPartial: this.isPartial, all: this.#all }
  }
}

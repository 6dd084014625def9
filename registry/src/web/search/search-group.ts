/** The search results of one kind: the best ones, and how many there are. */
import type { Tone } from '../../diagnosis/health.ts'
import { type Rank, ranks } from './name-matcher.ts'

export interface SearchResult {
  /** The result's address, unique among all results. */
  address: string
  title: string
  detail: string
  /** The result's health, if it has one. */
  tone?: Tone
  rank: Rank
}

export interface SearchGroup {
  title: 'Projects' | 'Services' | 'Hosts' | 'Instances' | 'Keys' | 'Checks' | 'Sessions' | 'Pages'
  /** The best of the matches. */
  results: readonly SearchResult[]
  /** The number of all matches. */
  count: number
  /** The search ended before it had seen everything. */
  isPartial: boolean
  /** The address of the page that lists all matches. */
  all: string | undefined
}

/** At most this many results are shown per group. */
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

/** Matches search words against names, ignoring case. */

/** How well a thing matches; the best first. */
export const ranks = ['exact', 'beginning', 'word', 'part', 'other'] as const
export type Rank = (typeof ranks)[number]

export class NameMatcher {
  /** The search words as typed, trimmed. */
  readonly text: string
  readonly #lower: string
  readonly #words: readonly string[]
  /** Cache of `isIn`: tags and settings are the same for many instances. */
  readonly #known = new Map<string, boolean>()

  constructor(text: string) {
    this.text = text.trim()
    this.#lower = this.text.toLowerCase()
    this.#words = this.#lower.split(/\s+/)
  }

  get isEmpty(): boolean {
    return this.text === ''
  }

  /** How well the name matches; undefined if it lacks one of the words. */
  rank(name: string): Rank | undefined {
    const lower = name.toLowerCase()
    if (!this.#words.every((word) => lower.includes(word))) return undefined
    if (lower === this.#lower) return 'exact'
    const at = lower.indexOf(this.#lower)
    if (at === 0) return 'beginning'
    return at > 0 && /[^\p{L}\p{N}]/u.test(lower.charAt(at - 1)) ? 'word' : 'part'
  }

  /** Whether the text matches. Cached, for texts that occur often. */
  isIn(text: string): boolean {
    let known = this.#known.get(text)
    if (known === undefined) {
      known = this.rank(text) !== undefined
      this.#known.set(text, known)
    }
    return known
  }
}

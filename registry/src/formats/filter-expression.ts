/**
 * Consul's boolean expressions (go-bexpr 0.1, as in Consul 1.8), for `?filter=` and the selectors of binding rules.
 * Grammar and messages are those of its generated PEG parser, so this one works the same way: ordered choices
 * that record the furthest position reached and what was expected there.
 *
 *     expression := and { "or" and }        and := not { "and" not }       not := "not" not | "(" expression ")" | match
 *     match := selector ("==" | "!=" | ["not"] "contains" | ["not"] "matches") value
 *            | selector "is" ["not"] "empty" | value ["not"] "in" selector
 */
import {
  compileSelector,
  FilterBudget,
  type FilterOperator,
  type FilterSchema,
  filterError,
  type RowFilter,
} from './filter-comparison.ts'

/** The longest expression, parsed in some milliseconds. Consul limits only the head of a request. */
const lengthMax = 64 * 1024
const depthMax = 64
/** The rest of a quoted string, with its closing quotation mark. */
const inQuotes = /(?:[^"\\]|\\[\s\S])*"/y

export interface Comparison {
  path: readonly string[]
  operator: FilterOperator
  /** '' for `is empty`. */
  value: string
  isQuoted: boolean
}

export interface FilterHooks {
  /** Called once for each comparison. An unknown comparison gets the result that works against a match. */
  isUnknown?: (comparison: Comparison) => boolean
  /** Gets the steps of compiling and comparing, so that several filters can share a limit. */
  onWork?: (steps: number) => void
}

/** @throws Refused */
export function parseFilter(expression: string, shape: FilterSchema, hooks: FilterHooks = {}): RowFilter {
  const parser = new Parser(expression, shape, hooks)
  return parser.parse()
}

class Parser {
  readonly #text: string
  readonly #shape: FilterSchema
  readonly #budget: FilterBudget
  #at = 0
  #depth = 0
  #furthest = 0
  #expected = new Set<string>()
  #complaint: string | undefined
  readonly #isUnknown: FilterHooks['isUnknown']
  /** Whether the last value was in quotes. */
  #isQuoted = false
  /** Whether an odd number of `not` applies to the test that is being compiled. */
  #isNegated = false

  constructor(text: string, shape: FilterSchema, { isUnknown, onWork }: FilterHooks) {
    this.#budget = new FilterBudget(onWork)
    this.#isUnknown = isUnknown
    this.#text = text
    this.#shape = shape
  }

  parse(): RowFilter {
    if (this.#text.length > lengthMax) throw filterError(`expected at most ${lengthMax} characters`)
    this.#space()
    const parsed = this.#or()
    if (parsed !== undefined) {
      this.#space()
      if (this.#at === this.#text.length) return this.#withBudget(parsed())
      this.#expect('!.')
    }
    throw filterError(
      this.#complaint ?? `${this.#location(this.#furthest)}: no match found, expected: ${this.#wanted()}`,
    )
  }

  #withBudget(filter: RowFilter): RowFilter {
    return (row) => {
      this.#budget.beginRow()
      return filter(row)
    }
  }

  // Each rule returns a function that compiles the test, or undefined with the position restored. Tests are compiled
  // only once the whole text is parsed: syntax errors are reported before unknown selectors.

  #or(): (() => RowFilter) | undefined {
    const all = this.#joined('or', () => {
      if (++this.#depth > depthMax) throw filterError(`expected at most ${depthMax} levels of nesting`)
      const found = this.#and()
      this.#depth--
      return found
    })
    return all && (all.length === 1 ? all[0] : () => any(all.map((filter) => filter())))
  }

  #and(): (() => RowFilter) | undefined {
    const all = this.#joined('and', () => this.#not())
    return all && (all.length === 1 ? all[0] : () => every(all.map((filter) => filter())))
  }

  /** One or more matches of the rule, separated by the word. */
  #joined<T>(word: string, rule: () => T | undefined): T[] | undefined {
    const all: T[] = []
    for (let next = this.#attempt(rule); next !== undefined;) {
      all.push(next)
      next = this.#attempt(() => (this.#blank() && this.#literal(word) && this.#blank() ? rule() : undefined))
    }
    return all.length === 0 ? undefined : all
  }

  #not(): (() => RowFilter) | undefined {
    if (++this.#depth > depthMax) throw filterError(`expected at most ${depthMax} levels of nesting`)
    const inner = this.#attempt(() => (this.#literal('not') && this.#blank() ? this.#not() : undefined))
    const parsed = inner === undefined ? this.#parenthesized() : () => this.#negated(inner)
    this.#depth--
    return parsed
  }

  #negated(compile: () => RowFilter): RowFilter {
    this.#isNegated = !this.#isNegated
    const inner = compile()
    this.#isNegated = !this.#isNegated
    return (row) => !inner(row)
  }

  #parenthesized(): (() => RowFilter) | undefined {
    const grouped = this.#attempt(() => {
      if (!this.#literal('(')) return undefined
      this.#space()
      const inner = this.#or()
      if (inner === undefined) return undefined
      this.#space()
      if (this.#literal(')')) return inner
      this.#complain('grouping', 'Unmatched parentheses')
      return undefined
    })
    return grouped ?? this.#match()
  }

  #match(): (() => RowFilter) | undefined {
    return (
      this.#attempt(() => {
        const selector = this.#selector()
        const operator = selector && this.#comparison()
        const value = operator && this.#value()
        return value === undefined ? undefined : this.#test(selector!, operator!, value)
      }) ??
      this.#attempt(() => {
        const selector = this.#selector()
        const operator = selector && this.#emptiness()
        return operator === undefined ? undefined : this.#test(selector!, operator)
      }) ??
      this.#attempt(() => {
        const value = this.#value()
        const operator = value === undefined ? undefined : this.#membership()
        const selector = operator && this.#selector()
        return selector === undefined ? undefined : this.#test(selector, operator!, value)
      })
    )
  }

  #test(selector: string[], operator: FilterOperator, value = ''): () => RowFilter {
    const comparison = { path: selector, operator, value, isQuoted: this.#isQuoted }
    return () => {
      const test = compileSelector(this.#shape, selector, operator, value, this.#budget)
      const isNegated = this.#isNegated
      return this.#isUnknown?.(comparison) ? () => isNegated : test
    }
  }

  #comparison(): FilterOperator | undefined {
    return (
      this.#sign('Equal', '==') ??
      this.#sign('Not Equal', '!=') ??
      this.#words('In', 'contains') ??
      this.#words('Not In', 'not', 'contains') ??
      this.#words('Matches', 'matches') ??
      this.#words('Not Matches', 'not', 'matches')
    )
  }

  /** An operator sign, with or without blanks around it. */
  #sign(operator: FilterOperator, sign: string): FilterOperator | undefined {
    return this.#attempt(() => {
      this.#space()
      if (!this.#literal(sign)) return undefined
      this.#space()
      return operator
    })
  }

  #emptiness(): FilterOperator | undefined {
    const words = (operator: FilterOperator, ...all: string[]) =>
      this.#attempt(() => (all.every((word) => this.#blank() && this.#literal(word)) ? operator : undefined))
    return words('Is Empty', 'is', 'empty') ?? words('Is Not Empty', 'is', 'not', 'empty')
  }

  #membership(): FilterOperator | undefined {
    return this.#words('In', 'in') ?? this.#words('Not In', 'not', 'in')
  }

  /** Words, each with blanks around it. */
  #words(operator: FilterOperator, ...all: string[]): FilterOperator | undefined {
    return this.#attempt(() =>
      all.every((word) => this.#blank() && this.#literal(word)) && this.#blank() ? operator : undefined,
    )
  }

  #selector(): string[] | undefined {
    return this.#attempt(() => {
      const first = this.#identifier()
      if (first === undefined) return undefined
      const path = [first]
      for (;;) {
        const next =
          this.#attempt(() => (this.#literal('.') ? this.#identifier() : undefined)) ??
          this.#attempt(() => this.#index())
        if (next === undefined) return path
        path.push(next)
      }
    })
  }

  #index(): string | undefined {
    if (!this.#literal('[')) return undefined
    this.#space()
    const name = this.#string()
    if (name === undefined) {
      this.#complain('index', 'Invalid index')
      return undefined
    }
    this.#space()
    if (this.#literal(']')) return name
    this.#complain('index', 'Unclosed index expression')
    return undefined
  }

  #identifier(): string | undefined {
    const from = this.#at
    if (!this.#class('[a-zA-Z]', /[a-zA-Z]/)) return undefined
    while (this.#class('[a-zA-Z0-9_]', /[a-zA-Z0-9_]/));
    return this.#text.slice(from, this.#at)
  }

  #value(): string | undefined {
    this.#isQuoted = /["`]/.test(this.#text.charAt(this.#at))
    return this.#selector()?.join('.') ?? this.#number() ?? this.#string()
  }

  #number(): string | undefined {
    return this.#attempt(() => {
      const from = this.#at
      this.#literal('-')
      if (!this.#literal('0')) {
        if (!this.#class('[1-9]', /[1-9]/)) return undefined
        while (this.#class('[0-9]', /[0-9]/));
      }
      this.#attempt(() => {
        if (!this.#literal('.')) return undefined
        if (!this.#class('[0-9]', /[0-9]/)) return undefined
        while (this.#class('[0-9]', /[0-9]/));
        return true
      })
      const after = this.#text[this.#at]
      if (after === undefined || ' \t\r\n)'.includes(after)) return this.#text.slice(from, this.#at)
      this.#complain('number', 'Invalid number literal')
      return undefined
    })
  }

  #string(): string | undefined {
    return this.#attempt(() => {
      if (this.#literal('`')) {
        const end = this.#text.indexOf('`', this.#at)
        if (end >= 0) {
          const value = this.#text.slice(this.#at, end)
          this.#at = end + 1
          return value
        }
      } else if (this.#literal('"')) {
        inQuotes.lastIndex = this.#at
        const body = inQuotes.exec(this.#text)?.[0]
        if (body !== undefined) {
          this.#at += body.length
          return unquoted(body.slice(0, -1))
        }
      } else return undefined
      this.#at = this.#text.length
      this.#complain('string', 'Unterminated string literal')
      return undefined
    })
  }

  /** Returns the result of `rule`; restores the position when that is undefined. */
  #attempt<T>(rule: () => T | undefined): T | undefined {
    const from = this.#at
    const found = rule()
    if (found === undefined) this.#at = from
    return found
  }

  #literal(text: string): boolean {
    if (this.#text.startsWith(text, this.#at)) {
      this.#at += text.length
      return true
    }
    this.#expect(JSON.stringify(text))
    return false
  }

  #class(name: string, characters: RegExp): boolean {
    const character = this.#text[this.#at]
    if (character !== undefined && characters.test(character)) {
      this.#at++
      return true
    }
    this.#expect(name)
    return false
  }

  /** One blank or more. */
  #blank(): boolean {
    const from = this.#at
    this.#space()
    return this.#at > from
  }

  /** Any number of blanks. */
  #space(): void {
    while (this.#class('[ \\t\\r\\n]', /[ \t\r\n]/));
  }

  #expect(what: string): void {
    if (this.#at < this.#furthest) return
    if (this.#at > this.#furthest) {
      this.#furthest = this.#at
      this.#expected = new Set()
    }
    this.#expected.add(what)
  }

  #complain(rule: string, what: string): void {
    this.#complaint ??= `${this.#location(this.#at)}: rule "${rule}": ${what}`
  }

  /** Line, column and offset. */
  #location(at: number): string {
    const before = this.#text.slice(0, at).split('\n')
    return `${before.length}:${(before.at(-1) ?? '').length + 1} (${at})`
  }

  #wanted(): string {
    const all = [...this.#expected].filter((what) => what !== '!.').sort()
    if (this.#expected.has('!.')) all.push('EOF')
    const last = all.pop() ?? ''
    return all.length === 0 ? last : `${all.join(', ')} or ${last}`
  }
}

/** Unescapes the inside of a double-quoted Go string. */
function unquoted(body: string): string {
  try {
    return JSON.parse(`"${body}"`)
  } catch {
    throw filterError(`invalid syntax in ${JSON.stringify(body)}`)
  }
}

function any(filters: readonly RowFilter[]): RowFilter {
  return (row) => filters.some((filter) => filter(row))
}

function every(filters: readonly RowFilter[]): RowFilter {
  return (row) => filters.every((filter) => filter(row))
}

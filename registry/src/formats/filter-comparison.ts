/** The kinds of fields that a filter can select, the operators that each takes, and the comparison itself. */
import { Refused } from '../errors.ts'
import { BadPattern, compilePattern, type Effort, effortMax, type Pattern, PatternTooCostly } from './pattern.ts'

/** Named as in Consul's messages; `contains` is `In` with its operands swapped. */
export type FilterOperator =
  'Equal' | 'Not Equal' | 'In' | 'Not In' | 'Is Empty' | 'Is Not Empty' | 'Matches' | 'Not Matches'

export type FilterSchema =
  | 'text'
  | 'whole'
  | 'flag'
  /** A list of strings. */
  | 'texts'
  | { fields: Readonly<Record<string, FilterSchema>> }
  | { map: FilterSchema }
  | { list: FilterSchema }

export type RowFilter = (row: unknown) => boolean

/** Consul answers 500 to an invalid expression, with this text. */
export function filterError(reason: string): Refused {
  return new Refused(`Failed to create boolean expression evaluator: ${reason}`)
}

/** The work that all comparisons of one filter may still do together. */
export class FilterBudget {
  #compiling = patternCostMax
  #steps = effortMax
  readonly #onWork: ((steps: number) => void) | undefined

  constructor(onWork?: (steps: number) => void) {
    this.#onWork = onWork
  }

  /** @throws Refused, BadPattern */
  compile(text: string): Pattern {
    if (this.#compiling <= 0) throw filterError('too many or too large regular expressions; use fewer or shorter ones')
    const pattern = compilePattern(text)
    this.#compiling -= Math.max(patternCostMax / patternsMax, pattern.cost)
    this.#onWork?.(pattern.cost * stepsPerPatternCost)
    return pattern
  }

  /** Lists pause for other requests between rows, so each row has the whole budget. */
  beginRow(): void {
    this.#steps = effortMax
  }

  /** @throws Refused */
  spend(steps: number): void {
    this.#onWork?.(steps)
    this.#steps -= steps
    if (this.#steps >= 0) return
    throw new Refused(`the filter takes more than ${effortMax} steps for one result; use fewer conditions`)
  }
}

const patternsMax = 100
const patternCostMax = 10_000
/** Converts the cost of compiling a pattern to steps of matching. */
const stepsPerPatternCost = 100

/** @throws Refused for an unknown selector, an operator that it does not support, or a value of another type */
export function compileSelector(
  shape: FilterSchema,
  path: readonly string[],
  operator: FilterOperator,
  value: string,
  budget: FilterBudget,
): RowFilter {
  const name = path.join('.')
  const leaf = schemaAt(shape, path)
  if (leaf === undefined) throw filterError(`Selector ${JSON.stringify(name)} is not valid`)
  if (!operatorsOf(leaf).includes(operator)) {
    throw filterError(`Invalid match operator "${operator}" for selector ${JSON.stringify(name)}`)
  }
  const compare = comparison(leaf, operator, coerceValue(leaf, name, operator, value, budget), budget)
  return compilePath(shape, path, 0, operator, (found) => {
    budget.spend(stepsFor(found))
    return compare(found)
  })
}

/** The cost of searching a string, a list or the keys of a map once. */
function stepsFor(found: unknown): number {
  if (typeof found === 'string') return 1 + found.length / 8
  return 1 + (Array.isArray(found) ? found.length : 8 * Object.keys(found ?? {}).length)
}

function schemaAt(shape: FilterSchema, path: readonly string[]): FilterSchema | undefined {
  let at: FilterSchema | undefined = shape
  for (const name of path) {
    if (at !== undefined && typeof at === 'object' && 'list' in at) at = at.list
    if (at === undefined || typeof at !== 'object' || 'list' in at) return undefined
    if ('map' in at) at = at.map
    else at = Object.hasOwn(at.fields, name) ? at.fields[name] : undefined
  }
  // A struct itself supports no operator, and Consul reports it as an unknown selector.
  return typeof at === 'object' && 'fields' in at ? undefined : at
}

function operatorsOf(shape: FilterSchema): readonly FilterOperator[] {
  if (shape === 'text') return ['Equal', 'Not Equal', 'In', 'Not In', 'Matches', 'Not Matches']
  if (shape === 'whole' || shape === 'flag') return ['Equal', 'Not Equal']
  const emptiness: FilterOperator[] = ['Is Empty', 'Is Not Empty']
  return typeof shape === 'object' && 'list' in shape ? emptiness : [...emptiness, 'In', 'Not In']
}

/** The value converted to the selector's type; for `matches`, a compiled pattern. */
function coerceValue(
  shape: FilterSchema,
  name: string,
  operator: FilterOperator,
  value: string,
  budget: FilterBudget,
): string | number | boolean | Matcher {
  const refused = (parser: string, why = 'invalid syntax') =>
    filterError(
      `Failed to coerce value ${JSON.stringify(value)} for selector ${JSON.stringify(name)}: strconv.${parser}: parsing ${JSON.stringify(value)}: ${why}`,
    )
  if (shape === 'whole') {
    if (!/^[-+]?\d+$/.test(value)) throw refused('ParseInt')
    if (!Number.isSafeInteger(Number(value))) throw refused('ParseInt', 'value out of range')
    return Number(value)
  }
  if (shape === 'flag') {
    if (/^(1|t|T|true|TRUE|True)$/.test(value)) return true
    if (/^(0|f|F|false|FALSE|False)$/.test(value)) return false
    throw refused('ParseBool')
  }
  return operator === 'Matches' || operator === 'Not Matches' ? compileMatcher(value, budget) : value
}

/** A compiled pattern with the budget of steps that it has for all rows. */
interface Matcher {
  pattern: Pattern
  effort: Effort
}

/** @throws Refused */
function compileMatcher(text: string, budget: FilterBudget): Matcher {
  try {
    return { pattern: budget.compile(text), effort: { left: effortMax } }
  } catch (error) {
    if (!(error instanceof BadPattern)) throw error
    throw filterError(`Failed to compile regular expression ${JSON.stringify(text)}: ${error.message}`)
  }
}

/** Each row adds this many steps to the budget: enough for ordinary patterns on texts as long as a check's output. */
const stepsPerRow = 250_000

/** @throws Refused when the pattern exceeds its budget */
function matches({ pattern, effort }: Matcher, text: string, budget: FilterBudget): boolean {
  try {
    effort.left = Math.min(effortMax, effort.left + stepsPerRow)
    const before = effort.left
    const isMatch = pattern.matches(text, effort)
    budget.spend(before - effort.left)
    return isMatch
  } catch (error) {
    if (!(error instanceof PatternTooCostly)) throw error
    throw new Refused(error.message, { cause: error })
  }
}

type Compare = (found: unknown) => boolean

function comparison(
  shape: FilterSchema,
  operator: FilterOperator,
  value: string | number | boolean | Matcher,
  budget: FilterBudget,
): Compare {
  switch (operator) {
    case 'Equal':
      return (found) => found === value
    case 'Not Equal':
      return (found) => found !== value
    case 'In':
      return (found) => contains(shape, found, String(value))
    case 'Not In':
      return (found) => !contains(shape, found, String(value))
    case 'Is Empty':
      return isEmpty
    case 'Is Not Empty':
      return (found) => !isEmpty(found)
    case 'Matches':
      return (found) => matches(value as Matcher, String(found), budget)
    case 'Not Matches':
      return (found) => !matches(value as Matcher, String(found), budget)
  }
}

/** Whether a string has this substring, a list this member, or a map this key. */
function contains(shape: FilterSchema, found: unknown, value: string): boolean {
  if (found === null || found === undefined) return false
  if (shape === 'text') return String(found).includes(value)
  if (Array.isArray(found)) return found.includes(value)
  return Object.hasOwn(found as object, value)
}

function isEmpty(found: unknown): boolean {
  return (Array.isArray(found) ? found : Object.keys(found ?? {})).length === 0
}

/** Follows the path from `depth` on; in a list, one matching member is enough. */
function compilePath(
  shape: FilterSchema,
  path: readonly string[],
  depth: number,
  operator: FilterOperator,
  compare: Compare,
): (found: unknown) => boolean {
  if (depth === path.length) {
    const zero = zeroValue(shape)
    return (found) => compare(found ?? zero)
  }
  if (typeof shape !== 'object') return () => false
  if ('list' in shape) {
    const member = compilePath(shape.list, path, depth, operator, compare)
    return (found) => Array.isArray(found) && found.some(member)
  }
  const name = path[depth]!
  const inner = compilePath('map' in shape ? shape.map : shape.fields[name]!, path, depth + 1, operator, compare)
  if (!('map' in shape)) return (found) => inner((found as Record<string, unknown> | null | undefined)?.[name])
  // A missing key equals nothing and is in nothing.
  const absent = ['Not Equal', 'Not In', 'Not Matches', 'Is Empty'].includes(operator)
  return (found) =>
    found !== null && found !== undefined && Object.hasOwn(found, name)
      ? inner((found as Record<string, unknown>)[name])
      : absent
}

/** Go's zero value, for fields that answers leave out. */
function zeroValue(shape: FilterSchema): unknown {
  return { text: '', whole: 0, flag: false, texts: null }[shape as Extract<FilterSchema, string>]
}

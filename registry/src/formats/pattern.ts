/**
 * Regular expressions from users, in the syntax and with the error texts of Go's regexp package. The engine is re2js: it does not
 * backtrack, so its time is linear in the length of the text. Two limits keep a hostile expression from blocking the agent: its
 * size before it is compiled, and its size times the length of the text before each match.
 */
import { createRequire } from 'node:module'

/** The message is Go's: `error parsing regexp: missing closing ): ...`. */
export class BadPattern extends Error {
  override name = 'BadPattern'
}

/** The match could take too long and was not tried. */
export class PatternTooCostly extends Error {
  override name = 'PatternTooCostly'
}

export interface Pattern {
  /** The effort of compiling the expression, where 1 is a single character. */
  cost: number
  /**
   * Whether any part of the text matches.
   * @param effort default: a budget of its own
   * @throws PatternTooCostly
   */
  matches(text: string, effort?: Effort): boolean
}

export interface Captures {
  /**
   * The first part of the text that matches, followed by what each group matched, '' for a group that did not take part.
   * Undefined: no match.
   * @throws PatternTooCostly
   */
  find(text: string, effort?: Effort): string[] | undefined
}

/**
 * How many steps matches may still take; several can share one. A match counts as the size of the compiled expression times the
 * length of the text, the most steps it can take. Usually it takes far fewer.
 */
export interface Effort {
  left: number
}

/** The default budget of steps: a quarter of a second at worst. */
export const effortMax = 1e7

/** The most parts in an expression; each takes about 1 KiB when compiled. */
const sizeMax = 10_000
/** Go's limit for nested repetitions multiplied together. */
const repeatMax = 1_000
/**
 * Memory for cached states. The engine's default of 8 MiB can take half a second to fill; beyond this limit it matches without
 * a cache.
 */
const stateBytesMax = 256 * 1024

/** Loaded at the first use, since most agents never need its 6 MiB. `require` exists in bundles only, which include the engine. */
function engine(): typeof import('re2js') {
  return typeof require === 'undefined' ? createRequire(import.meta.url)('re2js') : require('re2js')
}

/** @throws BadPattern */
export function compilePattern(text: string): Pattern {
  const { RE2Set } = engine()
  const set = new RE2Set(RE2Set.UNANCHORED, 0, stateBytesMax)
  const { classCost } = parse(text, (source) => set.add(source))
  set.compile()
  const size = set.prog.numInst()
  return {
    cost: size + classCost,
    matches(subject, effort = { left: effortMax }) {
      spend(effort, size, subject)
      return set.match(subject).length > 0
    },
  }
}

/** @throws BadPattern */
export function compileCaptures(text: string): Captures {
  const { result: expression } = parse(text, (source) => engine().RE2JS.compile(source))
  const size = expression.programSize()
  return {
    find(subject, effort = { left: effortMax }) {
      spend(effort, size, subject)
      return expression.exec(subject)?.map((part: string | undefined) => part ?? '')
    },
  }
}

/** @throws PatternTooCostly */
function spend(effort: Effort, size: number, { length }: string): void {
  const cost = size * (length + 1)
  if (cost > effort.left) {
    throw new PatternTooCostly(
      `the regular expression is too expensive for a string of ${length} characters: it takes up to ${size} steps per character, and only ${effort.left} steps remain`,
    )
  }
  effort.left -= cost
}

/**
 * Checks the limits, and passes the expression to one of the engine's parsers.
 * @throws BadPattern
 */
function parse<T>(text: string, parser: (source: string) => T): { classCost: number; result: T } {
  const classCost = costOfClasses(text)
  if (classCost > sizeMax) throw bad('expression too large', text.slice(0, 100))
  const source = checked(text)
  try {
    return { classCost, result: parser(source) }
  } catch (error) {
    const { message } = error as Error
    // Go's messages always quote a part of the expression, even an empty one.
    throw new BadPattern(message.endsWith('`') ? message : `${message}: \`\``, { cause: error })
  }
}

/** A Unicode class, or the end of a range that is not ASCII. */
const largeClasses = /\\[pP]|-(?:\\x\{([\da-fA-F]+)|(\P{ASCII}))/gu

/** The engine copies the table of each Unicode class. To ignore case, it visits each character of a range. */
function costOfClasses(text: string): number {
  const ignoresCase = /\(\?[msU]*i/.test(text)
  let cost = text.length / 4
  for (const { 0: part, 1: digits, 2: character } of text.matchAll(largeClasses)) {
    if (!part.startsWith('-')) cost += 30
    else if (ignoresCase) cost += Math.min(0x20000, character?.codePointAt(0) ?? Number(`0x${digits}`)) / 200
  }
  return cost
}

/** Quoted text, an escape, a class, the start of a group, a counted repetition, or any other character. */
const parts =
  /\\Q.*?(?:\\E|$)|\\(?:[pPx]\{[^}]*\}|.)|\[\^?\]?(?:\\.|\[:\^?\w*:\]|[^\]\\])*\]?|\((?:\?(?:P?<\w*>?|[\w-]*:?))?|\{(\d+)(?:,(\d*))?\}|./gs

interface Extent {
  size: number
  /** The product of nested counts in the most repeated part. */
  copies: number
}

const single: Extent = { size: 1, copies: 1 }

/**
 * Adapts the expression to re2js, which follows a newer Go than Consul 1.8: it accepts `(?<name>`, and refuses two groups of
 * the same name.
 * @throws BadPattern also when the expression is too large: the engine could take seconds and gigabytes to compile it
 */
function checked(text: string): string {
  const names: string[] = []
  const outer: Extent[] = []
  let group: Extent = { size: 0, copies: 1 }
  /** The part that a following count repeats. */
  let last = single
  const include = (part: Extent) => {
    group.size += part.size
    group.copies = Math.max(group.copies, part.copies)
    last = part
  }
  for (const { 0: part, 1: min, 2: max, index } of text.matchAll(parts)) {
    if (part.startsWith('(')) {
      if (part.startsWith('(?<')) throw bad('invalid or unsupported Perl syntax', '(?<')
      if (part === '(?P<' && index + part.length === text.length) throw bad('invalid or unsupported Perl syntax', '(?P')
      if (part.startsWith('(?P<')) names.push(part)
      outer.push(group)
      group = { size: 1, copies: 1 }
    } else if (part === ')' && outer.length > 0) {
      const inner = group
      group = outer.pop() as Extent
      include(inner)
    } else if (min !== undefined) {
      const times = Math.max(1, Number(max || min))
      const { size, copies } = last
      include({ size: size * (times - 1), copies: copies * times })
      if (group.size > sizeMax && copies * times > repeatMax) throw bad('invalid repeat count', part)
      last = single
    } else {
      // A count after quoted text repeats its last character only.
      if (part.startsWith('\\Q')) group.size += part.length
      include(single)
    }
    if (group.size > sizeMax) throw bad('expression too large', text.slice(0, 100))
  }
  const isAmbiguous = new Set(names).size < names.length
  return text.replaceAll(parts, (part) => {
    if (part.startsWith('[')) return withEscapedBrackets(part)
    return isAmbiguous && part.startsWith('(?P<') ? '(' : part
  })
}

/** re2js takes every `[:` in a class for the start of a name such as `[:alpha:]`. In Go it is two characters otherwise. */
function withEscapedBrackets(characterClass: string): string {
  return characterClass.replace(/\\.|\[:\^?\w*:\]|(?!^)\[:/gs, (part) => (part === '[:' ? '\\[:' : part))
}

function bad(what: string, where: string): BadPattern {
  return new BadPattern(`error parsing regexp: ${what}: \`${where}\``)
}

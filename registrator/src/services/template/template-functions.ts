/** The built-in functions of Go's templates, without `call`, `html` and `js`, which tags have no use for. */
import { isTruthy, type TemplateFunction, type Value, valueText } from './template-values.ts'

export const builtins: Readonly<Record<string, TemplateFunction>> = {
  and: (...args) => args.find((arg) => !isTruthy(arg)) ?? args.at(-1),
  or: (...args) => args.find(isTruthy) ?? args.at(-1),
  not: (value) => !isTruthy(value),
  len: (value) => {
    if (typeof value === 'string') return Buffer.byteLength(value)
    if (value instanceof Map) return value.size
    return listFrom(value).length
  },
  index: (value, ...keys) => keys.reduce(elementAt, value),
  slice: (value, from = 0, to = undefined) => {
    const [first, last] = [integerFrom(from), to === undefined ? undefined : integerFrom(to)]
    return typeof value === 'string' ? value.slice(first, last) : listFrom(value).slice(first, last)
  },
  print: (...args) =>
    args.reduce<string>((line, arg, at) => {
      const apart = at > 0 && typeof arg !== 'string' && typeof args[at - 1] !== 'string'
      return `${line}${apart ? ' ' : ''}${valueText(arg)}`
    }, ''),
  println: (...args) => `${args.map(valueText).join(' ')}\n`,
  printf: (format, ...args) => sprintf(textFrom(format), args),
  // Go escapes a few more characters than encodeURIComponent, and encodes a space as +.
  urlquery: (...args) =>
    encodeURIComponent(args.map(valueText).join(''))
      .replace(/[!'()*]/g, (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`)
      .replaceAll('%20', '+'),
  eq: (one, ...others) => others.some((other) => compare(one, other) === 0),
  ne: (one, other) => compare(one, other) !== 0,
  lt: (one, other) => compare(one, other) < 0,
  le: (one, other) => compare(one, other) <= 0,
  gt: (one, other) => compare(one, other) > 0,
  ge: (one, other) => compare(one, other) >= 0,
}

/** @throws Error for anything but text */
export function textFrom(value: Value): string {
  if (typeof value === 'string') return value
  throw new Error(`expected text, got ${valueText(value)}`)
}

/** Nil is an empty list. @throws Error for anything but a list */
export function listFrom(value: Value): readonly Value[] {
  if (value === null || value === undefined) return []
  if (Array.isArray(value)) return value
  throw new Error(`expected a list, got ${valueText(value)}`)
}

/** @throws Error for anything but a whole number */
export function integerFrom(value: Value): number {
  if (typeof value === 'number' && Number.isInteger(value)) return value
  throw new Error(`expected a whole number, got ${valueText(value)}`)
}

function elementAt(value: Value, key: Value): Value {
  // All maps of a container have string values; Go returns the zero value '' for a missing key.
  if (value instanceof Map) return value.get(textFrom(key)) ?? ''
  const list = listFrom(value)
  const at = integerFrom(key)
  if (at >= 0 && at < list.length) return list[at]
  throw new Error(`index ${at} is out of range: the length is ${list.length}`)
}

function compare(one: Value, other: Value): number {
  // A missing key equals only another missing key.
  if (one === undefined || other === undefined) return one === other ? 0 : 1
  if (typeof one !== typeof other || typeof one === 'object') {
    throw new Error(`cannot compare ${valueText(one)} with ${valueText(other)}`)
  }
  if (one === other) return 0
  return (one as string) < (other as string) ? -1 : 1
}

/** The verbs v, s, d, q, t, f, x, X with flags `-` and `0`, width and precision. */
function sprintf(format: string, args: readonly Value[]): string {
  let next = 0
  return format.replace(/%([-0]*)(\d*)(?:\.(\d+))?(.)/g, (_, flags: string, width: string, precision, verb: string) => {
    if (verb === '%') return '%'
    if (next >= args.length) return `%!${verb}(MISSING)`
    const value = args[next++]
    const text = verbText(verb, value, precision === undefined ? undefined : Number(precision))
    if (flags.includes('-')) return text.padEnd(Number(width))
    return text.padStart(Number(width), flags.includes('0') ? '0' : ' ')
  })
}

function verbText(verb: string, value: Value, precision: number | undefined): string {
  switch (verb) {
    case 's':
      return valueText(value).slice(0, precision)
    case 'v':
    case 'd':
    case 't':
      return valueText(value)
    case 'q':
      return JSON.stringify(textFrom(value))
    case 'f':
      return Number(value).toFixed(precision ?? 6)
    case 'x':
    case 'X': {
      const text = typeof value === 'number' ? value.toString(16) : Buffer.from(textFrom(value)).toString('hex')
      return verb === 'X' ? text.toUpperCase() : text
    }
    default:
      throw new Error(`unknown verb %${verb}`)
  }
}

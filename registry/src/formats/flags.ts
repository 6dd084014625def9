/** Parses flags like Go's flag package, which Consul uses, and formats their help. */

import { nearestWord } from '../lib/nearest-word.ts'
import { typedTruth } from './typed-values.ts'

/** A flag as Go's flag package parses it, as in Consul: `-x`, `--x`, `-x value`, `-x=value`. */
export interface Flag {
  name: string
  /** A boolean takes no value, or `=true` / `=false`. */
  takes: 'nothing' | 'value'
  /** The help's placeholder for the value: `-node=<value>`. */
  value?: string
  /** The allowed values; any other is a mistake. */
  oneOf?: readonly string[]
  help: string
}

export interface ParsedFlags {
  /** The flags in the order given; a boolean is 'true' or 'false'. */
  values: { name: string; value: string }[]
  /** The words that are no flags. */
  args: string[]
  errors: string[]
}

/**
 * Never throws: mistakes are collected. `--` ends the flags.
 * @param isText whether the argument at this position, the first being 0, may be any text, so that it is no flag whatever it looks like. Without
 * it the first argument ends the flags, as in Go.
 */
export function parseFlags(
  args: readonly string[],
  flags: readonly Flag[],
  isText: (position: number) => boolean = () => true,
): ParsedFlags {
  const known = new Map(flags.map((flag) => [flag.name, flag]))
  const parsed: ParsedFlags = { values: [], args: [], errors: [] }
  for (let at = 0; at < args.length; at++) {
    const arg = args[at] as string
    const position = parsed.args.length
    const isArgument = position > 0 && isText(position)
    if (arg === '--' && !isArgument) {
      parsed.args.push(...args.slice(at + 1))
      break
    }
    const match = /^--?(?<name>[^=-][^=]*)(?:=(?<value>.*))?$/s.exec(arg)
    const { name = '', value } = (match?.groups ?? {}) as { name?: string; value?: string }
    const flag = known.get(name)
    // Web pages and word processors replace hyphens.
    const [, dashed = ''] = /^[\u2010-\u2015\u2212]+-?([^=]+)/.exec(arg) ?? []
    if (!isArgument && known.has(dashed))
      parsed.errors.push(`${arg[0]}${dashed} starts with a typographic dash; use a hyphen: -${dashed}`)
    // Behind an argument an unknown flag may be another argument, such as a name that begins with a dash.
    else if (match === null || isArgument || (position > 0 && flag === undefined)) parsed.args.push(arg)
    else if (flag === undefined) parsed.errors.push(unknownFlag(name, flags))
    else if (flag.takes === 'nothing') {
      const truth = typedTruth(value ?? 'true').value
      if (truth === undefined) parsed.errors.push(`-${name}: expected true or false, received "${value}"`)
      else parsed.values.push({ name, value: String(truth) })
    } else if (value !== undefined) parsed.values.push({ name, value })
    else if (at + 1 < args.length) parsed.values.push({ name, value: args[++at] as string })
    else parsed.errors.push(`flag needs an argument: -${name}`)
  }
  for (const { name, value } of parsed.values) {
    const { oneOf } = known.get(name) ?? {}
    if (oneOf?.includes(value) === false) {
      parsed.errors.push(`-${name}: expected ${oneOf.join(' or ')}, received "${value}"`)
    }
  }
  return parsed
}

/** The message in Go's words, with the flag that was probably meant. */
export function unknownFlag(name: string, flags: readonly Flag[]): string {
  const meant = suggestedFlag(
    name,
    flags.map((flag) => flag.name),
  )
  return `flag provided but not defined: -${name}${meant === undefined ? '' : `; did you mean -${meant}?`}`
}

/** Our flags for the names that other tools use. The first that the command has is meant. */
const synonyms: Readonly<Record<string, readonly string[]>> = {
  address: ['http-addr'],
  all: ['recurse'],
  dc: ['datacenter'],
  follow: ['f'],
  force: ['yes'],
  host: ['http-addr'],
  level: ['log-level'],
  n: ['limit', 'node'],
  r: ['recurse'],
  R: ['recurse'],
  recursive: ['recurse'],
  t: ['tag'],
  text: ['raw'],
  verbose: ['detailed'],
}

/** The flag that was probably meant, without the dash. */
function suggestedFlag(name: string, flags: readonly string[]): string | undefined {
  if (['json', 'o', 'output'].includes(name) && flags.includes('format')) return 'format=json'
  const synonym = Object.hasOwn(synonyms, name) ? synonyms[name]!.find((flag) => flags.includes(flag)) : undefined
  if (synonym !== undefined) return synonym
  const [beginning, ...others] = flags.filter((flag) => flag.startsWith(name))
  return beginning !== undefined && others.length === 0 ? beginning : nearestWord(name, flags)
}

/** The help for flags in the given order: the flag on the left, the explanation on the right. */
export function flagsHelp(flags: readonly Flag[]): string {
  return flags
    .map(({ name, takes, value, help }) => {
      const typed = `  -${name}${takes === 'nothing' ? '' : `=<${value ?? 'value'}>`}`
      const explained = wrap(help, 70, ' '.repeat(explanationColumn))
      return typed.length < explanationColumn ? typed + explained.slice(typed.length) : `${typed}\n${explained}`
    })
    .join('\n')
}

const explanationColumn = 26

export function wrap(text: string, width: number, indent: string): string {
  const lines: string[] = []
  let line = ''
  for (const arg of text.split(/\s+/)) {
    if (line !== '' && line.length + 1 + arg.length > width) {
      lines.push(line)
      line = arg
    } else line = line === '' ? arg : `${line} ${arg}`
  }
  return [...lines, line].map((filled) => indent + filled).join('\n')
}

/** Completions for the word at the cursor: a command, a flag, or a value. */
import { connect } from '../../client/node/connect.ts'
import type { ConnectOptions, Environment } from '../../client/node/connect-options.ts'
import { readConnectOptions } from '../../client/node/connection-flags.ts'
import type { Flag } from '../../formats/flags.ts'
import type { Millis } from '../../model.ts'
import { flagsOf, parseArgs } from '../command-args.ts'
import type { CommandEntry, CommandTable } from '../command-table.ts'
import { commandIn, subcommandsOf } from '../help.ts'
import { argumentValues, type Candidate, flagValueSource, type ValueSource } from './value-sources.ts'

interface Completion {
  /** The completions, as whole words. */
  candidates: readonly Candidate[]
  /** Names of files fit as well. */
  takesFiles: boolean
}

const nothing: Completion = { candidates: [], takesFiles: false }
const files: Completion = { candidates: [], takesFiles: true }

interface Caller {
  table: CommandTable
  calledAs: 'consul' | 'registry'
  environment: Environment
  /** How long the agent may take. Without an answer by then there are no names. */
  timeout: Millis
}

/** @param words those before the cursor, without the name of the program */
export async function complete(words: readonly string[], last: string, caller: Caller): Promise<Completion> {
  if (words[0] === 'help') return complete(words.slice(1), last, caller)
  const group = words.join(' ')
  const subcommands = last.startsWith('-')
    ? []
    : matching(
        last,
        subcommandsOf(group, caller.table).map(({ word }) => word),
      )
  if (words[0] === 'agent') return agentFlag(last)
  const entry = commandIn(words, caller.table, caller.calledAs)
  if (entry === undefined) return { candidates: subcommands, takesFiles: false }
  const values = await valuesOf(entry, words.slice(entry.name.split(' ').length), last, caller)
  return { ...values, candidates: [...subcommands, ...values.candidates] }
}

async function agentFlag(last: string): Promise<Completion> {
  const { agentFlags } = await import('../../config/configure.ts')
  return last.startsWith('-') && !last.includes('=') ? { ...nothing, candidates: flagNames(agentFlags, last) } : files
}

async function valuesOf(
  { name, load }: CommandEntry,
  words: readonly string[],
  last: string,
  { environment, timeout }: Caller,
): Promise<Completion> {
  const command = await load()
  const flags = flagsOf(command)
  const { args, values } = parseArgs(command, words)
  const asked: Asked = { connection: readConnectOptions(values), environment, timeout }
  // `-node=ho`, or `-node ho`.
  const [, joined, begun = ''] = /^(--?[^=]+=)(.*)$/s.exec(last) ?? []
  const before = flagNamed(flags, words.at(-1))
  if (joined !== undefined) {
    const flag = flagNamed(flags, joined.slice(0, -1))
    const found = flag === undefined ? nothing : await fromSource(sourceOf(name, flag), begun, asked)
    return { ...found, candidates: found.candidates.map((each) => ({ ...each, value: joined + each.value })) }
  }
  if (before?.takes === 'value') return fromSource(sourceOf(name, before), last, asked)
  if (last.startsWith('-')) return { ...nothing, candidates: flagNames(flags, last) }
  if (command.takesNoArguments) return nothing
  return fromSource(argumentValues(name, args.length) ?? 'files', last, asked)
}

const flagNamed = (flags: readonly Flag[], word = '') =>
  flags.find(({ name }) => word === `-${name}` || word === `--${name}`)

function sourceOf(command: string, { name, value = '', oneOf, takes }: Flag): ValueSource {
  if (takes === 'nothing') return ['true', 'false']
  const alternatives = /^\w+(\|\w+)+$/.test(value) ? value.split('|') : undefined
  return oneOf ?? flagValueSource(command, name) ?? alternatives ?? (value === 'path' ? 'files' : [])
}

/** Two dashes are as good as one. */
function flagNames(flags: readonly Flag[], last: string): Candidate[] {
  const [dashes = '-'] = /^--?/.exec(last) ?? []
  const names = flags.map(({ name, takes }) => `${dashes}${name}${takes === 'nothing' ? '' : '='}`)
  return matching(last, names)
}

interface Asked extends Pick<Caller, 'environment' | 'timeout'> {
  connection: ConnectOptions
}

async function fromSource(
  source: ValueSource,
  typed: string,
  { connection, environment, timeout }: Asked,
): Promise<Completion> {
  if (source === 'files') return files
  if (typeof source !== 'function') return { ...nothing, candidates: matching(typed, source) }
  try {
    // Any server may answer: names are wanted at once, also without a leader.
    const client = connect({ ...connection, stale: true, timeout: timeout }, environment)
    const found = (await source(client, typed)).filter(isOneLine)
    const exact = found.filter(({ value }) => value.startsWith(typed))
    return { ...nothing, candidates: exact.length > 0 ? exact : found.filter(({ name }) => name?.startsWith(typed)) }
  } catch {
    // No agent, no right to read this, or no time.
    return nothing
  }
}

/** Shells get one candidate a line. */
const isOneLine = ({ value }: Candidate) => !/\p{Cc}/u.test(value)

const matching = (typed: string, words: readonly string[]): Candidate[] =>
  words.filter((word) => word.startsWith(typed)).map((value) => ({ value }))

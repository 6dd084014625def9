/** A command of the command line, and what it is given to run. */

import type { Client } from '../client/client.ts'
import type { connectionFlags } from '../client/node/connection-flags.ts'
import type { Flag } from '../formats/flags.ts'
import type { FlagValues, GivenFlags, TypedFlag } from '../formats/typed-flags.ts'
import { alignedRows } from '../lib/aligned-rows.ts'
import { type TextStyle, visibleText } from './colour.ts'
import type { ShowProgress } from './progress.ts'

export interface Invocation<Flags = object> extends GivenFlags<Flags> {
  client: Client
  /** The program's name. As `consul`, some output is Consul's, for scripts that parse it. */
  calledAs: 'consul' | 'registry'
  /** The words after the flags. */
  args: readonly string[]
  /** Prints a line for people, or a list of lines. Control characters, including line breaks, are escaped. */
  out: (lines: string | readonly string[]) => void
  /** Prints like `out`, on standard error. */
  err: (lines: string | readonly string[]) => void
  /** Prints data unchanged, followed by a line break. */
  outRaw: (text: string) => void
  /** Prints the text of a JSON value, with escapes in place of control characters. */
  outJson: (text: string) => void
  /** Says on standard error that a list is empty, unless the token hides rows: the command then ends with a note about those. */
  reportEmpty: (line: string) => void
  /** Reads a file, or standard input for `-`. */
  readBytes: (path: string) => Promise<Uint8Array>
  /** Writes to standard output without a line end. Await it for large amounts. */
  writeBytes: (bytes: Uint8Array) => unknown
  /** Resolves to the user's answer. Undefined without a terminal. */
  prompt?: ((question: string) => Promise<string>) | undefined
  /** Whether standard input is a pipe, or a file that is not empty. */
  hasInput?: (() => boolean) | undefined
  /** Whether this process runs in the container of an agent. */
  isInContainer?: (() => Promise<boolean>) | undefined
  /** Marks and colours for the text of each stream. Plain where a program reads it, and as `consul`. */
  style: { out: TextStyle; err: TextStyle }
  /** Whether standard output is a terminal. */
  isTerminal?: boolean | undefined
  /** The screen's height in lines, if standard output is a terminal. */
  screenHeight?: number | undefined
  /** Shows the progress of work that may take longer than a second. */
  progress: ShowProgress
}

/** The invocation of a command that has at least the flags of the table. */
export type InvocationWith<Table extends readonly TypedFlag[]> = Invocation<FlagValues<Table>>

/** A command; `command-table.ts` has its name and summary. */
export interface Command<FlagName extends string = string> {
  /** `kv get [options] [KEY_OR_PREFIX]` */
  usage: string
  /** Paragraphs below the summary, with examples. */
  help?: string
  /** The command needs no agent, and so takes no connection flags. */
  offline?: true
  /** The prefix for the message of a thrown error. Default: `Error`. */
  errorPrefix?: string
  /** Warn of rows hidden from the token even when some are shown: numbers would mislead. */
  reportsHiddenRows?: true
  /** Arguments after the flags get a warning. */
  takesNoArguments?: true
  /** The command needs no token, and the token file may not exist until the command has written it. */
  ignoresTokenFile?: true
  flags: readonly TypedFlag<FlagName>[]
  /** Flags that Consul accepts without effect, and scripts pass to all commands. Not in the help or in `Invocation.flags`. */
  idleFlags?: readonly Flag[]
  /** @returns the exit code: 0 done, 1 failed, 2 nothing matched */
  run(call: Invocation): Promise<number>
}

interface CommandDefinition<Table extends readonly TypedFlag[], Offline> extends Omit<Command, 'offline' | 'run'> {
  flags: Table
  offline?: Offline
  run(call: InvocationWith<Offline extends true ? Table : Table | typeof connectionFlags>): Promise<number>
}

/** Infers the type of `flags` in `run` from the command's flag table. */
export function defineCommand<Table extends readonly TypedFlag[], Offline extends true | undefined = undefined>(
  definition: CommandDefinition<Table, Offline>,
): Command<Table[number]['name']> {
  return definition as Command<Table[number]['name']>
}

/** Ends a command with exactly this message, where it is not the same for all of its requests. The cause gets advice. */
export class CommandFailed extends Error {
  override name = 'CommandFailed'
}

/** Ends a command that was called in a wrong way. Its usage is printed below the message. */
export class WrongUsage extends Error {
  override name = 'WrongUsage'
}

/** A `CommandFailed` with a remedy, which is printed on a line of its own. */
export class RemediableError extends CommandFailed {
  override name = 'RemediableError'
  readonly remedy: string

  constructor(message: string, remedy: string) {
    super(message)
    this.remedy = remedy
  }
}

/** One step of a command. @throws CommandFailed `Error reading token: …` */
export async function during<T>(step: string, work: Promise<T> | (() => T)): Promise<T> {
  try {
    return await (typeof work === 'function' ? work() : work)
  } catch (error) {
    throw new CommandFailed(`${step}: ${(error as Error).message}`, { cause: error })
  }
}

/**
 * Aligned columns, `gap` spaces apart, as Consul's command line prints them.
 * @param widest a longer cell moves the rest of its own row, not all rows
 */
export function columns(rows: readonly (readonly string[])[], gap = 2, widest?: number): string[] {
  return alignedRows(rows, { gap, widest, visibleText })
}

/** Ends a command that got more arguments than expected. */
export function tooManyArguments({ args }: Pick<Invocation, 'args'>, expected: string, prefix = ''): never {
  throw new WrongUsage(`${prefix}Too many arguments (expected ${expected}, got ${args.length})`)
}

/** Runs one command line: finds the command, parses its flags, runs it and reports its errors. */

import { setTimeout as pause } from 'node:timers/promises'
import type { Fetch } from '../client/client.ts'
import { asProgram, connect } from '../client/node/connect.ts'
import type { Environment } from '../client/node/connect-options.ts'
import { readConnectOptions, staleFlag } from '../client/node/connection-flags.ts'
import { InvalidConnection } from '../client/node/invalid-connection.ts'
import { homePath } from '../config/host-system.ts'
import { unknownFlag } from '../formats/flags.ts'
import { readFlags } from '../formats/typed-flags.ts'
import { typedTruth } from '../formats/typed-values.ts'
import { linesOf, withEscapedControls } from '../lib/one-line.ts'
import type { Millis } from '../model.ts'
import { AccessNotes } from './access-notes.ts'
import { plainStyle, printedLine, styleFor, unredactedLine } from './colour.ts'
import { type Command, CommandFailed, type Invocation, RemediableError, WrongUsage } from './command.ts'
import { asksForHelp, flagsOf, parseArgs, runsProgram, textPositions } from './command-args.ts'
import { type CommandEntry, commands, commandTable } from './command-table.ts'
import { containerAdvice, isFileError } from './container-advice.ts'
import { commandHelp, commandIn, groupHelp } from './help.ts'
import { ProgressLine, type Terminal } from './progress.ts'
import { attended } from './request-wait.ts'

export interface CommandContext
  extends Pick<
    Invocation,
    'calledAs' | 'readBytes' | 'writeBytes' | 'prompt' | 'hasInput' | 'isInContainer' | 'screenHeight'
  > {
  /** Writes the text and a line break to standard output, unchanged. */
  out: (text: string) => void
  err: (text: string) => void
  environment: Environment
  /** Whether standard output is a terminal. */
  isTerminal?: boolean
  /** Standard error, if it is a terminal. */
  terminal?: Terminal | undefined
}

/** Exit codes are Consul's: 0 done, 1 failed, 2 nothing matched, 127 there is no such command. */
export async function runCommandLine(args: readonly string[], around: CommandContext): Promise<number> {
  const [first = '', ...rest] = args
  if (['-version', '--version', '-v'].includes(first)) return runCommandLine(['version'], around)
  if (first === 'help') return runCommandLine([...rest, '-help'], around)
  if (first === 'agent') return (await import('../daemon/main.ts')).runAgent(rest, around.calledAs === 'consul')
  const row = commandIn(args, commandTable, around.calledAs)
  // A command that is a group as well has these words in place of a subcommand.
  if (row !== undefined && args[1] !== undefined && commands.some(({ name }) => name.startsWith(`${row.name} `))) {
    if (args[1] === 'help') return runCommandLine([row.name, ...args.slice(2), '-help'], around)
    const meant = await aliasedArgs(args.slice(0, 2), args.slice(2), around)
    if (meant !== undefined) return runCommandLine(meant, around)
  }
  if (row === undefined) return withoutCommand(args, around)
  let fileError: string | undefined
  const err = (line: string) => {
    if (isFileError(line)) fileError = line
    around.err(line)
  }
  const code = await call(row, await row.load(), args.slice(row.name.split(' ').length), { ...around, err })
  if (code !== 0 && fileError !== undefined && (await around.isInContainer?.())) {
    around.err(containerAdvice(around.calledAs, row.name, fileError))
  }
  return code
}

/** Handles a group without a command, and unknown commands. */
async function withoutCommand(args: readonly string[], around: CommandContext): Promise<number> {
  const { calledAs, out, err } = around
  const known = (count: number) => commands.some(({ name }) => name.startsWith(`${args.slice(0, count).join(' ')} `))
  let depth = 0
  while (depth < args.length && known(depth + 1)) depth++
  const group = args.slice(0, depth).join(' ')
  const [next, ...after] = args.slice(depth)
  if (next === 'help') return runCommandLine([...args.slice(0, depth), ...after, '-help'], around)
  const help = groupHelp(group, commandTable, calledAs)
  if (next !== undefined && ['-h', '-help', '--help'].includes(next)) {
    out(help)
    return 0
  }
  if (next === undefined) err(help)
  else {
    const meant = await aliasedArgs([...args.slice(0, depth), next], after, around)
    if (meant !== undefined) return runCommandLine(meant, around)
    const { unknownCommand } = await import('./suggestion.ts')
    for (const line of unknownCommand(group, [next, ...after], calledAs)) err(line)
  }
  return group === '' ? 127 : 1
}

/** Translates another tool's name for a command into that command, with the same arguments. */
async function aliasedArgs(
  name: readonly string[],
  after: readonly string[],
  { calledAs }: CommandContext,
): Promise<string[] | undefined> {
  if (calledAs === 'consul') return undefined
  const { aliases } = await import('./suggestion.ts')
  const typed = name.join(' ')
  return Object.hasOwn(aliases, typed) ? [...aliases[typed]!.split(' '), ...after] : undefined
}

async function call(
  row: CommandEntry,
  command: Command,
  args: readonly string[],
  around: CommandContext,
): Promise<number> {
  const { calledAs, out } = around
  const environment = { ...around.environment, ...(command.ignoresTokenFile && { CONSUL_HTTP_TOKEN_FILE: '' }) }
  const access = new AccessNotes()
  const output = outputs(around, access, row)
  const { err } = output
  const flags = flagsOf(command)
  const parsed = parseArgs(command, args, calledAs)
  for (const given of parsed.values) {
    if (flags.some(({ name, value }) => name === given.name && value === 'path')) given.value = homePath(given.value)
  }
  if (asksForHelp(parsed)) {
    out(commandHelp(row, command, commandTable, calledAs))
    return 0
  }
  if (parsed.errors.length > 0) {
    for (const error of parsed.errors) err(error)
    err(usageLine(row, command, calledAs))
    return 1
  }
  if (command.takesNoArguments && !acceptsArguments(row, command, parsed.args, output)) return 1
  const connection = { ...readConnectOptions(parsed.values), ...(command.ignoresTokenFile && { tokenFile: '' }) }
  const named = asProgram('command')
  const adviser = () => connect({ ...connection, timeout: adviceTimeout }, environment, named)
  // A program that the command runs has the terminal. As `consul`, a command waits as long as Consul's.
  const isInGracePeriod = calledAs === 'consul' || runsProgram(command)
  const attend = (fetch: Fetch) =>
    attended(fetch, {
      progress: output.progress,
      pause: (wait, signal) => pause(wait, undefined, { signal }),
      isMajorityAway: async () => (await import('./known-servers.ts')).isMajorityAway(adviser()),
    })
  try {
    const code = await command.run({
      ...output,
      get client() {
        return connect(connection, environment, (fetch) =>
          named(access.around(isInGracePeriod ? fetch : attend(fetch))),
        )
      },
      reportEmpty(line) {
        if (calledAs === 'consul' || access.filtered === undefined) output.err(line)
      },
      ...readFlags(flags, parsed.values),
      args: parsed.args,
    })
    for (const line of unexpectedArgs(command, parsed.args, code, calledAs)) err(line)
    const hidden = command.reportsHiddenRows ? access.filtered : access.hidden
    if (hidden !== undefined) {
      const { filteredAdvice } = await import('./access-advice.ts')
      err(linesOf(filteredAdvice(hidden, { connection, environment })))
    }
    return code
  } catch (error) {
    if (error instanceof InvalidConnection) {
      err(`Error connecting to Consul agent: ${error.message}`)
      return 1
    }
    const message = (error as Error).message.trimEnd()
    if (error instanceof WrongUsage) {
      err(linesOf(message))
      for (const line of unexpectedArgs(command, parsed.args, 1, calledAs)) err(line)
      if (calledAs === 'registry') err(usageLine(row, command, calledAs))
      return 1
    }
    const whole = error instanceof CommandFailed ? message : `${command.errorPrefix ?? 'Error'}: ${message}`
    const remedy = calledAs === 'registry' ? remedyOf(error) : undefined
    if (remedy !== undefined) for (const line of [whole, remedy]) err(line)
    else if (command.offline) err(whole)
    else {
      const canBeStale = flags.includes(staleFlag) && !connection.stale
      const { explained } = await import('./failure-advice.ts')
      const invocation = { calledAs, client: adviser, connection, environment, canBeStale, access }
      for await (const line of explained(whole, error, invocation)) err(line)
    }
    return 1
  }
}

const usageLine = ({ name }: CommandEntry, { usage }: Command, calledAs: string) =>
  `Usage: ${calledAs} ${usage}; see "${calledAs} ${name} -help".`

/** The remedy of the error, or of its cause. */
function remedyOf(error: unknown): string | undefined {
  if (error instanceof RemediableError) return error.remedy
  return error instanceof Error ? remedyOf(error.cause) : undefined
}

/** Warnings about arguments that look like options. */
function* unexpectedArgs(
  command: Command,
  args: readonly string[],
  code: number,
  calledAs: Invocation['calledAs'],
): Generator<string> {
  const flags = flagsOf(command)
  if (calledAs === 'consul') {
    const late = args.find((arg) => /^-/.test(arg) && flags.some(({ name }) => arg.replace(/^--?|=.*$/gs, '') === name))
    if (code !== 0 && late !== undefined && !runsProgram(command)) {
      yield `${late} was given after an argument. Put options before arguments.`
    }
    return
  }
  const isText = textPositions(command)
  const unknown = args.find((arg, at) => /^--?[a-z]/i.test(arg) && !isText(at))
  if (code !== 0 && unknown !== undefined) yield unknownFlag(unknown.replace(/^--?|=.*$/gs, ''), flags)
  const value = args.find((arg, at) => at > 0 && isText(at) && flags.some(({ name }) => arg === `-${name}`))
  if (code === 0 && value !== undefined && !runsProgram(command)) {
    yield `Warning: "${value}" was used as the value; to use it as an option, put it before the key`
  }
}

/** A command's output functions. Its progress line makes way for all other output at the same terminal. */
function outputs(around: CommandContext, access: AccessNotes, { name }: CommandEntry) {
  const { calledAs, environment, isTerminal = false, terminal, out, err, writeBytes, prompt } = around
  const line = new ProgressLine(terminal)
  const isPlain = calledAs === 'consul'
  const printed = (lines: string | readonly string[], print = printedLine) => [lines].flat().map(print).join('\n')
  const outRaw = (text: string) => {
    access.printed(text)
    if (isTerminal) line.makeWay(true)
    out(text)
  }
  return {
    ...around,
    style: {
      out: isPlain ? plainStyle : styleFor(isTerminal, environment),
      err: isPlain ? plainStyle : styleFor(terminal !== undefined, environment),
    },
    progress: line.show,
    outRaw,
    outJson: (text: string) => outRaw(withEscapedControls(text)),
    out: (lines: string | readonly string[]) =>
      outRaw(printed(lines, printsStoredData.test(name) ? unredactedLine : printedLine)),
    err(lines: string | readonly string[]) {
      line.makeWay(true)
      err(printed(typeof lines === 'string' && errorList.test(lines) ? linesOf(lines) : lines))
    },
    writeBytes(bytes: Uint8Array) {
      access.printed(bytes)
      if (isTerminal) line.makeWay(bytes.at(-1) === lineEnd)
      return writeBytes(bytes)
    },
    prompt:
      prompt &&
      (async (question: string) => {
        line.makeWay(false)
        const answer = await prompt(printed(question))
        line.makeWay(true)
        return answer
      }),
  }
}

const lineEnd = 10

/** Users copy the output of these commands into other commands, so it is not redacted. */
const printsStoredData = /^(acl|catalog|intention|kv) /

/** Consul's list of errors has one line for each error. */
const errorList = /\d+ (?:errors? occurred|error\(s\) decoding):\n/

/** Timeout of the request that finds out what to advise after a failure. */
const adviceTimeout: Millis = 5_000

/** Warns of arguments to a command that takes none; scripts may pass some. @returns whether to run the command */
function acceptsArguments(
  { readOnly }: CommandEntry,
  { usage }: Command,
  [arg]: readonly string[],
  { calledAs, err }: Pick<Invocation, 'calledAs' | 'err'>,
): boolean {
  if (arg === undefined) return true
  // `-enable false` means `-enable` to Go's flags: the opposite of what the user wants.
  const opposite = !readOnly && typedTruth(arg).value === false
  const remedy = opposite ? `to turn an option off, write -option=${arg}` : `usage: ${calledAs} ${usage}`
  err(`${opposite ? 'Error' : 'Warning'}: unexpected argument "${arg}"; ${remedy}`)
  return !opposite
}

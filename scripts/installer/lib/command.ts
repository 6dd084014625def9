/** Runs programs. No shell parses a command, so a value is always one argument, whatever characters it contains. */
import { type ChildProcess, type SpawnOptions, spawn, spawnSync } from 'node:child_process'
import { createInterface } from 'node:readline'
import { PassThrough, Readable } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { Failure } from './errors.ts'
import { interrupt, isShielded, throwIfInterrupted } from './interruption.ts'
import { linesOf } from './text.ts'

type Part = string | number | Command | readonly Part[]

export interface RunOptions {
  /** A number is a file descriptor. Only `start` accepts a stream. */
  input?: string | Buffer | number | Readable | undefined
  /** File descriptors that get the output instead of the result. */
  stdout?: number
  stderr?: number
  /** Added to this process's environment. `undefined` removes a variable. */
  env?: NodeJS.ProcessEnv
  /** Gets each line of both outputs. Only for `start`. */
  onLine?: (line: string) => void
}

export interface Outcome {
  ok: boolean
  status: number
  /** Standard output, without the newlines at its end. */
  text: string
  errors: string
  /** Standard output, followed by standard error. */
  all: string
}

export const showErrors: RunOptions = { stderr: 2 }
export const onTerminal: RunOptions = { input: 0, stdout: 1, stderr: 2 }

export class Command {
  readonly words: readonly string[]

  constructor(words: readonly string[]) {
    this.words = words
  }

  /** For a command that ends soon. Progress and signals wait meanwhile. */
  run(options: RunOptions = {}): Outcome {
    throwIfInterrupted()
    const [program = '', ...args] = this.words
    const input = typeof options.input === 'string' || Buffer.isBuffer(options.input) ? options.input : undefined
    const { status, signal, stdout, stderr, error } = spawnSync(program, args, {
      ...spawnOptions(options),
      input,
      maxBuffer: 2 ** 28,
    })
    // Ctrl-C also reaches the command, whose failure then says nothing about the host.
    if (signal === 'SIGINT' || status === 130) interrupt()
    throwIfInterrupted()
    return outcomeOf(status, `${stdout ?? ''}`, `${stderr ?? error?.message ?? ''}`)
  }

  async start(options: RunOptions = {}): Promise<Outcome> {
    await setImmediate()
    throwIfInterrupted()
    const outcome = await finish(this.spawn(options), options)
    throwIfInterrupted()
    return outcome
  }

  /** Leaves the input and the output to the caller. */
  spawn(options: RunOptions = {}): ChildProcess {
    const [program = '', ...args] = this.words
    const child = spawn(program, args, spawnOptions(options))
    // A program that does not read its input explains that with its exit status.
    child.stdin?.on('error', () => {})
    return child
  }

  succeeds(): boolean {
    return this.run().ok
  }

  /** The output, also of a command that has failed. */
  text(): string {
    return this.run().text
  }

  lines(): string[] {
    return linesOf(this.text())
  }

  /** The output of a command that nobody expects to fail. */
  must(options: RunOptions = {}): string {
    const { ok, status, text } = this.run({ ...showErrors, ...options })
    if (!ok) throw new Failure(`"${this}" exited with status ${status}`, status)
    return text
  }

  toString(): string {
    return this.words.join(' ')
  }
}

/** Blanks separate the literal text into arguments, except within single quotes. An array or a command adds all its words. */
export function command(literals: TemplateStringsArray, ...parts: Part[]): Command {
  const flatten = (part: Part): readonly string[] =>
    part instanceof Command ? part.words : typeof part === 'object' ? part.flatMap(flatten) : [`${part}`]
  const next = (): readonly string[] => flatten(parts.shift() as Part)
  const tokens = literals.join('\0').match(/(?:'[^']*'|\S)+/g) ?? []
  return new Command(
    tokens.flatMap((token) =>
      token === '\0' ? next() : token.replaceAll("'", '').replaceAll('\0', () => next().join(' ')),
    ),
  )
}

export const docker = (literals: TemplateStringsArray, ...parts: Part[]): Command =>
  command`docker ${command(literals, ...parts)}`

/** Optional arguments. */
export const when = (condition: unknown, ...parts: Part[]): Part[] => (condition ? parts : [])

/** Sends the input of a spawned program, and collects its output. */
export function finish(child: ChildProcess, { input, onLine }: RunOptions = {}): Promise<Outcome> {
  const { stdin } = child
  if (stdin && input instanceof Readable) input.on('error', () => stdin.destroy()).pipe(stdin)
  else stdin?.end(input)
  const outputs = ['', '']
  for (const [index, stream] of [child.stdout, child.stderr].entries()) {
    stream?.setEncoding('utf8').on('data', (chunk) => {
      outputs[index] += chunk
    })
    if (stream && onLine) createInterface(stream).on('line', onLine)
  }
  return new Promise((resolve) => {
    child.on('error', ({ message }) => resolve(outcomeOf(127, '', message)))
    child.on('close', (status) => resolve(outcomeOf(status, ...outputs)))
  })
}

/** Feeds the output of a spawned program to the consumer. Fails if either of them fails. */
export async function pipeFrom(source: ChildProcess, consume: (input: Readable) => Promise<Outcome>): Promise<Outcome> {
  let errors = ''
  source.stdin?.end()
  source.stderr?.on('data', (chunk) => {
    errors += chunk
  })
  const ended = new Promise<number | null>((resolve) => source.on('error', () => resolve(127)).on('close', resolve))
  // Node discards the unread output of a program that has exited.
  const input = (source.stdout as Readable).pipe(new PassThrough())
  const consumed = await consume(input)
  // tar does not read the padding at the end of an archive.
  if (consumed.ok) input.unpipe().resume()
  else source.stdout?.destroy()
  const status = await ended
  return outcomeOf(consumed.status || status, consumed.text, errors + consumed.errors)
}

function spawnOptions({ input, stdout, stderr, env }: RunOptions): SpawnOptions {
  const stdin = typeof input === 'number' ? input : input === undefined ? 'ignore' : 'pipe'
  return { stdio: [stdin, stdout ?? 'pipe', stderr ?? 'pipe'], env: { ...process.env, ...env }, detached: isShielded() }
}

function outcomeOf(status: number | null, stdout = '', stderr = ''): Outcome {
  const text = stdout.replace(/\n+$/, '')
  const errors = stderr.trimEnd()
  return { ok: status === 0, status: status ?? 127, text, errors, all: [text, errors].filter(Boolean).join('\n') }
}

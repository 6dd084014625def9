/**
 * `debug`: records the state, metrics and log of an agent into one archive, for remote support. Files are written at once,
 * so that an interruption loses nothing. Their names are Consul's.
 */
import { existsSync } from 'node:fs'
import { appendFile, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join, relative } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { type Client, jsonText } from '../../client/client.ts'
import { durationFlag } from '../../client/node/command-timing.ts'
import { writeUserFile } from '../../client/node/user-file.ts'
import { type NewTarEntry, privateTarEntry, writeTar } from '../../formats/tar.ts'
import { booleanFlag, listFlag, stringFlag } from '../../formats/typed-flags.ts'
import { compression } from '../../io/node-compression.ts'
import { timerDelay } from '../../io/timer-delay.ts'
import type { Millis } from '../../model.ts'
import { defineCommand, type Invocation, type InvocationWith, WrongUsage } from '../command.ts'

const targets = ['metrics', 'logs', 'host', 'agent', 'cluster'] as const

const debugFlags = [
  booleanFlag('archive', 'Create a .tar.gz archive. If false, write a directory instead. Default: true.', {
    default: true,
  }),
  {
    ...listFlag('capture', targets.join('|'), 'Capture only this kind of data. Can be repeated. Default: everything.'),
    oneOf: [...targets, 'pprof'],
  },
  stringFlag('duration', '2m', 'How long to record. Default: 2m.', { default: '2m' }),
  stringFlag('interval', '30s', 'How often to collect metrics. Default: 30s.', { default: '30s' }),
  stringFlag(
    'output',
    'path',
    'Output path, without .tar.gz. Use - for standard output. Default: consul-debug-TIME in the current directory.',
  ),
  stringFlag('since', '1h', 'Ignored with a warning. Recording always starts when you run the command.'),
]

export const debug = defineCommand({
  usage: 'debug [options]',
  help: `The archive contains information about the agent (agent.json), its host (host.json) and the cluster
(cluster.json, members.json, raft.json). For each interval, it also contains the metrics and the log at DEBUG level.

The archive contains no key/value data, but it does contain names and addresses. Review it before you share it.

    $ registry debug -duration=1m -interval=20s
    $ registry debug -capture=agent -capture=cluster -duration=1s -output=/tmp/now`,
  errorPrefix: 'Error recording',
  flags: debugFlags,
  async run(call) {
    const name = `consul-debug-${seconds()}`
    const output = call.flags.output ?? name
    if (output !== '-') return record(call, output)
    if (process.stdout.isTTY || !call.flags.archive) {
      throw new WrongUsage(
        '-output=- writes an archive to standard output; redirect it to a file or a pipe, and do not use -archive=false',
      )
    }
    const scratch = await mkdtemp(join(tmpdir(), 'rollcall-'))
    try {
      const out = (lines: string | readonly string[]) =>
        call.err([lines].flat().map((line) => line.replace(`${join(scratch, name)}.tar.gz`, '-')))
      const code = await record({ ...call, out }, join(scratch, name))
      await call.writeBytes(await readFile(`${join(scratch, name)}.tar.gz`))
      return code
    } finally {
      await rm(scratch, { recursive: true })
    }
  },
})

async function record(
  { client, flags, args, out, err }: InvocationWith<typeof debugFlags>,
  output: string,
): Promise<number> {
  const [duration, interval] = [durationFlag(flags, 'duration'), durationFlag(flags, 'interval')]
  if (typeof duration === 'string') throw new WrongUsage(duration)
  if (typeof interval === 'string') throw new WrongUsage(interval)
  const folder = output.replace(/(\.tar\.gz|\/+)$/, '')
  const target = flags.archive ? `${folder}.tar.gz` : folder
  const captured = targets.filter((name) => flags.capture.length === 0 || flags.capture.includes(name))
  if (args.length > 0) throw new Error(`expected no arguments, received ${args.length}`)
  if (duration <= 0 || interval <= 0) throw new Error('-duration and -interval must be longer than 0s')
  if (flags.capture.includes('pprof')) err('[WARN] This agent does not support pprof, so no profiles are captured.')
  if (flags.since !== undefined) {
    err('[WARN] -since has no effect: recording starts now. Use "events" and "monitor" to see earlier activity.')
  }
  const { value: self } = await client.agent.self()
  for (const path of [folder, target]) {
    if (existsSync(path)) throw new Error(`${path} already exists; choose another path with -output`)
  }
  await mkdir(folder, { recursive: true, mode: 0o700 })

  out('==> Starting debugger and capturing static information...')
  const facts = {
    'Agent Version': self.Config.Version,
    Interval: flags.interval,
    Duration: flags.duration,
    Output: target,
    Capture: captured.join(', '),
  }
  for (const [name, value] of Object.entries(facts)) out(`${name.padStart(18)}: '${value}'`)
  const recording = new Recording(client, folder, err)
  if (captured.includes('agent')) await recording.keep('agent.json', async () => self)
  if (captured.includes('host')) await recording.keep('host.json', async () => (await client.agent.host()).value)
  if (captured.includes('cluster')) {
    await recording.keep('cluster.json', async () => (await client.agent.members('wan')).value)
    await recording.keep('members.json', async () => (await client.agent.members()).value)
    await recording.keep('raft.json', async () => (await client.operator.raftConfiguration({ stale: true })).value)
  }
  if (captured.includes('metrics') || captured.includes('logs')) {
    await recording.follow({ duration, interval, captured, out })
  }
  const index = {
    Version: 1,
    AgentVersion: self.Config.Version,
    Interval: facts.Interval,
    Duration: facts.Duration,
    Targets: captured,
  }
  await recording.keep('index.json', async () => index)
  if (flags.archive) {
    await writeUserFile(target, compression.gzipped(writeTar(entries(folder))))
    await rm(folder, { recursive: true })
  }
  out(`    Saved debug archive: ${target}`)
  return 0
}

interface RecordingOptions {
  duration: Millis
  interval: Millis
  captured: readonly string[]
  out: Invocation['out']
}

class Recording {
  readonly #client: Client
  readonly #folder: string
  readonly #err: Invocation['err']

  constructor(client: Client, folder: string, err: Invocation['err']) {
    this.#client = client
    this.#folder = folder
    this.#err = err
  }

  /** Writes one file. A failed request is only a warning: the rest is still useful. */
  async keep(file: string, read: () => Promise<unknown>): Promise<void> {
    try {
      await writeFile(join(this.#folder, file), jsonText(await read(), '\t'), { mode: 0o600 })
    } catch (error) {
      this.#err(`[WARN] Could not capture ${file}: ${(error as Error).message}`)
    }
  }

  /** Records until the time is over or a signal comes. Each interval has a folder named after its Unix time. */
  async follow({ duration, interval, captured, out }: RecordingOptions): Promise<void> {
    const over = new AbortController()
    const interrupt = () => {
      this.#err('Error encountered during collection: stopping collection due to shutdown signal')
      over.abort()
    }
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, interrupt)
    const output = { folder: '' }
    let logs: Promise<void> | undefined
    const end = performance.now() + duration
    for (let nth = 0; !over.signal.aborted && performance.now() < end; nth++) {
      output.folder = String(seconds())
      await mkdir(join(this.#folder, output.folder), { recursive: true, mode: 0o700 })
      if (captured.includes('logs')) {
        await this.#append(output.folder, '')
        logs ??= this.#log(output, over.signal)
      }
      if (captured.includes('metrics')) {
        await this.keep(`${output.folder}/metrics.json`, async () => (await this.#client.agent.metrics()).value)
      }
      out(`==> Capture successful ${new Date().toISOString()} (${nth + 1})`)
      const left = end - performance.now()
      await pause(Math.max(0, timerDelay(Math.min(interval, left))), undefined, { signal: over.signal }).catch(() => {})
    }
    over.abort()
    await logs
  }

  #append(folder: string, bytes: Uint8Array | string): Promise<void> {
    return appendFile(join(this.#folder, folder, 'consul.log'), bytes, { mode: 0o600 })
  }

  async #log(output: { folder: string }, signal: AbortSignal): Promise<void> {
    try {
      for await (const bytes of this.#client.agent.monitor({ level: 'DEBUG', signal })) {
        await this.#append(output.folder, bytes)
      }
    } catch (error) {
      if (!signal.aborted) this.#err(`[WARN] Log capture stopped early: ${(error as Error).message}`)
    }
  }
}

const seconds = () => Math.floor(Date.now() / 1000)

/** All files of the folder, below its name. */
async function* entries(folder: string): AsyncGenerator<NewTarEntry> {
  const found = await readdir(folder, { recursive: true, withFileTypes: true })
  for (const entry of found.filter((each) => each.isFile())) {
    const path = join(entry.parentPath, entry.name)
    yield privateTarEntry(join(basename(folder), relative(folder, path)), await readFile(path))
  }
}

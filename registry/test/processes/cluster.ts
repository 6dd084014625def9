/** Agents as real processes on loopback addresses of their own, as a user would start them. */

import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mentions } from '../../../test/mentions.ts'
import { until } from '../../../test/until.ts'
import { program } from './program.ts'
import { untilSaved } from './saved-state.ts'

export { program, until }

export interface Ended {
  code: number | null
  signal: NodeJS.Signals | null
}

type Facts = Parameters<typeof mentions> extends [unknown, ...infer Rest] ? Rest : never

export class Process {
  readonly child: ChildProcess
  readonly ended: Promise<Ended>
  output = ''
  #errors = ''
  /** The wait that precedes SIGKILL. */
  beforeKill: (() => Promise<void>) | undefined

  constructor(words: readonly string[], command = program, environment: Record<string, string> = {}, cwd?: string) {
    const env = { ...process.env, ...environment }
    this.child = spawn(command, words, { stdio: ['ignore', 'pipe', 'pipe'], env, ...(cwd && { cwd }) })
    const collect = (bytes: Buffer) => {
      this.output += bytes.toString()
    }
    this.child.stdout?.on('data', collect)
    this.child.stderr?.on('data', collect)
    this.child.stderr?.on('data', (bytes: Buffer) => {
      this.#errors += bytes.toString()
    })
    this.ended = new Promise((resolve) => this.child.once('close', (code, signal) => resolve({ code, signal })))
  }

  /** The last line of standard error, where an agent says why it cannot start. */
  get lastError(): string {
    return this.#errors.trimEnd().split('\n').at(-1) ?? ''
  }

  /** For an agent of a `Cluster`, SIGKILL first waits for `savedEverywhere()`. */
  async signal(name: NodeJS.Signals): Promise<Ended> {
    if (name === 'SIGKILL' && this.beforeKill !== undefined) await this.beforeKill()
    this.child.kill(name)
    return this.ended
  }

  /** Sends SIGKILL without waiting for votes and disks, for tests of a crash at any moment. */
  killNow(): Promise<Ended> {
    this.child.kill('SIGKILL')
    return this.ended
  }

  /** The lines so far that mention all facts, without their timestamps. */
  lines(...facts: Facts): string[] {
    const complete = this.output.split('\n').slice(0, -1)
    return complete
      .map((line) => line.replace(/^[\d\s/:.TZ-]*(?=\[[A-Z]+\])/, ''))
      .filter((line) => mentions(line, ...facts))
  }

  /** Waits for the first line that mentions all facts. */
  showsLine(...facts: Facts): Promise<string> {
    return this.#until(`a line with ${facts.join(' and ')}`, () => this.lines(...facts)[0])
  }

  shows(pattern: RegExp, within?: number): Promise<RegExpExecArray> {
    return this.#until(`${pattern}`, () => pattern.exec(this.output), within)
  }

  #until<T>(what: string, probe: () => T, within?: number): Promise<NonNullable<T>> {
    return until(what, probe, within).catch((error: Error) => {
      throw new Error(`${error.message}; the output:\n${this.output}`)
    })
  }
}

/** Runs a command to its end. */
export async function run(words: readonly string[], command = program, environment: Record<string, string> = {}) {
  const process = new Process(words, command, environment)
  const { code } = await process.ended
  return { code, output: process.output }
}

export class Host {
  readonly name: string
  /** The address that the agent listens on, and clients ask. */
  readonly address: string
  /** The address at which other agents reach it; differs from `address` behind a proxy. */
  readonly advertised: string
  readonly dataDir: string
  /** Arguments for every start. */
  words: readonly string[] = []
  /** An agent bundled into one file, which is started instead of these sources. */
  bundle: string | undefined
  process: Process | undefined
  /** Every process that `start` has made. */
  readonly processes: Process[] = []
  readonly #beforeKill: (() => Promise<void>) | undefined

  constructor(name: string, address: string, folder: string, advertised = address, beforeKill?: () => Promise<void>) {
    this.#beforeKill = beforeKill
    this.name = name
    this.address = address
    this.advertised = advertised
    this.dataDir = join(folder, name)
  }

  /** There is a process, stopped (SIGSTOP) or not. */
  get runs(): boolean {
    const child = this.process?.child
    return child !== undefined && child.exitCode === null && child.signalCode === null
  }

  start(...words: string[]): Process {
    const own = [`-node=${this.name}`, `-bind=${this.address}`, `-client=${this.address}`, `-data-dir=${this.dataDir}`]
    if (this.advertised !== this.address) own.push(`-advertise=${this.advertised}`)
    const all = ['agent', ...own, ...this.words, ...words]
    this.process = this.bundle === undefined ? new Process(all) : new Process([this.bundle, ...all], process.execPath)
    this.process.beforeKill = this.#beforeKill
    this.processes.push(this.process)
    return this.process
  }

  /** @throws what fetch says, or an error with status and body when the status is not 200 */
  async http(method: string, path: string, body?: string): Promise<Response> {
    const response = await fetch(`http://${this.address}:8500${path}`, {
      method,
      signal: AbortSignal.timeout(60_000),
      ...(body === undefined ? {} : { body }),
    })
    if (!response.ok) throw new Error(`${method} ${path} on ${this.name}: ${response.status} ${await response.text()}`)
    return response
  }

  async json<T>(path: string): Promise<T> {
    return (await (await this.http('GET', path)).json()) as T
  }

  put(key: string, value: string): Promise<Response> {
    return this.http('PUT', `/v1/kv/${key}`, value)
  }

  /** Undefined: no such key. */
  async get(key: string, query = ''): Promise<string | undefined> {
    const response = await fetch(`http://${this.address}:8500/v1/kv/${key}?raw${query}`, {
      signal: AbortSignal.timeout(60_000),
    })
    if (response.status === 404) return undefined
    if (!response.ok) throw new Error(`${response.status} ${await response.text()}`)
    return response.text()
  }

  leader(): Promise<string> {
    return this.json<string>('/v1/status/leader')
  }

  /** Names of members with that status: 1 alive, 3 left, 4 failed. */
  async members(status = 1): Promise<string[]> {
    const members = await this.json<{ Name: string; Status: number }[]>('/v1/agent/members')
    return members.filter(({ Status }) => Status === status).map(({ Name }) => Name)
  }

  async nodeId(): Promise<string> {
    return (await this.json<{ Config: { NodeID: string } }>('/v1/agent/self')).Config.NodeID
  }
}

/** The timeout for three processes to start on a busy machine. */
const startWithin = 45_000

/** The counter of loopback networks: each cluster of a run needs addresses of its own. */
const networks = { next: 0 }

/** Loopback addresses that are unused in this run. Long runs take a second network of 250, and more. */
export function freshAddresses(count: number): string[] {
  const run = process.pid % 60_000
  return Array.from({ length: count }, () => {
    const number = networks.next++
    const network = (Math.floor(run / 120) + Math.floor(number / 250)) % 250
    return `127.${1 + (run % 120)}.${network}.${2 + (number % 250)}`
  })
}

export class Cluster {
  readonly folder = mkdtempSync(join(tmpdir(), 'rollcall-test-'))
  readonly hosts: Host[]
  #saving: Promise<void> | undefined

  /** `proxied`: every host advertises an address beside its own, where nobody listens yet. */
  constructor(size: number, { proxied = false }: { proxied?: boolean } = {}) {
    const addresses = freshAddresses(proxied ? 2 * size : size)
    const beforeKill = () => this.savedEverywhere()
    this.hosts = Array.from(
      { length: size },
      (_, at) =>
        new Host(`host${at + 1}`, addresses[at]!, this.folder, addresses[at + (proxied ? size : 0)], beforeKill),
    )
  }

  host(number: number): Host {
    const host = this.hosts[number - 1]
    if (host === undefined) throw new Error(`there is no host ${number}`)
    return host
  }

  /** Starts the servers as the manual does: the first expects all, the others join it. Resolves when all vote and have saved. */
  async begin(servers: readonly Host[] = this.hosts): Promise<void> {
    const [first, ...others] = servers
    first?.start('-server', `-bootstrap-expect=${servers.length}`, '-dns-port=8600')
    await first?.process?.shows(/Log data will now stream/)
    for (const host of others) host.start('-server', `-join=${first?.advertised}`)
    await this.settled()
    await this.savedEverywhere()
  }

  /** Every host that runs knows the same leader and has it answer. */
  async settled(): Promise<Host> {
    const running = this.hosts.filter(({ runs }) => runs)
    return until(
      'one leader known to all',
      async () => {
        const leaders = await Promise.all(running.map((host) => host.leader()))
        if (leaders[0] === '' || leaders.some((leader) => leader !== leaders[0])) return undefined
        await running[0]?.get('settled', '&consistent')
        return this.hosts.find(({ advertised }) => `${advertised}:8300` === leaders[0])
      },
      startWithin,
    )
  }

  /** See `untilSaved`. Concurrent calls share one wait, so that hosts which are killed together end together. */
  savedEverywhere(): Promise<void> {
    this.#saving ??= untilSaved(this.hosts).finally(() => {
      this.#saving = undefined
    })
    return this.#saving
  }

  /** Replaces the folder, the addresses and the UUIDs of this run with placeholders, for snapshots. */
  portable(text: string): string {
    const nameOf = (address: string) => this.hosts.find((host) => host.address === address)?.name
    return text
      .replaceAll(this.folder, '<folder>')
      .replace(/\b127(\.\d+){3}/g, (address) => (nameOf(address) ? `<${nameOf(address)}>` : address))
      .replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, '<id>')
  }

  async end(): Promise<void> {
    await Promise.all(
      this.hosts.map(async ({ runs, process }) => {
        if (runs) await process?.killNow()
      }),
    )
    rmSync(this.folder, { recursive: true, force: true })
  }
}

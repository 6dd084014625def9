/** Single servers for `million.ts` and `growth.ts`: ours or Consul, each with a data directory of its own, filled over many connections. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { appendFileSync, readdirSync, readFileSync } from 'node:fs'
import { Agent, globalAgent } from 'node:http'
import { join } from 'node:path'
import { send } from './load.ts'

export const root = join(import.meta.dirname, '../..')

export interface BenchServer {
  name: string
  command: string
  host: string
  folder: string
  process: ChildProcess
}

/** @param words further arguments of the agent. @param env further variables of its environment */
export function startServer(
  server: Omit<BenchServer, 'process'>,
  { words = [], env = {} }: { words?: readonly string[]; env?: NodeJS.ProcessEnv } = {},
): BenchServer {
  const { name, command, host, folder } = server
  const own = ['agent', '-server', '-bootstrap', `-node=${name}`, `-data-dir=${join(folder, 'data')}`]
  const addresses = [`-bind=${host}`, `-client=${host}`, `-advertise=${host}`]
  const out = join(folder, 'log')
  const started = spawn(command, [...own, ...addresses, ...words], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, ...env },
  })
  for (const stream of [started.stdout, started.stderr]) {
    stream?.on('data', (bytes: Buffer) => appendFileSync(out, bytes))
  }
  return { ...server, process: started }
}

export async function killServer({ process: server }: BenchServer): Promise<void> {
  if (server.exitCode !== null || server.signalCode !== null) return
  const ended = new Promise((resolve) => server.once('exit', resolve))
  server.kill('SIGKILL')
  await ended
}

export function peerConsul(): string {
  const output = execFileSync(join(root, 'scripts/peer-consul.sh'), { encoding: 'utf8' })
  return output.trim().split('\n').at(-1) ?? ''
}

/** Waits until the condition holds. @returns seconds */
export async function secondsUntil(what: string, probe: () => Promise<boolean>): Promise<number> {
  const begun = performance.now()
  while (!(await probe().catch(() => false))) {
    if (performance.now() - begun > 180_000) throw new Error(`not within 180 s: ${what}`)
    await new Promise((again) => setTimeout(again, 5))
  }
  return (performance.now() - begun) / 1000
}

export async function leads(host: string): Promise<boolean> {
  const { text } = await send(globalAgent, host, 'GET', '/v1/status/leader')
  return text.startsWith('"') && text !== '""'
}

/** Processor time of all threads so far, in seconds. Linux counts nanoseconds here and only hundredths of a second in `stat`. */
export function processorSeconds({ process: { pid } }: Pick<BenchServer, 'process'>): number {
  const folder = `/proc/${pid}/task`
  const nanoseconds = readdirSync(folder).map((thread) =>
    Number(readFileSync(join(folder, thread, 'schedstat'), 'utf8').split(' ')[0]),
  )
  return nanoseconds.reduce((sum, each) => sum + each, 0) / 1e9
}

const connections = 16

/**
 * Puts bodies at a path over all connections, until all numbers from `first` to before `end` were in one, or `enough` returns true.
 * @param step numbers in one body. @returns seconds
 */
export async function putAll(
  host: string,
  path: string,
  { first = 0, end, step }: { first?: number; end: number; step: number },
  bodyFrom: (at: number) => string,
  enough: () => boolean = () => false,
): Promise<number> {
  const agent = new Agent({ keepAlive: true, maxSockets: connections })
  const begun = performance.now()
  let next = first
  const worker = async () => {
    while (next < end && !enough()) {
      const from = next
      next += step
      const { status, text } = await send(agent, host, 'PUT', path, bodyFrom(from))
      if (status !== 200) throw new Error(`PUT ${path} at ${host}: ${status} ${text.slice(0, 500)}`)
    }
  }
  await Promise.all(Array.from({ length: connections }, worker))
  agent.destroy()
  return (performance.now() - begun) / 1000
}

/** Operations that a transaction takes. */
export const perTransaction = 64
const valueBytes = 100

export const keyOf = (at: number) => `million/${String(at).padStart(7, '0')}`
/** A value of 100 bytes that differs for each key. */
export const textOf = (at: number, round: string) => `${round}${at} `.padEnd(valueBytes, 'v')

/** @returns the body of a transaction that sets the keys from `from`, and none from `end` */
export function keyTransaction(from: number, end: number, round: string): string {
  const operations: string[] = []
  for (let at = from; at < Math.min(from + perTransaction, end); at++) {
    const value = Buffer.from(textOf(at, round)).toString('base64')
    operations.push(`{"KV":{"Verb":"set","Key":"${keyOf(at)}","Value":"${value}"}}`)
  }
  return `[${operations.join(',')}]`
}

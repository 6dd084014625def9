/**
 * Load generators for `requests.ts`: wrk and dnsperf (`dns-load.ts`) if installed (Debian packages), else this process. Node is slower
 * than the servers it measures, so differences appear smaller than they are.
 */
import { execFile } from 'node:child_process'
import { accessSync, constants } from 'node:fs'
import { Agent, request } from 'node:http'
import { delimiter, join } from 'node:path'
import { promisify } from 'node:util'

const connections = 64
const keys = 1000
const valueBytes = 100

export interface Measured {
  answers: number
  /** Responses per second. */
  rate: number
  /** Milliseconds; NaN: the generator does not report it. */
  p99: number
}

export const run = promisify(execFile)

/** Sent with every request: that of `--peers access`. */
const token = process.env.BENCH_TOKEN
const tokenHeader: Record<string, string> = token === undefined ? {} : { 'X-Consul-Token': token }

export function isInstalled(program: string): boolean {
  return (process.env.PATH ?? '').split(delimiter).some((folder) => {
    try {
      accessSync(join(folder, program), constants.X_OK)
      return true
    } catch {
      return false
    }
  })
}

const wrk = isInstalled('wrk')

export const httpGenerator = wrk ? 'wrk' : 'Node'

/** PUTs of new values to 1,000 keys in turn, over 64 connections. */
export async function puts(host: string, seconds: number): Promise<Measured> {
  if (wrk) return byWrk(host, '', seconds, ['PUT', String(keys), String(valueBytes)])
  return byNode(host, seconds, (at) => ({
    method: 'PUT',
    path: `/v1/kv/bench/${at % keys}`,
    body: String(at).padStart(valueBytes, '0'),
  }))
}

/** GETs of one path over 64 connections. */
export function gets(host: string, path: string, seconds: number): Promise<Measured> {
  return wrk ? byWrk(host, path, seconds, []) : byNode(host, seconds, () => ({ method: 'GET', path }))
}

/** The same over TLS, port 8501; by wrk only. */
export async function secureGets(host: string, path: string, seconds: number): Promise<Measured> {
  if (!wrk) throw new Error('requests over TLS are sent by wrk; install it')
  return byWrk(host, path, seconds, [], `https://${host}:8501`)
}

export async function securePuts(host: string, seconds: number): Promise<Measured> {
  if (!wrk) throw new Error('requests over TLS are sent by wrk; install it')
  return byWrk(host, '', seconds, ['PUT', String(keys), String(valueBytes)], `https://${host}:8501`)
}

async function byWrk(
  host: string,
  path: string,
  seconds: number,
  words: string[],
  origin = `http://${host}:8500`,
): Promise<Measured> {
  const script = join(import.meta.dirname, 'wrk.lua')
  const headers = Object.entries(tokenHeader).flatMap(([name, value]) => ['-H', `${name}: ${value}`])
  const load = ['-t1', `-c${connections}`, `-d${seconds}s`, ...headers]
  const options = [...load, '-s', script, `${origin}${path}`, '--', ...words]
  const { stdout } = await run('wrk', options)
  const found = /requests (\d+) micros (\d+) p99 (\d+) failed (\d+)/.exec(stdout)
  if (found === null) throw new Error(`expected a line of results from wrk, received ${stdout}`)
  const [requests, micros, p99, failed] = found.slice(1).map(Number) as [number, number, number, number]
  if (failed > 0) throw new Error(`${failed} of ${requests} requests to ${host}${path} failed`)
  return { answers: requests, rate: (requests / micros) * 1e6, p99: p99 / 1000 }
}

type Sent = { method: string; path: string; body?: string }

async function byNode(host: string, seconds: number, sent: (at: number) => Sent): Promise<Measured> {
  const agent = new Agent({ keepAlive: true, maxSockets: connections })
  const measured = await closedLoop(connections, seconds, async (at) => {
    const each = sent(at)
    const { status, text } = await send(agent, host, each.method, each.path, each.body)
    if (status !== 200) throw new Error(`${each.method} ${each.path}: ${status} ${text}`)
  })
  agent.destroy()
  return measured
}

/** Closed-loop load: each client sends its next request after the response to the last one. */
export async function closedLoop(
  clients: number,
  seconds: number,
  one: (at: number) => Promise<void>,
): Promise<Measured> {
  const took: number[] = []
  const begun = performance.now()
  const end = begun + seconds * 1000
  let next = 0
  await Promise.all(
    Array.from({ length: clients }, async () => {
      for (let at = performance.now(); at < end;) {
        await one(next++)
        const now = performance.now()
        took.push(now - at)
        at = now
      }
    }),
  )
  took.sort((a, b) => a - b)
  return {
    answers: took.length,
    rate: (took.length / (performance.now() - begun)) * 1000,
    p99: took[Math.floor(took.length * 0.99)] ?? Number.NaN,
  }
}

export function send(
  agent: Agent,
  host: string,
  method: string,
  path: string,
  body?: string,
): Promise<{ status: number; text: string }> {
  return new Promise((resolve, reject) => {
    const sent = request({ agent, host, port: 8500, method, path, headers: tokenHeader }, (response) => {
      let text = ''
      response.setEncoding('utf8')
      response.on('data', (part: string) => {
        text += part
      })
      response.on('end', () => resolve({ status: response.statusCode ?? 0, text }))
    })
    sent.on('error', reject)
    sent.end(body)
  })
}

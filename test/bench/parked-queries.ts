/**
 * Parked blocking queries for `requests.ts`: ten thousand clients wait until something changes. Another client reads a key continuously,
 * from its own thread, so that its latency comes from the server and not from this process.
 */
import { readFileSync } from 'node:fs'
import { Agent } from 'node:http'
import { connect, type Socket } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import { send } from './load.ts'

export interface Parked {
  /** Time from the change to the last byte of the last response, in milliseconds. */
  answered: number
  /** The longest that the other client waited meanwhile, in milliseconds. */
  meanwhile: number
  /** The server's memory in MB, with all queries parked, and its peak while they were answered. */
  resident: number
  residentMost: number
}

const lastChunk = Buffer.from('0\r\n\r\n')

/** One connection that has sent one request. */
export class Waiting {
  readonly socket: Socket
  /** Resolves with the status line when the whole answer is there. */
  readonly answer: Promise<string>

  constructor(host: string, path: string, at: number) {
    // Use several source addresses: one has 28,000 ports, some of them in TIME_WAIT.
    this.socket = connect({ host, port: 8500, localAddress: `127.0.78.${1 + (at % 8)}` })
    this.socket.write(`GET ${path} HTTP/1.1\r\nHost: bench\r\n\r\n`)
    this.answer = new Promise((resolve, reject) => {
      let head = ''
      let left = Number.NaN
      this.socket.on('error', reject)
      this.socket.on('close', () => reject(new Error(`${host} closed the connection of a query that waits`)))
      this.socket.on('data', (bytes: Buffer) => {
        const headed = head.includes('\r\n\r\n')
        if (!headed) head += bytes.toString('latin1')
        const end = head.indexOf('\r\n\r\n')
        if (end < 0) return
        const length = headed ? undefined : /\r\ncontent-length: (\d+)/i.exec(head)?.[1]
        if (length !== undefined) left = Number(length) - (head.length - end - 4)
        else left -= bytes.length
        // Consul sends responses above 2 KB in chunks.
        if (left === 0 || (Number.isNaN(left) && bytes.subarray(-5).equals(lastChunk)))
          resolve(head.slice(0, head.indexOf('\r\n')))
      })
    })
    this.answer.catch(() => {})
  }
}

/** Opens the connections in batches, because a listener's backlog is short. @param settle wait afterwards, until all are parked */
export async function park(
  host: string,
  count: number,
  path: (at: number) => string,
  settle = 1500,
): Promise<Waiting[]> {
  const all: Waiting[] = []
  for (let at = 0; at < count; at++) {
    all.push(new Waiting(host, path(at), at))
    if (at % 100 === 99) await Promise.all(all.slice(-100).map(({ socket }) => connected(socket)))
  }
  // Behind everything that was sent before it.
  const agent = new Agent()
  await send(agent, host, 'GET', '/v1/status/leader')
  await pause(settle)
  return all
}

function connected(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    if (socket.connecting) socket.once('connect', () => resolve())
    else resolve()
  })
}

/** `count` queries for one service, and a change of it. @param pid the server's */
export async function parkedOnOne(host: string, pid: number, count: number, round: number): Promise<Parked> {
  const agent = new Agent({ keepAlive: true })
  const index = await indexOf(host, '/v1/health/service/web')
  const all = await park(host, count, () => `/v1/health/service/web?index=${index}&wait=300s`)
  const resident = memory(pid, 'VmRSS')
  const prober = new Prober(host)
  await prober.ready
  const begun = performance.now()
  const body = JSON.stringify({
    Node: 'node0',
    Address: '10.1.0.1',
    Check: { CheckID: 'up', Name: 'up', Status: 'passing', ServiceID: 'web0', Output: `round ${round}` },
  })
  void send(agent, host, 'PUT', '/v1/catalog/register', body)
  const answers = await Promise.all(all.map(({ answer }) => answer))
  const answered = performance.now() - begun
  const meanwhile = await prober.end()
  for (const { socket } of all) socket.destroy()
  agent.destroy()
  const bad = answers.find((line) => !line.startsWith('HTTP/1.1 200'))
  if (bad !== undefined) throw new Error(`a query that waited on ${host} was answered with ${bad}`)
  return { answered, meanwhile, resident, residentMost: memory(pid, 'VmHWM') }
}

/** `count` queries for as many keys, and a change of one. @returns how many were answered within a second, and resident MB */
export async function parkedOnMany(
  host: string,
  pid: number,
  count: number,
): Promise<{ woken: number; resident: number }> {
  const agent = new Agent({ keepAlive: true })
  for (let at = 0; at < count; at += 64) {
    const some = Array.from({ length: Math.min(64, count - at) }, (_, n) => ({
      KV: { Verb: 'set', Key: `parked/${at + n}`, Value: 'MQ==' },
    }))
    const { status, text } = await send(agent, host, 'PUT', '/v1/txn', JSON.stringify(some))
    if (status !== 200) throw new Error(`PUT /v1/txn at ${host}: ${status} ${text}`)
  }
  const index = await indexOf(host, `/v1/kv/parked/${count - 1}`)
  const all = await park(host, count, (at) => `/v1/kv/parked/${at}?index=${index}&wait=300s`)
  const resident = memory(pid, 'VmRSS')
  let woken = 0
  for (const { answer } of all) answer.then(() => woken++).catch(() => {})
  await send(agent, host, 'PUT', `/v1/kv/parked/${Math.floor(count / 2)}`, '2')
  await pause(1000)
  for (const { socket } of all) socket.destroy()
  agent.destroy()
  return { woken, resident }
}

export async function indexOf(host: string, path: string): Promise<string> {
  const response = await fetch(`http://${host}:8500${path}`)
  await response.text()
  const index = response.headers.get('X-Consul-Index')
  if (index === null) throw new Error(`GET ${path} at ${host}: ${response.status} without an index`)
  return index
}

/** proc(5), status: kB of 1,024 bytes. */
export function memory(pid: number, field: 'VmRSS' | 'VmHWM'): number {
  const kilobytes = new RegExp(`${field}:\\s+(\\d+) kB`).exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]
  return (Number(kilobytes) * 1024) / 1e6
}

/** Reads one key continuously, from its own thread. */
export class Prober {
  readonly #worker: Worker
  readonly ready: Promise<unknown>

  constructor(host: string) {
    this.#worker = new Worker(probing, { eval: true, workerData: host })
    this.ready = new Promise((resolve) => this.#worker.once('message', resolve))
  }

  /** @returns the longest wait for an answer, in milliseconds */
  async end(): Promise<number> {
    const longest = new Promise<number>((resolve) => this.#worker.once('message', resolve))
    this.#worker.postMessage('end')
    const found = await longest
    await this.#worker.terminate()
    return found
  }
}

const probing = `
const { parentPort, workerData } = require('node:worker_threads')
const socket = require('node:net').connect({ host: workerData, port: 8500, noDelay: true })
let asked = 0, longest = 0, asking = 0, over = false
const ask = () => { asked = performance.now(); socket.write('GET /v1/kv/bench/1?stale HTTP/1.1\\r\\nHost: probe\\r\\n\\r\\n') }
socket.on('data', () => {
  const took = performance.now() - asked
  asking++
  if (asking === 20) parentPort.postMessage('ready')
  if (asking > 20) longest = Math.max(longest, took)
  if (over) parentPort.postMessage(longest)
  else setTimeout(ask, 1)
})
parentPort.on('message', () => { over = true })
ask()
`

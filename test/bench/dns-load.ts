/**
 * DNS for `requests.ts`: load from dnsperf or from this process, a catalog of many services to query at random, and a bare echo
 * server, which shows the time that Node takes to receive and send a datagram.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { Agent } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import dnsPacket from 'dns-packet'
import { closedLoop, isInstalled, type Measured, run, send } from './load.ts'

const clients = 8
/** Lines of the file of queries, which dnsperf repeats. */
const lines = 50_000
/** Operations of a transaction. */
const perTransaction = 64

const dnsperf = isInstalled('dnsperf')
export const dnsGenerator = dnsperf ? 'dnsperf' : 'Node'

export type DnsType = 'A' | 'SRV'

/** Queries from 8 clients, for one name or for several at random. */
export function questions(host: string, names: string[], type: DnsType, seconds: number): Promise<Measured> {
  const asked =
    names.length === 1
      ? names
      : Array.from({ length: lines }, () => names[Math.floor(Math.random() * names.length)] ?? '')
  return dnsperf ? byDnsperf(host, asked, type, seconds) : byDatagrams(host, asked, type, seconds)
}

async function byDnsperf(host: string, names: string[], type: DnsType, seconds: number): Promise<Measured> {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-dnsperf-'))
  try {
    writeFileSync(join(folder, 'questions'), names.map((name) => `${name} ${type}\n`).join(''))
    const words = ['-s', host, '-p', '8600', '-d', join(folder, 'questions'), '-c', String(clients)]
    const { stdout } = await run('dnsperf', [...words, '-l', String(seconds)])
    const found = (what: string) => Number(new RegExp(`${what}:\\s+([\\d.]+)`).exec(stdout)?.[1])
    const answers = found('Queries completed')
    if (!(answers > 0) || !(found('Queries lost') < answers * 0.01)) {
      throw new Error(`expected answers, received ${stdout}`)
    }
    return { answers, rate: found('Queries per second'), p99: Number.NaN }
  } finally {
    rmSync(folder, { recursive: true })
  }
}

async function byDatagrams(host: string, names: string[], type: DnsType, seconds: number): Promise<Measured> {
  const client = new DatagramClient(host, type)
  const measured = await closedLoop(clients, seconds, (at) => client.ask(names[at % names.length] ?? '', at))
  client.close()
  return measured
}

/** Asks for each name once, from this process. */
export async function questionsOnce(host: string, names: readonly string[], type: DnsType): Promise<void> {
  const client = new DatagramClient(host, type)
  const left = names.entries()
  const next = async () => {
    for (const [at, name] of left) await client.ask(name, at)
  }
  await Promise.all(Array.from({ length: clients }, next))
  client.close()
}

class DatagramClient {
  readonly #socket = createSocket('udp4')
  readonly #waiting = new Map<number, () => void>()
  readonly #host: string
  readonly #type: DnsType

  constructor(host: string, type: DnsType) {
    this.#host = host
    this.#type = type
    this.#socket.on('message', (bytes) => {
      const id = bytes.readUInt16BE(0)
      this.#waiting.get(id)?.()
      this.#waiting.delete(id)
    })
  }

  /** @param at number of the query. A lost datagram counts as answered late. */
  ask(name: string, at: number): Promise<void> {
    const id = at & 0xffff
    return new Promise((resolve) => {
      const late = setTimeout(resolve, 1000)
      this.#waiting.set(id, () => {
        clearTimeout(late)
        resolve()
      })
      this.#socket.send(
        dnsPacket.encode({ type: 'query', id, questions: [{ type: this.#type, name }] }),
        8600,
        this.#host,
      )
    })
  }

  close(): void {
    this.#socket.close()
  }
}

export const manyName = (at: number) => `many-${at}.service.consul`

/** Registers this many services, each with an instance on each of the ten nodes of `web`. */
export async function registerMany(host: string, services: number): Promise<void> {
  const agent = new Agent({ keepAlive: true })
  const all = Array.from({ length: services * 10 }, (_, at) => {
    const service = `many-${Math.floor(at / 10)}`
    return { Service: { Verb: 'set', Node: `node${at % 10}`, Service: { Service: service, ID: service, Port: 8000 } } }
  })
  for (let from = 0; from < all.length; from += perTransaction) {
    const body = JSON.stringify(all.slice(from, from + perTransaction))
    const { status, text } = await send(agent, host, 'PUT', '/v1/txn', body)
    if (status !== 200) throw new Error(`PUT /v1/txn at ${host}: ${status} ${text}`)
  }
  agent.destroy()
}

/** Sends every datagram back as a reply, from a socket like the registry's: one address, and no lookups. */
const echoing = `
const socket = require('node:dgram').createSocket({ type: 'udp4', lookup: (address, _, found) => found(null, address, 4) })
socket.on('message', (packet, { port, address }) => {
  packet[2] |= 0x80
  socket.send(packet, port, address)
})
socket.bind(8600, process.argv[1], () => console.log('bound'))`

export async function startEcho(host: string): Promise<ChildProcess> {
  const echo = spawn(process.execPath, ['-e', echoing, host], { stdio: ['ignore', 'pipe', 'inherit'] })
  await once(echo.stdout, 'data')
  return echo
}

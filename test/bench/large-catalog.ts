/**
 * Large catalog for `requests.ts`: registers 5,000 services with 20 instances each (32 per transaction, the last thousands one by one),
 * lists and filters them, and then reads everything in turn while one instance changes every second.
 */
import { readFileSync } from 'node:fs'
import { Agent, get } from 'node:http'
import { send } from './load.ts'
import { memory } from './parked-queries.ts'

export interface Catalog {
  /** Seconds to register all but the last thousands, in transactions. */
  registered: number
  /** Rate of the last thousands, which are registered one by one. */
  registeredPerSecond: number
  /** The server's memory in MB, before and after the registrations. */
  empty: number
  resident: number
  /** Median milliseconds of each read when nothing changes. */
  quiet: Map<string, number>
  /**
   * For long responses, medians: milliseconds until the last byte, the longest that another client waited for a key meanwhile, and the
   * server's processor time, which does not depend on other load.
   */
  long: Map<string, { took: number; meanwhile: number; used: number }>
  /** Baseline: the longest read of one key within three seconds without other requests. */
  alone: number
  /** Time span from the first long answer to the last change, in milliseconds since 1970. */
  between: [begun: number, ended: number]
  /** The longest of any read while instances change, in milliseconds, and which one that was. */
  longest: number
  which: string
}

const instances = 20
/** Each node has the same number of instances, of different services. */
export const nodes = 1000
const connections = 32
/** A transaction takes 64 operations. */
export const perTransaction = 32
const oneByOne = 3200

/** Requests with long responses: about all instances, nodes or services. */
const longAnswers = [
  '/v1/health/state/any',
  `/v1/health/state/passing?filter=${encodeURIComponent('ServiceName == "service-7"')}`,
  '/v1/internal/ui/nodes',
  '/v1/internal/ui/services',
]

/** Milliseconds; Linux counts hundredths of a second. */
function processorTime(pid: number): number {
  const [user = 0, system = 0] = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .split(') ')[1]!
    .split(' ')
    .slice(11, 13)
    .map(Number)
  return (user + system) * 10
}

/** Discards the response body, so that this process does not become the bottleneck. */
function discarded(agent: Agent, host: string, path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const request = get({ agent, host, port: 8500, path }, (response) => {
      response.once('end', resolve).once('error', reject).resume()
    })
    request.once('error', reject)
  })
}

export const serviceOf = (at: number) => `service-${at}`

export function registration(at: number, services: number, output: string) {
  const service = at % services
  const node = at % nodes
  const id = `${serviceOf(service)}-${Math.floor(at / services)}`
  return {
    Node: `node-${node}`,
    Address: `10.${1 + (node >> 8)}.0.${node & 255}`,
    Service: {
      Service: serviceOf(service),
      ID: id,
      Port: 10_000 + (at % 20_000),
      Tags: ['http', `v${at % 3}`],
      Meta: { version: `1.${at % 10}` },
    },
    Check: { CheckID: `service:${id}`, Name: 'alive', Status: 'passing', ServiceID: id, Output: output },
  }
}

/** @param from number of the first instance in the transaction */
export function transaction(from: number, services: number): string {
  const all = Array.from({ length: perTransaction }, (_, at) => registration(from + at, services, ''))
  const operations = all.flatMap(({ Node, Service, Check }) => [
    { Service: { Verb: 'set', Node, Service } },
    { Check: { Verb: 'set', Check: { Node, ...Check } } },
  ])
  return JSON.stringify(operations)
}

export async function largeCatalog(host: string, pid: number, services: number, seconds: number): Promise<Catalog> {
  const agent = new Agent({ keepAlive: true, maxSockets: connections })
  const change = async (path: string, body: string) => {
    const { status, text } = await send(agent, host, 'PUT', path, body)
    if (status !== 200) throw new Error(`PUT ${path} at ${host}: ${status} ${text}`)
  }
  const put = (at: number, output: string) =>
    change('/v1/catalog/register', JSON.stringify(registration(at, services, output)))
  /** Acts on the numbers from `next` to `end`, on all connections. */
  const each = async (end: number, step: number, act: (at: number) => Promise<void>) => {
    const begun = performance.now()
    const run = async () => {
      while (next < end) {
        const at = next
        next += step
        await act(at)
      }
    }
    await Promise.all(Array.from({ length: connections }, run))
    return (performance.now() - begun) / 1000
  }
  const empty = memory(pid, 'VmRSS')
  let next = 0
  await each(nodes, 1, (at) => {
    const { Node, Address } = registration(at, services, '')
    return change('/v1/catalog/register', JSON.stringify({ Node, Address }))
  })
  next = 0
  const all = services * instances
  const many = Math.max(0, all - oneByOne)
  const registered = await each(many - (many % perTransaction), perTransaction, (at) =>
    change('/v1/txn', transaction(at, services)),
  )
  const left = all - next
  const registeredPerSecond = left / (await each(all, 1, (at) => put(at, '')))
  const resident = memory(pid, 'VmRSS')

  const reads = new Map([
    ['GET /v1/catalog/services', () => '/v1/catalog/services'],
    ['GET /v1/health/service?passing', (round: number) => `/v1/health/service/${serviceOf(round % services)}?passing`],
    [
      'GET /v1/health/service?filter',
      (round: number) =>
        `/v1/health/service/${serviceOf(round % services)}?filter=${encodeURIComponent('"v1" in Service.Tags and Service.Meta.version != "1.3"')}`,
    ],
    ['GET /v1/catalog/nodes?filter', () => `/v1/catalog/nodes?filter=${encodeURIComponent('Node matches "-77$"')}`],
    ['GET /v1/kv', () => '/v1/kv/bench/1'],
  ])
  const one = new Agent({ keepAlive: true, maxSockets: 1 })
  const took = async (path: string) => {
    const asked = performance.now()
    const { status, text } = await send(one, host, 'GET', path)
    if (status !== 200) throw new Error(`GET ${path} at ${host}: ${status} ${text}`)
    return performance.now() - asked
  }
  const quiet = new Map<string, number>()
  for (const [name, path] of reads) {
    const all: number[] = []
    for (let round = 0; round < 21; round++) all.push(await took(path(round * 7)))
    quiet.set(name, all.toSorted((a, b) => a - b)[10] ?? Number.NaN)
  }

  const long: Catalog['long'] = new Map()
  let alone = 0
  for (const end = performance.now() + 3000; performance.now() < end;) {
    alone = Math.max(alone, await took('/v1/kv/bench/1'))
    await new Promise((again) => setTimeout(again, 1))
  }
  const another = new Agent({ keepAlive: true, maxSockets: 1 })
  const begun = Date.now()
  for (const path of longAnswers) {
    const rounds: { took: number; meanwhile: number }[] = []
    const usedBefore = processorTime(pid)
    for (let round = 0; round < 5; round++) {
      let over = false
      let meanwhile = 0
      const begun = performance.now()
      const whole = discarded(another, host, path).finally(() => {
        over = true
      })
      while (!over) {
        meanwhile = Math.max(meanwhile, await took('/v1/kv/bench/1'))
        await new Promise((again) => setTimeout(again, 1))
      }
      await whole
      rounds.push({ took: performance.now() - begun, meanwhile })
    }
    const middle = (of: 'took' | 'meanwhile') =>
      rounds.map((each) => each[of]).toSorted((a, b) => a - b)[2] ?? Number.NaN
    const used = (processorTime(pid) - usedBefore) / rounds.length
    long.set(`GET ${path}`, { took: middle('took'), meanwhile: middle('meanwhile'), used })
  }
  another.destroy()

  let longest = 0
  let which = ''
  let changes = 0
  const changed: Promise<void>[] = []
  const changing = setInterval(() => changed.push(put(changes * 7919, `change ${changes++}`)), 1000)
  const end = performance.now() + seconds * 1000
  for (let round = 0; performance.now() < end; round++) {
    for (const [name, path] of reads) {
      const each = await took(path(round))
      if (each > longest) {
        longest = each
        which = name
      }
    }
  }
  clearInterval(changing)
  await Promise.all(changed)
  const between: Catalog['between'] = [begun, Date.now()]
  agent.destroy()
  one.destroy()
  return { registered, registeredPerSecond, empty, resident, quiet, alone, long, between, longest, which }
}

/**
 * Compares the answers of two servers. Generated ids get common names, their addresses count as equal, and indexes are
 * compared by their order.
 */
import { formerText, shortenedText } from '../conformance/later/later-answers.ts'
import type { Made } from './words.ts'

export interface Side {
  status: number
  headers: Headers
  text: string
}

const uuid = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g
/** References in requests to a created id or a seen index, counted back from the newest. */
const idReference = /<s(\d+)>/g
const indexReference = /"?<i(\d+)>"?/g

type Both<T> = readonly [theirs: T, ours: T]

export class Alike {
  readonly #addresses: Both<string>
  readonly #first: Both<number>
  readonly #common: readonly (readonly [name: string, value: string])[]
  readonly #ids: Both<string>[] = []
  /** Pairs of indexes that mean the same, sorted by Consul's. */
  readonly #indexes: Both<number>[] = []
  /** The last answer to each question. */
  readonly #answers = new Map<string, { indexes: Both<number>; answer: string }>()

  /**
   * @param first the index from which on both had the same calls
   * @param common values that mean the same on both sides, by their reference in requests
   */
  constructor(addresses: Both<string>, first: Both<number>, common: Record<string, string>) {
    this.#addresses = addresses
    this.#first = first
    this.#indexes.push(first)
    this.#common = Object.entries(common)
  }

  /** A request with the ids and indexes of one side. */
  worded({ method, path, body }: Made, side: 0 | 1): Made {
    return { method, path: this.#worded(path, side), ...(body !== undefined && { body: this.#worded(body, side) }) }
  }

  #worded(text: string, side: 0 | 1): string {
    const named = this.#common.reduce((all, [name, value]) => all.replaceAll(name, value), text)
    return named
      .replace(
        idReference,
        (_, back: string) => fromEnd(this.#ids, back)?.[side] ?? 'dddddddd-0000-0000-0000-000000000000',
      )
      .replace(indexReference, (_, back: string) => String(fromEnd(this.#indexes, back)?.[side] ?? 0))
  }

  /** How the answers to a call differ; undefined: they do not. */
  difference(call: Made, original: Side, answer: Side): string | undefined {
    // Later Consuls treat an id that is no UUID as one that no session has.
    if (call.path.startsWith('/v1/session/') && original.text.startsWith('failed session lookup: index error: ')) {
      const said = `${answer.status} ${answer.text}`
      return /^(200 \[\]|200 true|404 Session id '.*' not found)$/.test(said) ? undefined : `no session is ${said}`
    }
    const theirs = { ...original, text: shortenedText(call.path, original.text) }
    const ours = { ...answer, text: formerText(call.path, answer.text) }
    // A missing row is a 404 in later Consuls, with the same message.
    const isLater = theirs.status === 500 && ours.status === 404 && theirs.text === ours.text
    if (theirs.status !== ours.status && !isLater) return `status ${theirs.status} is ${ours.status}`
    const made = [theirs, ours].map(({ text }) => /^\{"ID":"([^"]+)"\}$/.exec(text)?.[1])
    if (made[0] !== undefined && made[1] !== undefined) this.#ids.push([made[0], made[1]])
    for (const name of headers) {
      const [one, other] = [theirs.headers.get(name), ours.headers.get(name)]
      if (one !== other) return `${name} ${one} is ${other}`
    }
    const read = [this.#read(call, theirs, 0), this.#read(call, ours, 1)] as const
    if (read[0].text !== read[1].text) return `${read[0].text} is ${read[1].text}`
    for (const [at, index] of read[0].indexes.entries()) {
      const wrong = this.#same(index, read[1].indexes[at] ?? 0)
      if (wrong !== undefined) return `index ${at + 1} in the answer: ${wrong}`
    }
    const wrong = this.#moved(call, [indexOf(theirs), indexOf(ours)], `${ours.status} ${ours.text}`)
    return wrong && `X-Consul-Index: ${wrong}`
  }

  /**
   * For keys and sessions, both answers have the index of the same moment. For the catalog, Consul's index moves more
   * often than the answer; ours moves whenever the answer does, and never when Consul's stays.
   */
  #moved({ method, path }: Made, indexes: Both<number>, answer: string): string | undefined {
    const [theirs, ours] = indexes
    if (method !== 'GET' || theirs === 0 || ours === 0) return theirs === ours ? undefined : `${theirs} is ${ours}`
    // One tombstone stands for a whole recursive deletion, and ours is of another key of it.
    const emptyPrefix = answer.startsWith('404') && /[?&](recurse|keys)/.test(path)
    if (/^\/v1\/(kv|session)\//.test(path) && !emptyPrefix) return this.#same(theirs, ours)
    const before = this.#answers.get(path)
    this.#answers.set(path, { indexes, answer })
    if (before === undefined) return undefined
    const moves = [theirs - before.indexes[0], ours - before.indexes[1]]
    if (answer !== before.answer && moves[1]! <= 0) return `ours moves by ${moves[1]} when the answer is another`
    // A new node wakes the queries that wait for its checks.
    if (path.startsWith('/v1/health/node/')) return undefined
    if (moves[0] === 0 && moves[1] !== 0) return `ours moves by ${moves[1]}, Consul's stays`
    return undefined
  }

  /** The answer without each side's own values, and the indexes in it. */
  #read({ path }: Made, { text, headers }: Side, side: 0 | 1): { text: string; indexes: number[] } {
    const named = text.replaceAll(this.#addresses[side], 'ADDRESS').replace(uuid, (id) => {
      const number = this.#ids.findIndex((pair) => pair[side] === id)
      return number < 0 ? id : `<id ${number}>`
    })
    const indexes: number[] = []
    const taken = (_: string, before: string, index: string) => {
      indexes.push(Number(index))
      return `${before}#`
    }
    const json = headers.get('Content-Type') === 'application/json'
    return {
      text: (json ? inOrder(path, named) : named)
        .replace(/((?:Create|Modify)Index":|modify index )(\d+)/g, taken)
        .replace(/# != \d+/g, '# != #'),
      indexes,
    }
  }

  /** Checks that both indexes are of the same moment, and in order with all seen before. */
  #same(theirs: number, ours: number): string | undefined {
    if (theirs < this.#first[0] && ours < this.#first[1] && theirs * ours > 0) return undefined
    if (theirs === 0 || ours === 0) return theirs === ours ? undefined : `${theirs} is ${ours}`
    const wrong = this.#indexes.find(([one, other]) => Math.sign(one - theirs) !== Math.sign(other - ours))
    if (wrong !== undefined) return `${theirs} is ${ours}, but ${wrong[0]} was ${wrong[1]}`
    if (this.#indexes.some(([one]) => one === theirs)) return undefined
    this.#indexes.push([theirs, ours])
    this.#indexes.sort(([one], [two]) => one - two)
    return undefined
  }
}

const headers = [
  'Content-Type',
  'X-Consul-Knownleader',
  'X-Consul-Effective-Consistency',
  'X-Consul-Reason',
  'Allow',
  'Vary',
]

function fromEnd<T>(all: readonly T[], back: string): T | undefined {
  return all.length === 0 ? undefined : all[all.length - 1 - (Number(back) % all.length)]
}

/** The index of an answer; 0: none. */
function indexOf({ headers }: Side): number {
  return Number(headers.get('X-Consul-Index') ?? 0)
}

/** The checks of a service of the agent are in Consul in any order. */
function withSortedChecks(json: string): string {
  const byId = (one: { CheckID: string }, other: { CheckID: string }) => (one.CheckID < other.CheckID ? -1 : 1)
  return JSON.stringify(
    JSON.parse(json, (key, value) => (key === 'Checks' && value !== null ? value.sort(byId) : value)),
  )
}

/**
 * Sessions are listed in the order of their ids, which each side has its own of, and the tags of all services in Consul in
 * any order. Hashes are functions of our own.
 */
function inOrder(path: string, json: string): string {
  if (path.startsWith('/v1/catalog/services'))
    return json.replace(/[^[\]]+(?=\])/g, (tags) => tags.split(',').sort().join())
  if (path.startsWith('/v1/agent/health/')) return withSortedChecks(json)
  const hidden = json.replace(/"ContentHash":"[0-9a-f]+"/g, '"ContentHash":""')
  if (!hidden.startsWith('[{"ID":"<id ')) return hidden
  const rows = hidden.slice(1, -1).split(/,(?=\{"ID":"<id )/)
  return `[${rows.sort().join()}]`
}

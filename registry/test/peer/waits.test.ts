/**
 * Blocking queries wait at a real Consul and at ours, while both get the same random writes. After each write:
 * - a wait of ours has ended if its answer is another one now;
 * - a wait of ours has ended if Consul's has, but for `needlessEnds`;
 * - the index of a folder has moved if Consul's has.
 *
 * No clock decides. Ours runs in this process, so its waits are known to have begun and ended. A wait that Consul ends late counts
 * as not ended, which asks less of ours. One that it begins late may look ended, so such a difference is printed, and counts when it comes again.
 *
 * `WRITES=10000 PROPERTIES=7` makes more writes, or others; `scripts/soak.sh waits` does. `CONSUL` names another binary of Consul.
 */
import assert from 'node:assert/strict'
import { request } from 'node:http'
import { text } from 'node:stream/consumers'
import * as fc from 'fast-check'
import { SingleNode, settle } from '../api/single-node.ts'
import { consulBinary, PeerConsul } from './consul.ts'
import { nearWrite, waitingReads } from './waits.ts'
import { get, type Made, put } from './words.ts'

const writes = Number(process.env.WRITES ?? 100)
/** The mean number of writes in a sequence. */
const usual = 20
const repetitions = 3

interface Answer {
  status: number
  index: number
  text: string
}

/** The effect of a write on one read at one server. */
interface Effect {
  /** The answer before the write. */
  answer: Answer
  hasEnded: boolean
  hasMoved: boolean
  hasChanged: boolean
}

/** A wait that only Consul has ended. */
interface LoneEnd {
  path: string
  answer: Answer
  /** The keys before the write. */
  keys: string[]
  changedKeys: string[]
  hasCatalogChanged: boolean
}

/** Waits that Consul may end with the answer that the client has already, and ours do not. No client can rely on these. */
const needlessEnds: Record<string, (end: LoneEnd) => boolean> = {
  // Consul 1.8 ends it for keys nearby, 1.14 does not.
  'a missing key': ({ path }) => /^\/v1\/kv\/[^?]*$/.test(path),
  // Consul ends it if its tree of keys happens to be split or joined there.
  'an empty folder, when no key among those nearest to it changes': ({ path, keys, changedKeys }) => {
    const folder = /^\/v1\/kv\/(.*)\?/.exec(path)?.[1]
    if (folder === undefined) return false
    const nearest = (some: string[]) => Math.max(0, ...some.map((key) => commonLength(key, folder)))
    return nearest(changedKeys) < Math.max(nearest(keys), folder.slice(0, -1).indexOf('/') + 1)
  },
  // Consul 1.8 only.
  'the catalog, when a write changes no row': ({ path, hasCatalogChanged }) =>
    /^\/v1\/(catalog|health|internal)\//.test(path) && !hasCatalogChanged,
  'no sessions, when others begin or end': ({ path, answer }) =>
    /\/session\/(info|node)\//.test(path) && answer.text === '[]',
  'a service without instances': ({ path, answer }) => path.includes('/service/') && answer.text === '[]',
  'some nodes or checks, when other rows change': ({ path }) =>
    /\/(node|node-services|checks|state)\/|\/(nodes|services)\?node-meta/.test(path),
}

describe('waits beside a real Consul', () => {
  let peer: PeerConsul | undefined

  before(async function () {
    const binary = process.env.CONSUL ?? consulBinary()
    if (binary === undefined) {
      console.log('      skipped: scripts/peer-consul.sh brings the Consul to compare with')
      return this.skip()
    }
    const settings = 'limits { http_max_conns_per_client = 0 }\ndisable_update_check = true'
    peer = await PeerConsul.start(binary, 'golden', ['-disable-host-node-id', `-hcl=${settings}`])
  })
  after(() => peer?.stop())

  it(`end when Consul's end, for about ${writes} random writes`, async () => {
    const counts = new Map<string, number>()
    const count = (what: string) => counts.set(what, (counts.get(what) ?? 0) + 1)
    let number = 0
    const sequences = fc.array(nearWrite, { minLength: 1, maxLength: 2 * usual, size: 'max' })
    const property = fc.property(fc.noBias(sequences), async (sequence) => {
      const differences: string[] = []
      while (differences.length < repetitions) {
        const difference = await firstDifference(peer!, `k${++number}`, sequence, count)
        if (difference === undefined) return
        console.log(`      repeating the writes after a difference: ${difference}`)
        differences.push(difference)
      }
      if (new Set(differences).size === 1) assert.fail(differences[0])
    })
    await fc.assert(property, { numRuns: Math.ceil(writes / usual) })
    const lines = [...counts].map(([what, times]) => `${what}: ${times}`).sort()
    if (process.env.WRITES !== undefined) console.log(lines.join('\n'))
    // Waits that never end are alike, too.
    for (const kind of ['kv', 'catalog', 'health', 'session']) assert.ok(counts.has(`both end: ${kind}`), lines.join())
  })
})

async function firstDifference(
  peer: PeerConsul,
  top: string,
  sequence: Made[],
  count: (what: string) => void,
): Promise<string | undefined> {
  const node = new SingleNode()
  const theirs = new Server(top, overHttp(peer))
  const ours = new Server(top, inProcess(node))
  const pairs = () => new Map(node.store.kvWithPrefix('').value.map(({ key, modifyIndex }) => [key, modifyIndex]))
  try {
    await Promise.all([theirs.clear(), ours.clear()])
    for (const [step, write] of sequence.entries()) {
      const before = pairs()
      const effects = await Promise.all([theirs.write(write), ours.write(write)])
      const after = pairs()
      const change = {
        keys: [...before.keys()],
        changedKeys: [...before.keys(), ...after.keys()].filter((key) => before.get(key) !== after.get(key)),
        hasCatalogChanged: effects[1][waitingReads.indexOf('/v1/internal/ui/nodes')]!.hasMoved,
      }
      const named = effects.map((all) => servicesOfChecks(all[waitingReads.indexOf('/v1/health/state/any')]!.answer))
      for (const [at, read] of waitingReads.entries()) {
        const [consul, own] = [effects[0][at]!, effects[1][at]!]
        // Some answers with 404 have no index to wait with.
        if (own.answer.index === 0) continue
        const say = (what: string) => `${read} after write ${step + 1}: ${what}`
        if (own.hasChanged && !own.hasEnded) assert.fail(say('the answer is another, but the wait goes on'))
        if (/\?(recurse|keys)/.test(read) && consul.hasMoved && !own.hasMoved) return say("only Consul's index moves")
        if (own.hasEnded) count(consul.hasEnded ? `both end: ${read.split('/')[2]}` : `only ours ends: ${read}`)
        if (own.hasEnded || !consul.hasEnded) continue
        // Consul keeps the former name and tags of an instance in its checks, and ends waits for that name.
        if (named[0] !== named[1] && /^\/v1\/(health|internal)\//.test(read)) continue
        const end = { ...change, path: ours.worded(read), answer: own.answer }
        const needless = Object.keys(needlessEnds).find((name) => needlessEnds[name]!(end))
        if (needless === undefined || consul.hasChanged) return say("only Consul's wait ends")
        count(`only Consul's ends: ${needless}`)
      }
    }
    return undefined
  } finally {
    theirs.abandonWaits()
    ours.abandonWaits()
  }
}

/** How a server is asked. */
interface Transport {
  ask(made: Made): Promise<Answer>
  /** Resolves when the request is sent. */
  beginWait(path: string, signal: AbortSignal, onEnd: () => void): Promise<void>
  /** Lets the server do what it has to for the requests so far. */
  catchUp(): Promise<unknown>
}

interface Wait {
  path: string
  /** The last one before the wait began. */
  answer: Answer
  hasEnded: boolean
  abandonment: AbortController
  /** The answer after the last write. */
  latest?: Answer
}

/** One server, with a wait for each of `waitingReads`. */
class Server {
  readonly #transport: Transport
  readonly #names: Record<string, string>
  #waits: Wait[] = []

  constructor(top: string, transport: Transport) {
    const unknown = 'dddddddd-0000-0000-0000-000000000000'
    this.#names = { '<k>': top, '<s>': unknown, '<q>': unknown }
    this.#transport = transport
  }

  worded(text: string): string {
    return text.replace(/<[ksq]>/g, (name) => this.#names[name]!)
  }

  /** Removes what earlier sequences left. Both then have the deletion of a tree above all folders. */
  async clear(): Promise<void> {
    const { ask } = this.#transport
    const ids = async (path: string) =>
      (JSON.parse((await ask(get(path))).text) as { ID: string }[]).map(({ ID }) => ID)
    await ask(put('/v1/kv/first'))
    await ask({ method: 'DELETE', path: '/v1/kv/?recurse' })
    for (const Node of ['n1', 'n2']) await ask(put('/v1/catalog/deregister', JSON.stringify({ Node })))
    for (const id of await ids('/v1/query')) await ask({ method: 'DELETE', path: `/v1/query/${id}` })
    for (const id of await ids('/v1/session/list')) await ask(put(`/v1/session/destroy/${id}`))
  }

  /** @returns its effect on each of `waitingReads` */
  async write({ method, path, body }: Made): Promise<Effect[]> {
    const { ask, catchUp } = this.#transport
    this.#waits = await Promise.all(waitingReads.map((read, at) => this.#wait(this.worded(read), this.#waits[at])))
    await catchUp()
    const { text } = await ask({ method, path: this.worded(path), ...(body && { body: this.worded(body) }) })
    const id = /^\{"ID":"([^"]+)"\}$/.exec(text)?.[1]
    if (id !== undefined) this.#names[path === '/v1/query' ? '<q>' : '<s>'] = id
    const answers = await Promise.all(this.#waits.map(({ path }) => ask(get(path))))
    await catchUp()
    return this.#waits.map((wait, at) => {
      const [before, after] = [wait.answer, answers[at]!]
      wait.latest = after
      const hasChanged = content(before) !== content(after)
      const hasMoved = after.index > before.index
      if (after.index !== before.index || hasChanged) wait.abandonment.abort()
      // With the same index and answer, its time was over.
      return { answer: before, hasEnded: wait.hasEnded && (hasMoved || hasChanged), hasMoved, hasChanged }
    })
  }

  abandonWaits(): void {
    for (const { abandonment } of this.#waits) abandonment.abort()
  }

  /** The former wait, if it goes on with the current index; else a new one. */
  async #wait(path: string, former: Wait | undefined): Promise<Wait> {
    if (former?.path === path && !former.hasEnded && !former.abandonment.signal.aborted) return former
    former?.abandonment.abort()
    const answer = (former?.path === path && former.latest) || (await this.#transport.ask(get(path)))
    const wait = { path, answer, hasEnded: false, abandonment: new AbortController() }
    const blocking = `${path}${path.includes('?') ? '&' : '?'}index=${answer.index}&wait=1m`
    await this.#transport.beginWait(blocking, wait.abandonment.signal, () => {
      wait.hasEnded = true
    })
    return wait
  }
}

function overHttp(peer: PeerConsul): Transport {
  const ask = async ({ method, path, body }: Made) => answerOf(await peer.request(method, path, body))
  return {
    ask,
    beginWait: (path, signal, onEnd) =>
      new Promise((resolve, reject) => {
        const onResponse = (response: NodeJS.ReadableStream) => text(response).then(onEnd, () => {})
        request(`http://${peer.address}${path}`, { signal }, onResponse).on('error', reject).end(resolve)
      }),
    catchUp: () => ask(get('/v1/catalog/nodes?consistent')),
  }
}

function inProcess(node: SingleNode): Transport {
  return {
    ask: async ({ method, path, body }) => answerOf(await node.request(method, path, body)),
    beginWait: async (path, signal, onEnd) => void node.fetch(path, { signal }).then(onEnd),
    catchUp: settle,
  }
}

function answerOf({ status, headers, text }: { status: number; headers: Headers; text: string }): Answer {
  return { status, index: Number(headers.get('X-Consul-Index')), text }
}

/** Without indexes, and in any order: Consul has none for tags and for the services of its page. */
function content({ status, text }: Answer): string {
  return `${status} ${text
    .replace(/Index":\d+/g, '')
    .split(/[[\]{},]/)
    .sort()}`
}

function servicesOfChecks({ text }: Answer): string {
  return String(text.match(/"ServiceName":"\w+"(,"ServiceTags":\["\w+")?/g))
}

function commonLength(one: string, other: string): number {
  let length = 0
  while (length < one.length && one[length] === other[length]) length++
  return length
}

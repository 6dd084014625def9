/**
 * Clients of a cluster whose hosts are replaced one after the other. At each host that is up one writes, one reads, one follows a
 * key, and one asks DNS; a few contend for a lock. They write down what a client must never see. Each asks the agent of its own
 * host, as programs do, and waits while that host is down.
 */
import { createSocket } from 'node:dgram'
import { Agent } from 'node:http'
import { decode, encode, RECURSION_DESIRED } from 'dns-packet'
import { type Answer, ask } from '../../registry/test/processes/clients.ts'
import type { Host } from '../../registry/test/processes/cluster.ts'

export interface Findings {
  /** The longest time without an acknowledged write at a host that stayed up, in milliseconds. */
  pause: number
  /** Where the longest pause was, and after how many milliseconds of the upgrade it ended. */
  pauseAt: string
  /** The longest that a default read took at a host that stayed up, in milliseconds. */
  longestRead: number
  acknowledged: number
  /** Acknowledged writes that a host does not have at the end. */
  lost: string[]
  /** Requests with an error or without an answer, counted by message; also those that a stopping agent had taken. */
  failed: Map<string, number>
  /** How often two clients held the lock at once. */
  doubleLocks: number
  dnsQueries: number
  /** DNS queries without the right answer, counted by the result instead. */
  dnsFailed: Map<string, number>
  /** Hosts where the last change of a key was not seen. */
  missedChange: string[]
}

/** `stopping`: the agent got a signal, and still takes requests. */
type State = 'up' | 'stopping' | 'down'

const pausesBetween = { write: 10, read: 25, dns: 20, lock: 30, change: 100 }
const patience = 15_000
const dnsPatience = 2_000
const lockTtl = 10_000
const lockClients = 2

export class UpgradeClients {
  readonly findings: Findings = {
    pause: 0,
    pauseAt: '',
    longestRead: 0,
    acknowledged: 0,
    lost: [],
    failed: new Map(),
    doubleLocks: 0,
    dnsQueries: 0,
    dnsFailed: new Map(),
    missedChange: [],
  }
  readonly #hosts: readonly Host[]
  readonly #states: Map<Host, State>
  /** The hosts that were stopped, in that order. */
  #stops: readonly Host[] = []
  readonly #acknowledged = new Map<string, string>()
  readonly #latest = new Map<Host, string>()
  readonly #writtenAt = new Map<Host, number>()
  readonly #seen = new Map<Host, string>()
  readonly #agent = new Agent({ keepAlive: true })
  #running: Promise<unknown>[] = []
  readonly #startedAt = performance.now()
  #isEnding = false
  /** The deadline by which the last change must have been seen. */
  #endsAt = Number.POSITIVE_INFINITY
  #change = 0
  #lock: { client: string; until: number } | undefined

  /** Every host has a service of its own, named after it. */
  constructor(hosts: readonly Host[]) {
    this.#hosts = hosts
    this.#states = new Map(hosts.map((host) => [host, 'up']))
  }

  start(): void {
    for (const host of this.#hosts) {
      this.#writtenAt.set(host, performance.now())
      this.#running.push(
        this.#repeat(host, pausesBetween.write, (count) => this.#write(host, count)),
        this.#repeat(host, pausesBetween.read, (count) => this.#read(host, count)),
        this.#repeat(host, pausesBetween.dns, () => this.#query(host)),
        this.#watch(host),
      )
    }
    for (let at = 0; at < lockClients; at++) this.#running.push(this.#contend(`client${at}`))
    this.#running.push(this.#changeKey())
  }

  /** Call it before the host's agent gets its signal. */
  stopping(host: Host): void {
    this.#measurePause(host)
    this.#states.set(host, 'stopping')
    this.#stops = [...this.#stops, host]
  }

  /** The host's agent serves again. */
  serving(host: Host): void {
    this.#writtenAt.set(host, performance.now())
    this.#states.set(host, 'up')
  }

  /** Ends all clients, and reads back at every host what was written. */
  async end(): Promise<Findings> {
    for (const host of this.#hosts) if (this.#isUp(host)) this.#measurePause(host)
    this.#isEnding = true
    this.#endsAt = performance.now() + patience
    await Promise.all(this.#running)
    this.#agent.destroy()
    for (const host of this.#hosts) {
      if (this.#seen.get(host) !== 'last') this.findings.missedChange.push(host.name)
      const pairs = await host.json<{ Key: string; Value: string }[]>('/v1/kv/upgrade/written/?recurse')
      const found = new Map(pairs.map(({ Key, Value }) => [Key, Buffer.from(Value, 'base64').toString()]))
      for (const [key, value] of this.#acknowledged) {
        if (found.get(key) !== value) this.findings.lost.push(`${key} at ${host.name}`)
      }
    }
    return this.findings
  }

  /** Ends all clients without a look at what they found. */
  abandon(): void {
    this.#isEnding = true
    this.#endsAt = 0
    this.#agent.destroy()
  }

  #isUp(host: Host): boolean {
    return this.#states.get(host) === 'up'
  }

  async #repeat(host: Host, pause: number, act: (count: number) => Promise<void>): Promise<void> {
    for (let count = 0; !this.#isEnding; count++) {
      if (this.#states.get(host) !== 'down') await act(count)
      await after(this.#states.get(host) === 'down' ? 10 : pause)
    }
  }

  /** Undefined without the expected answer, which is noted unless that host is down. */
  async #ask(
    host: Host,
    method: string,
    path: string,
    body?: string,
  ): Promise<(Answer & { kind: 'answer' }) | undefined> {
    const answer = await ask({ host, agent: this.#agent, patience }, method, path, body)
    if (answer.kind === 'answer' && (answer.status === 200 || answer.status === 404)) return answer
    const state = this.#states.get(host)
    // Nothing listens there any more.
    if (answer.kind === 'never' && state !== 'up') this.#states.set(host, 'down')
    else if (state !== 'down') {
      const what = answer.kind === 'answer' ? `${answer.status} ${answer.text.trim()}` : `no answer: ${answer.reason}`
      const kind = path.replace(/^\/v1\/(\w+).*/, '$1')
      count(this.findings.failed, `${method} ${kind} at a ${state === 'up' ? 'running' : 'stopping'} agent: ${what}`)
    }
    return undefined
  }

  async #write(host: Host, nth: number): Promise<void> {
    const key = `upgrade/written/${host.name}/${nth}`
    const value = `${host.name}.${nth}`
    if ((await this.#ask(host, 'PUT', `/v1/kv/${key}`, value)) === undefined) return
    this.#acknowledged.set(key, value)
    this.#latest.set(host, key)
    this.findings.acknowledged++
    this.#measurePause(host)
  }

  #measurePause(host: Host): void {
    const now = performance.now()
    const pause = Math.round(now - (this.#writtenAt.get(host) ?? now))
    this.#writtenAt.set(host, now)
    if (!this.#isUp(host) || pause <= this.findings.pause) return
    this.findings.pause = pause
    this.findings.pauseAt = `${host.name}, ${Math.round(now - this.#startedAt)} ms`
  }

  /** In turns a read of the last acknowledged write, whichever host took it, and a stale read. */
  async #read(host: Host, nth: number): Promise<void> {
    const writer = this.#hosts[nth % this.#hosts.length] as Host
    const key = this.#latest.get(writer)
    if (key === undefined) return
    const isStale = nth % 2 === 0
    const { length } = this.#stops
    const asked = performance.now()
    const answer = await this.#ask(host, 'GET', `/v1/kv/${key}?raw${isStale ? '&stale' : ''}`)
    if (answer !== undefined && !isStale && this.#isUp(host) && !this.#stops.slice(length).includes(host)) {
      this.findings.longestRead = Math.max(this.findings.longestRead, Math.round(performance.now() - asked))
    }
    if (answer !== undefined && !isStale && answer.text !== this.#acknowledged.get(key)) {
      count(this.findings.failed, 'a default read did not have an acknowledged write')
    }
  }

  async #watch(host: Host): Promise<void> {
    let index = 0
    while (!this.#isEnding || (this.#seen.get(host) !== 'last' && performance.now() < this.#endsAt)) {
      const path = `/v1/kv/upgrade/change?raw&index=${index}&wait=2s`
      const answer = this.#states.get(host) === 'down' ? undefined : await this.#ask(host, 'GET', path)
      if (answer === undefined) {
        index = 0
        await after(10)
        continue
      }
      index = answer.index
      this.#seen.set(host, answer.text)
    }
  }

  async #changeKey(): Promise<void> {
    while (!this.#isEnding) {
      const host = this.#anyHost()
      await this.#ask(host, 'PUT', '/v1/kv/upgrade/change', `${this.#change++}`)
      await after(pausesBetween.change)
    }
    await this.#ask(this.#anyHost(), 'PUT', '/v1/kv/upgrade/change', 'last')
  }

  #anyHost(): Host {
    const up = this.#hosts.filter((host) => this.#isUp(host))
    return up[Math.floor(Math.random() * up.length)] as Host
  }

  /** Takes the lock, holds it for a moment, and gives it back, each at any host that is up. */
  async #contend(client: string): Promise<void> {
    let session: { id: string; renewedAt: number } | undefined
    while (!this.#isEnding) {
      await after(pausesBetween.lock)
      const asked = performance.now()
      if (session === undefined) {
        const body = JSON.stringify({ TTL: `${lockTtl}ms`, LockDelay: '0s', NodeChecks: [] })
        const created = await this.#ask(this.#anyHost(), 'PUT', '/v1/session/create', body)
        if (created !== undefined) session = { id: JSON.parse(created.text).ID, renewedAt: asked }
        continue
      }
      const renewed = await this.#ask(this.#anyHost(), 'PUT', `/v1/session/renew/${session.id}`)
      if (renewed?.status === 404) {
        if (asked - session.renewedAt < lockTtl) {
          count(
            this.findings.failed,
            `a session was gone ${Math.round(asked - session.renewedAt)} ms after it was renewed`,
          )
        }
        session = undefined
        continue
      }
      if (renewed !== undefined) session.renewedAt = asked
      const acquired = await this.#ask(this.#anyHost(), 'PUT', `/v1/kv/upgrade/lock?acquire=${session.id}`, client)
      if (acquired?.text.trim() !== 'true') continue
      if (this.#lock !== undefined && this.#lock.client !== client && this.#lock.until > performance.now()) {
        this.findings.doubleLocks++
      }
      this.#lock = { client, until: session.renewedAt + lockTtl }
      await after(pausesBetween.lock)
      if (this.#lock.client === client) this.#lock = undefined
      await this.#ask(this.#anyHost(), 'PUT', `/v1/kv/upgrade/lock?release=${session.id}`, client)
    }
  }

  /** Asks for the service of a host that is up. */
  async #query(host: Host): Promise<void> {
    const other = this.#anyHost()
    const stops = this.#stops
    if (!this.#isUp(host)) return
    const found = await addressOf(host, `${other.name}.service.consul`)
    // The host may be up again by now.
    const hasStopped = this.#stops.slice(stops.length).some((each) => each === host || each === other)
    if (hasStopped) return
    this.findings.dnsQueries++
    if (found !== other.address) count(this.findings.dnsFailed, found)
  }
}

function after(millis: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, millis))
}

function count(counts: Map<string, number>, what: string): void {
  counts.set(what, (counts.get(what) ?? 0) + 1)
}

/** The addresses that DNS answers over UDP, or what came instead. One attempt: a resolver's second one would hide a lost answer. */
function addressOf(host: Host, name: string): Promise<string> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4')
    const end = (found: string) => {
      clearTimeout(timer)
      socket.close()
      resolve(found)
    }
    const timer = setTimeout(() => end('no answer'), dnsPatience)
    socket.once('error', ({ message }) => end(message))
    socket.once('message', (bytes) => {
      const { answers = [], flags = 0 } = decode(bytes)
      const addresses = answers.flatMap((answer) => (answer.type === 'A' ? [answer.data] : []))
      end(addresses.length === 0 ? `no address, code ${flags & 15}` : addresses.join(' '))
    })
    const id = Math.floor(Math.random() * 65_536)
    const query = encode({ type: 'query', id, flags: RECURSION_DESIRED, questions: [{ type: 'A', name }] })
    socket.send(query, 8600, host.address)
  })
}

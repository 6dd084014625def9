/**
 * Network partitions: repeatedly cuts off one of three hosts and heals it, while observers on all hosts write, read and poll the
 * agents. Checks that the three agree again, that no term has two leaders, and that no acknowledged write is lost.
 */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Observation, Read, State, Write } from './cluster-observer.ts'
import { addresses, type HostName, type Hosts, names, patience, root } from './hosts.ts'

/**
 * A leader's lease lasts 120 ms. So a host that was cut off longer ago than this must
 * not answer default or consistent reads.
 */
const leaseOver = 1_000
const clock = () => Number(process.hrtime.bigint() / 1000n) / 1000

interface Partition {
  host: HostName
  /** The host was the leader when it was cut off. */
  led: boolean
  from: number
  to: number
}

export interface PartitionRound extends Partition {
  /** In seconds: duration of the partition; time until the other two had a leader; time from healing until all agreed. */
  lasted: number
  leaderless: number
  agreed: number
  /** Time of the last default or consistent read that the host answered, in ms after it was cut off; 0: none. */
  lastRead: number
}

export interface Figures {
  rounds: PartitionRound[]
  acknowledged: number
  reads: number
  terms: number
}

/** @throws AssertionError in the first round that violates a guarantee */
export async function partitionAndHeal(
  hosts: Hosts,
  count: number,
  say: (line: string) => void = () => {},
): Promise<Figures> {
  const observers = new ClusterObservers(hosts)
  const rounds: PartitionRound[] = []
  try {
    await observers.agreed(0)
    for (let round = 0; round < count; round++) {
      rounds.push(await observers.round(round))
      say(roundLine(round, rounds.at(-1) as PartitionRound))
    }
    await observers.end()
    observers.expectFresh()
    const acknowledged = observers.expectAllWritten()
    return { rounds, acknowledged, reads: observers.reads, terms: observers.terms }
  } finally {
    await observers.end()
  }
}

function roundLine(round: number, { host, led, lasted, leaderless, agreed, lastRead }: PartitionRound): string {
  const who = `${host}, ${led ? 'the leader' : 'a follower'},`
  const reads = lastRead === 0 ? 'answered no read' : `answered its last read ${Math.round(lastRead)} ms after`
  const elected = led ? `; the others had a leader after ${leaderless.toFixed(2)} s` : ''
  return (
    `round ${round + 1}: ${who} cut off for ${lasted.toFixed(1)} s and ${reads}${elected}; ` +
    `all agreed ${agreed.toFixed(2)} s after it was healed`
  )
}

class ClusterObservers {
  readonly #hosts: Hosts
  readonly #children: ChildProcess[] = []
  readonly #ended: Promise<unknown>[] = []
  readonly #latest = new Map<HostName, State>()
  readonly #writes = new Map<HostName, Write[]>(names.map((name) => [name, []]))
  readonly #leaders = new Map<number, HostName>()
  readonly #partitions: Partition[] = []
  readonly #reads: Read[] = []
  #lastRead = new Map<HostName, number>()
  #violation: string | undefined
  #stderr = ''

  constructor(hosts: Hosts) {
    this.#hosts = hosts
    for (const name of names) {
      const words = [
        process.execPath,
        join(root, 'test/docker/cluster-observer.ts'),
        name,
        names.join(),
        'http://127.0.0.1:8500',
      ]
      const child = spawn(join(root, 'scripts/hosts.sh'), ['run', name, '--', ...words], {
        env: { ...process.env, ROLLCALL_HOSTS: hosts.set },
        stdio: ['pipe', 'pipe', 'pipe'],
      })
      child.stderr.on('data', (bytes) => {
        this.#stderr += bytes
      })
      createInterface(child.stdout).on('line', (line) => this.#record(JSON.parse(line) as Observation))
      this.#children.push(child)
      this.#ended.push(once(child, 'close'))
    }
  }

  get terms(): number {
    return this.#leaders.size
  }

  get reads(): number {
    return this.#reads.length
  }

  async round(round: number): Promise<PartitionRound> {
    const [state] = this.#latest.values()
    const leader = names.find((name) => state?.leader === `${addresses[name]}:8300`)
    assert.ok(leader !== undefined, 'somebody leads between two rounds')
    const followers = names.filter((name) => name !== leader)
    const led = round % 2 === 0
    const host = led ? leader : (followers[Math.floor(round / 2) % 2] as HostName)
    const others = names.filter((name) => name !== host)
    this.#lastRead.delete(host)
    this.#hosts.hosts('cut', host)
    const partition: Partition = { host, led, from: clock(), to: Number.POSITIVE_INFINITY }
    this.#partitions.push(partition)
    const states = () => others.map((name) => this.#latest.get(name) as State)
    await this.#until(`${others} have a leader without ${host}`, () =>
      states().every(
        (each) => each.from > partition.from && others.some((o) => each.leader === `${addresses[o]}:8300`),
      ),
    )
    const leaderless = led ? (Math.max(...states().map(({ to }) => to)) - partition.from) / 1000 : 0
    await this.#until('long enough to be noticed', () => clock() - partition.from > 1_500)
    // Three durations: too short for a failed member; long enough for that; longer than gossip still goes to failed members.
    if (round % 5 !== 2) {
      await this.#until(`${others} hold ${host} for failed, and it holds them`, () => {
        const alone = this.#latest.get(host) as State
        return states().every(({ failed }) => failed.includes(host)) && others.every((o) => alone.failed.includes(o))
      })
    }
    if (round % 10 === 4) await this.#until('forty seconds more', () => clock() - partition.from > 45_000)
    // Taken before the script, which goes on for a while after the cable is in again.
    partition.to = clock()
    this.#hosts.hosts('heal', host)
    const agreed = (await this.agreed(partition.to)) / 1000
    const lasted = (partition.to - partition.from) / 1000
    return {
      ...partition,
      lasted,
      leaderless,
      agreed,
      lastRead: Math.max(0, (this.#lastRead.get(host) ?? 0) - partition.from),
    }
  }

  /** Waits until all three report three alive members, one leader, and all commits applied. @returns ms since `since` */
  async agreed(since: number): Promise<number> {
    let wanted = 0
    let at = 0
    await this.#until('the three agree', () => {
      const states = names.flatMap((name) => this.#latest.get(name) ?? [])
      if (states.length < names.length || states.some(({ from }) => from < since)) return false
      // The highest commit index when all hosts have reported for the first time.
      if (wanted === 0) wanted = Math.max(...states.map(({ commit }) => commit))
      at = Math.max(...states.map(({ to }) => to)) - since
      const [first] = states as [State]
      return states.every(
        ({ alive, leader, term, applied }) =>
          alive.join() === names.join() &&
          leader !== '' &&
          leader === first.leader &&
          term === first.term &&
          applied >= wanted,
      )
    })
    return at
  }

  /** Asserts that every host returns all acknowledged writes. @returns their number */
  expectAllWritten(): number {
    let count = 0
    for (const [host, writes] of this.#writes) {
      const done = writes.filter((write) => write.done)
      assert.ok(done.length > 0, `nothing was written through ${host}`)
      for (const asked of names) {
        const keys = new Set(this.#hosts.get<string[]>(asked, `/v1/kv/cuts/${host}/?keys&consistent`))
        const lost = done.filter(({ n }) => !keys.has(`cuts/${host}/${n}`)).map(({ n }) => n)
        assert.deepEqual(lost, [], `writes through ${host} that were acknowledged and are not on ${asked}`)
      }
      count += done.length
    }
    return count
  }

  async end(): Promise<void> {
    for (const child of this.#children) child.stdin?.end()
    await Promise.all(this.#ended)
  }

  #record(seen: Observation): void {
    if (seen.type === 'write') this.#writes.get(seen.host as HostName)?.push(seen)
    else if (seen.type === 'read') this.#checkRead(seen)
    else {
      this.#latest.set(seen.host as HostName, seen)
      if (seen.role !== 'Leader') return
      const other = this.#leaders.get(seen.term)
      if (other !== undefined && other !== seen.host) {
        this.#violation ??= `${other} and ${seen.host} both led in term ${seen.term}`
      }
      this.#leaders.set(seen.term, seen.host as HostName)
    }
  }

  /**
   * Asserts that each read returned at least the last write acknowledged before it began. Call it after all observers have ended:
   * lines of different hosts arrive in any order.
   */
  expectFresh(): void {
    for (const { host, mode, of, n, from } of this.#reads) {
      const newest = this.#writes.get(of as HostName)?.findLast((write) => write.done && write.to < from)?.n ?? 0
      assert.ok(n >= newest, `a ${mode} read on ${host} of what ${of} wrote said ${n} after ${newest} was written`)
    }
  }

  #checkRead(read: Read): void {
    this.#reads.push(read)
    const { host, mode, from, to } = read
    const partition = this.#partitions.at(-1)
    if (partition === undefined || partition.host !== host || to < partition.from || to > partition.to) return
    this.#lastRead.set(host as HostName, Math.max(this.#lastRead.get(host as HostName) ?? 0, to))
    if (from > partition.from + leaseOver) {
      this.#violation ??= `${host} answered a ${mode} read ${Math.round(from - partition.from)} ms after it was cut off`
    }
  }

  async #until(what: string, condition: () => boolean): Promise<void> {
    const deadline = clock() + patience * 1000
    for (;;) {
      if (this.#violation !== undefined) assert.fail(this.#violation)
      if (condition()) return
      if (clock() > deadline) {
        const states = names.map((name) => JSON.stringify(this.#latest.get(name))).join('\n')
        assert.fail(`not so within ${patience} s: ${what}\n${states}\n${this.#stderr}`)
      }
      await new Promise((resolve) => setTimeout(resolve, 20))
    }
  }
}

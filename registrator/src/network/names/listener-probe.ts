/** Finds out whether containers reach the DNS listener, by asking it from Rollcall's own containers. */
import type { Millis } from 'registry/model'
import type { Log } from '../../log.ts'

interface ListenerProbeOptions {
  /** Whether the listener replied. Undefined if no container could try. */
  attempt: () => Promise<boolean | undefined>
  onChange: () => void
  log: Log
  now: () => Millis
}

const pauses = { reachable: 30_000, doubtful: 5_000 }
/** This many attempts must fail before the listener counts as blocked: on a busy host, a single reply may be late. */
const missesMin = 2

export class ListenerProbe {
  readonly #options: ListenerProbeOptions
  #verdict: 'reachable' | 'blocked' | undefined
  #dueAt: Millis = 0
  #misses = 0

  constructor(options: ListenerProbeOptions) {
    this.#options = options
  }

  get verdict(): 'reachable' | 'blocked' | undefined {
    return this.#verdict
  }

  /** Makes an attempt if one is due. Never rejects. */
  async run(): Promise<void> {
    const { attempt, onChange, log, now } = this.#options
    if (now() < this.#dueAt) return
    this.#dueAt = Number.POSITIVE_INFINITY
    const hasReplied = await attempt().catch(() => undefined)
    this.#dueAt = now() + pauses[hasReplied ? 'reachable' : 'doubtful']
    if (hasReplied === undefined) return
    this.#misses = hasReplied ? 0 : this.#misses + 1
    const verdict = hasReplied ? 'reachable' : this.#misses >= missesMin ? 'blocked' : this.#verdict
    if (verdict === this.#verdict) return
    this.#verdict = verdict
    if (verdict === 'blocked')
      log('warn', 'containers get no response from the DNS listener; check whether a firewall blocks its port')
    onChange()
  }
}

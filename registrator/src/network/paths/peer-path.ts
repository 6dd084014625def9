/**
 * The state machine that keeps one peer on the best path that works. It yields actions, and receives the time and their results. Pure.
 *
 * Only the peer's endpoint changes. The two hosts need not agree on a path, because WireGuard answers to the source of the last valid
 * packet. Both hosts run this machine, so at least one of them notices a path that fails in one direction.
 */
import type { Millis } from 'registry/model'
import type { NetworkPath } from 'registry/network-paths'
import type { TunnelPeer } from '../kernel-state.ts'

export type Action =
  | { type: 'pause'; duration: Millis }
  /** Ends with the answer, or else after the timeout. */
  | { type: 'probe'; timeout: Millis }
  | { type: 'read' }
  /** A new peer starts a handshake immediately. WireGuard alone waits 15 seconds for a peer that has lost its session. */
  | { type: 'recreate'; endpoint: string }
  /** Drops the packets from `previous` for `trialDuration`, sets the endpoint, and reads the peer. */
  | { type: 'startTrial'; endpoint: string; previous: string }
  | { type: 'cancelTrial'; previous: string }

type PeerReading = Pick<TunnelPeer, 'endpoint' | 'received'>

export interface ActionResult {
  /** A monotonic clock. */
  now: Millis
  isAnswered?: boolean
  /** Undefined if the tunnel lacks the peer, or if the action does not read. */
  peer?: PeerReading | undefined
}

export interface PeerView {
  /** The endpoints that may work now, the best first. */
  candidates(): string[]
  pathOf(endpoint: string): NetworkPath
  /** Only this host tries better paths, so that two trials never overlap. */
  hasLowerSubnet(): boolean
  onChange(path: NetworkPath): void
}

type Steps<Result = void> = Generator<Action, Result, ActionResult>

/** Shorter than the UDP timeout of any router, so the probes also keep NAT mappings open. */
const probeInterval: Millis = 2_000
const probeTimeout: Millis = 1_000
/** Two repeated probes last longer than `probeInterval`, so a probe of the peer arrives meanwhile if the path works. */
const repeatTimeout: Millis = 1_500
/** `filtered` is for a peer that answers no probes. WireGuard acknowledges them with a keep-alive after 10 seconds. */
const missesMax = { usual: 3, filtered: 9 }
/** A timeout that fires this late shows that this host is overloaded. */
const overloadDelay: Millis = 500
const downAfter: Millis = 10_000
/** After this much silence, each path gets more time, so that a host that is switched off costs few processes. */
const slowSearchAfter: Millis = 60_000
export const trialDuration: Millis = 2_000
const trialProbeTimeout: Millis = 250
const trialPauses = { min: 5_000, max: 300_000 }
/** A path that has worked this long resets the pause between trials. */
const stableAfter: Millis = 60_000
/** A relayed peer that has been on the LAN for this long has failed two trials. */
const lanUnusedAfter: Millis = 30_000
const handshakeRequestLength = 148

const ranks: Record<NetworkPath['kind'], number> = { lan: 0, direct: 1, relay: 2, down: 3 }

export class PeerPath {
  readonly #view: PeerView
  #now: Millis = 0
  #probedAt: Millis = 0
  #path: NetworkPath | undefined
  #changedAt: Millis = 0
  #lanUnusedSince: Millis | undefined
  #isSilent = false
  #peer: PeerReading | undefined
  #isReadingStale = false
  /** How many more checks may pass on traffic alone before the peer counts as one that answers no probes. */
  #probeCredit = 0
  #trial = { at: 0, pause: trialPauses.min, known: [] as string[] }

  /** @param reported the path that an earlier process has reported, which stands until the first result */
  constructor(view: PeerView, reported?: NetworkPath) {
    this.#view = view
    this.#path = reported
    if (reported?.kind === 'relay' && reported.isOnLan) this.#lanUnusedSince = -Infinity
  }

  get path(): NetworkPath | undefined {
    return this.#path
  }

  /** True as soon as the path has failed, which is before the path is reported as down. */
  get isSilent(): boolean {
    return this.#isSilent
  }

  /** The other host may have moved the tunnel. The endpoint may be out of date, so it only causes a reading. */
  noteEndpoint(endpoint: string | undefined): void {
    if (endpoint !== this.#peer?.endpoint) this.#isReadingStale = true
  }

  *run(): Steps<never> {
    yield* this.#read()
    this.#changedAt = this.#now
    // Starts the ARP lookups.
    this.#view.candidates()
    for (;;) {
      const checkedAt = this.#now
      if (!(yield* this.#check())) yield* this.#search(checkedAt)
      if (this.#isReadingStale) yield* this.#read()
      this.#reportEndpoint()
      if (this.#view.hasLowerSubnet()) yield* this.#tryBetterPaths()
      yield* this.#do({ type: 'pause', duration: Math.max(0, this.#probedAt + probeInterval - this.#now) })
    }
  }

  /** The peer's kernel limits its answers to about one a second, which the health check also uses. Other packets then prove the path. */
  *#check(): Steps<boolean> {
    if (yield* this.#probe(probeTimeout)) return true
    const before = yield* this.#read()
    if (before === 0) return false
    const endpoint = this.#peer?.endpoint
    for (let misses = 1; misses < missesMax[this.#probeCredit > 0 ? 'usual' : 'filtered'];) {
      this.#isReadingStale = true
      if (yield* this.#probe(repeatTimeout)) return true
      misses += this.#now - this.#probedAt > repeatTimeout + overloadDelay ? 0.25 : 1
    }
    if (hasTraffic(before, yield* this.#read())) {
      this.#probeCredit--
      return true
    }
    // The peer has noticed the failure first, and its handshake on another path is in progress.
    return this.#peer?.endpoint !== endpoint && (yield* this.#connect(undefined, 1, []))
  }

  /** Tries the paths in turn, the failed path last, until the peer answers or connects by itself. */
  *#search(silentSince: Millis): Steps {
    this.#isSilent = true
    this.#lanUnusedSince = undefined
    let tried = this.#peer?.received ? [this.#peer.endpoint] : []
    for (;;) {
      const candidates = this.#view.candidates()
      tried = candidates.filter((each) => tried.includes(each))
      if (tried.length === candidates.length) {
        tried = []
        if (this.#now - silentSince >= downAfter) this.#reportDown()
      }
      const endpoint = candidates.find((each) => !tried.includes(each))
      tried.push(endpoint)
      // Handshakes that cross each other both fail, so the two hosts must not stay in step.
      const probes = (this.#now - silentSince < slowSearchAfter ? 2 : 10) + (this.#view.hasLowerSubnet() ? 0 : 1)
      if (yield* this.#connect(endpoint, probes, candidates)) break
      const haveCrossed = endpoint !== undefined && endpoint === this.#peer?.endpoint && this.#peer.received > 0
      if (haveCrossed && (yield* this.#connect(endpoint, probes, candidates))) break
    }
    this.#isSilent = false
  }

  /** Without an endpoint, only waits for the peer. Gives up early if a path appears that is not among the candidates. */
  *#connect(endpoint: string | undefined, probes: number, candidates: readonly string[]): Steps<boolean> {
    const before = endpoint === undefined ? (this.#peer?.received ?? 0) : 0
    if (endpoint !== undefined) yield* this.#do({ type: 'recreate', endpoint })
    let isAnswered = false
    for (let sent = 0; sent < probes && !isAnswered; sent++) {
      isAnswered = yield* this.#probe(probeTimeout)
      if (this.#view.candidates().some((each) => !candidates.includes(each))) break
    }
    return hasTraffic(before, yield* this.#read()) || isAnswered
  }

  *#tryBetterPaths(): Steps {
    const trial = this.#trial
    const better = this.#betterEndpoints()
    if (better.length === 0) {
      if (this.#now - this.#changedAt >= stableAfter) trial.known = []
      trial.at = this.#now + trial.pause
      return
    }
    if (better.some((each) => !trial.known.includes(each))) {
      this.#trial = { at: this.#now + trialPauses.min, pause: trialPauses.min, known: better }
      return
    }
    if (this.#now < trial.at) return
    yield* this.#read()
    for (const endpoint of this.#betterEndpoints()) if (yield* this.#tryPath(endpoint)) break
    this.#reportEndpoint()
    // Also after a success, so that a path that keeps failing is tried less and less often.
    trial.pause = Math.min(2 * trial.pause, trialPauses.max)
    trial.at = this.#now + trial.pause
  }

  #betterEndpoints(): string[] {
    const rankOf = (endpoint: string) => ranks[this.#view.pathOf(endpoint).kind]
    const current = this.#peer?.endpoint
    if (current === undefined || rankOf(current) === ranks.lan) return []
    return this.#view.candidates().filter((each) => rankOf(each) < rankOf(current))
  }

  /** Packets that are still on the previous path would move both hosts back to that path, so this host drops them. */
  *#tryPath(endpoint: string): Steps<boolean> {
    const previous = this.#peer?.endpoint
    if (previous === undefined) return false
    const before = (yield* this.#do({ type: 'startTrial', endpoint, previous })).peer?.received ?? 0
    const works =
      (yield* this.#probe(trialProbeTimeout)) ||
      (yield* this.#probe(trialProbeTimeout)) ||
      hasTraffic(before, yield* this.#read())
    yield* this.#do(works ? { type: 'pause', duration: trialDuration / 4 } : { type: 'cancelTrial', previous })
    // The other host follows the last packet that it receives.
    yield* this.#probe(probeTimeout)
    if (works) yield* this.#do({ type: 'pause', duration: trialDuration })
    yield* this.#read()
    return works
  }

  #reportEndpoint(): void {
    if (this.#peer?.endpoint === undefined) return
    const path = this.#view.pathOf(this.#peer.endpoint)
    const hasUnusedLan =
      path.kind === 'relay' && this.#view.candidates().some((each) => this.#view.pathOf(each).kind === 'lan')
    this.#lanUnusedSince = hasUnusedLan ? (this.#lanUnusedSince ?? this.#now) : undefined
    const isOnLan = hasUnusedLan && this.#now - (this.#lanUnusedSince as Millis) >= lanUnusedAfter
    this.#report(isOnLan ? { ...path, isOnLan } : path)
  }

  #reportDown(): void {
    this.#report({
      kind: 'down',
      address: this.#path !== undefined && 'address' in this.#path ? this.#path.address : '',
    })
  }

  #report(path: NetworkPath): void {
    if (JSON.stringify(path) === JSON.stringify(this.#path)) return
    this.#path = path
    this.#changedAt = this.#now
    this.#view.onChange(path)
  }

  *#probe(timeout: Millis): Steps<boolean> {
    this.#probedAt = this.#now
    const { isAnswered = false } = yield* this.#do({ type: 'probe', timeout })
    if (isAnswered) this.#probeCredit = 3
    return isAnswered
  }

  /** @returns the number of bytes received from the peer */
  *#read(): Steps<number> {
    this.#isReadingStale = false
    this.#peer = (yield* this.#do({ type: 'read' })).peer
    return this.#peer?.received ?? 0
  }

  *#do(action: Action): Steps<ActionResult> {
    const result = yield action
    this.#now = result.now
    return result
  }
}

/** Handshake requests alone do not count: a peer sends them when it receives nothing. */
const hasTraffic = (before: number, after: number): boolean =>
  after > before && (after - before) % handshakeRequestLength !== 0

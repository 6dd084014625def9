/**
 * Chooses the port from which datagrams to a member leave. A member that answers only over connections may be behind a firewall. Its host
 * may also have a stale entry of connection tracking, which leads datagrams from our port to a container that is gone. Each datagram renews
 * the entry, so it never ends. Datagrams from another port do not match it: after a loss they leave from the spare port, and the other way round.
 */
import type { SourcePort } from '../io/io.ts'
import type { Address, Millis } from '../model.ts'

/** How long each port is tried while the loss lasts. Linux drops an entry 120 s after its last datagram. */
const turnDuration: Millis = 150_000

interface Turn {
  port: SourcePort
  until: Millis
  /** No datagram has got through since the turn began. */
  isLossy: boolean
}

export class SourcePorts {
  readonly #turns = new Map<string, Turn>()

  /** Datagrams to this address are lost. Returns whether the port changes: for the first time in this loss, or again. */
  onLoss(address: Address, now: Millis): 'first' | 'again' | undefined {
    const last = this.#turns.get(keyOf(address))
    if (last?.isLossy === true && now < last.until) return undefined
    for (const [position, { until }] of this.#turns) if (now >= until + 3 * turnDuration) this.#turns.delete(position)
    const port = last?.port === 'spare' ? 'own' : 'spare'
    this.#turns.set(keyOf(address), { port, until: now + turnDuration, isLossy: true })
    return last?.isLossy === true ? 'again' : 'first'
  }

  /** A datagram got through. Returns true if they were lost before. */
  onArrival(address: Address): boolean {
    const turn = this.#turnOf(address)
    if (turn?.isLossy !== true) return false
    turn.isLossy = false
    return true
  }

  /** Datagrams to this address were lost, and none has got through since. */
  isLossy(address: Address): boolean {
    return this.#turnOf(address)?.isLossy === true
  }

  portFor(address: Address): SourcePort {
    return this.#turnOf(address)?.port ?? 'own'
  }

  #turnOf(address: Address): Turn | undefined {
    return this.#turns.size === 0 ? undefined : this.#turns.get(keyOf(address))
  }
}

const keyOf = ({ host, port }: Address) => `${host} ${port}`

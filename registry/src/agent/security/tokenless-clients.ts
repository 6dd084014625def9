/** Clients of this agent that send no token: the operator wants to know them before tokens are required. */
import type { Millis } from '../../model.ts'

/** Sent between agents: field names must stay. */
export interface TokenlessClient {
  address: string
  /** The program's name in `User-Agent`; '' if there is none. */
  program: string
  requests: number
}

/** A client is forgotten after this time without a tokenless request: it has a token by now, or is gone. */
const memory: Millis = 10 * 60_000
const clientsMax = 200
const programLengthMax = 60

export class TokenlessClients {
  /** The clients by address, the most recent last. */
  readonly #clients = new Map<string, TokenlessClient & { last: Millis }>()

  note(address: string, program: string, now: Millis): void {
    const known = this.#clients.get(address)
    const requests = known === undefined || now - known.last > memory ? 1 : known.requests + 1
    this.#clients.delete(address)
    this.#clients.set(address, { address, program: program.slice(0, programLengthMax), requests, last: now })
    const [oldest] = this.#clients.keys()
    if (this.#clients.size > clientsMax && oldest !== undefined) this.#clients.delete(oldest)
  }

  /** The clients, busiest first. */
  list(now: Millis): TokenlessClient[] {
    return [...this.#clients.values()]
      .filter(({ last }) => now - last <= memory)
      .sort((a, b) => b.requests - a.requests)
      .map(({ address, program, requests }) => ({ address, program, requests }))
  }
}

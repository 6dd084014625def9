/** Datagrams and frames that wait to be sent, in order. */
import type { SourcePort } from '../io/io.ts'
import type { Address } from '../model.ts'

export interface Datagram {
  to: Address
  bytes: Uint8Array
  from: SourcePort
  /** The sequence number of the ping in it, when its round trip is to be measured. */
  ping?: number
}

/** A message over a connection: to an address, or, with `to` undefined, as an answer on the connection `replyTo` of `receive`. */
export interface Frame {
  to: Address | undefined
  replyTo?: unknown
  bytes: Uint8Array
}

export class Outbox {
  #datagrams: Datagram[] = []
  #frames: Frame[] = []

  datagram(to: Address, bytes: Uint8Array, from: SourcePort, ping?: number): void {
    this.#datagrams.push(ping === undefined ? { to, bytes, from } : { to, bytes, from, ping })
  }

  frame(to: Address, bytes: Uint8Array): void {
    this.#frames.push({ to, bytes })
  }

  answer(replyTo: unknown, bytes: Uint8Array): void {
    this.#frames.push({ to: undefined, replyTo, bytes })
  }

  drain(): { datagrams: Datagram[]; frames: Frame[] } {
    const drained = { datagrams: this.#datagrams, frames: this.#frames }
    this.#datagrams = []
    this.#frames = []
    return drained
  }
}

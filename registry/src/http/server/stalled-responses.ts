/**
 * Closes connections whose client takes nothing more of its response: Node's parser would keep the response for it forever. A client
 * that reads slowly may take as long as it takes, as in the fast lane.
 */
import type { Socket } from 'node:net'
import type { Millis } from '../../model.ts'

export class StalledResponses {
  readonly #stallMax: Millis
  readonly #sockets = new Set<Socket>()
  /** Sockets with a timeout from this class; Node's server sets others, for idle connections and for archives. */
  readonly #limited = new WeakSet<Socket>()
  readonly #check: NodeJS.Timeout

  /** @param every how often it looks for responses that wait */
  constructor(stallMax: Millis, every: Millis) {
    this.#stallMax = stallMax
    this.#check = setInterval(() => {
      for (const socket of this.#sockets) this.#limit(socket)
    }, every).unref()
  }

  watch(socket: Socket): void {
    this.#sockets.add(socket)
    socket.once('close', () => this.#sockets.delete(socket))
  }

  close(): void {
    clearInterval(this.#check)
  }

  /** The timeout of a socket does not fire while its client takes something; then Node's server closes it. */
  #limit(socket: Socket): void {
    if (socket.writableLength > 0) {
      if (socket.timeout) return
      socket.setTimeout(this.#stallMax)
      this.#limited.add(socket)
    } else if (this.#limited.delete(socket) && socket.timeout === this.#stallMax) socket.setTimeout(0)
  }
}

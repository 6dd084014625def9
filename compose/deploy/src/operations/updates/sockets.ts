/** Watches the TCP sockets of a container, whose image may have no tools at all, from a helper container in its network namespace. */

import type { Millis } from 'registry/model'
import type { ContainerOnHost } from 'rollcall-core/engine/hosts'
import { runPerl } from '../../helper/perl-helper.ts'

interface TcpSocket {
  isListening: boolean
  isOpening: boolean
  /** The local port. */
  port: number
  /** Bytes that the peer has not acknowledged, including the end of the connection. */
  unsent: number
  sinceSent: Millis
  sinceReceived: Millis
  /** Whether more segments with data have arrived than left. */
  hasReceivedMore: boolean
}

const parseSockets = (rows: readonly number[][]): TcpSocket[] =>
  rows.map(([state, port = 0, unsent = 0, sinceSent = 0, sinceReceived = 0, segmentsIn = 0, segmentsOut = 0]) => ({
    isListening: state === 10,
    isOpening: state === 3,
    port,
    unsent,
    sinceSent,
    sinceReceived,
    hasReceivedMore: segmentsIn > segmentsOut,
  }))

export const portsOf = (sockets: readonly TcpSocket[]): number[] => [
  ...new Set(sockets.flatMap(({ isListening, port }) => (isListening ? port : []))),
]

/** A connection that has been silent for this long is idle, unless its client spoke last. */
const idleAfter: Millis = 1000

/** Whether a client is using the container. A proxy keeps idle connections open, so counting connections is not enough. */
export function hasRequests(sockets: readonly TcpSocket[]): boolean {
  const ports = portsOf(sockets)
  return sockets.some(({ isListening, isOpening, port, unsent, sinceSent, sinceReceived, hasReceivedMore }) => {
    // The kernel's clock is coarse, so the times are equal for a request that follows the handshake or a response at once.
    const isUnanswered = sinceReceived === sinceSent ? hasReceivedMore : sinceReceived < sinceSent
    return !isListening && ports.includes(port) && (isOpening || unsent > 0 || sinceSent < idleAfter || isUnanswered)
  })
}

/** The container must be running. */
export function watchSockets<T>(
  container: ContainerOnHost,
  watch: (read: () => Promise<TcpSocket[]>) => Promise<T>,
): Promise<T> {
  return runPerl(container, { purpose: 'sockets' }, (channel) =>
    watch(async () => {
      await channel.write('\n')
      return parseSockets(await channel.receive())
    }),
  )
}

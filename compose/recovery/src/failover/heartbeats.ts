/** Heartbeats and their replies, as UDP datagrams in the private network. The hosts of a unit sign them with the key in their plans. */
import { createHmac, timingSafeEqual } from 'node:crypto'
import { createSocket } from 'node:dgram'
import type { Heartbeat, Reply } from 'rollcall-core/model/failover/ownership-machine'
import type { UnchangedData } from '../mirror/standby-data.ts'

const heartbeatPort = 8001

/** What the owner needs to know of its standby for a handover. */
export interface PeerState {
  /** The counter of the newest backup on the standby, or 0. */
  unpackedCounter: number
  /** Undefined for a unit without data, like the next two fields. */
  acceptsRounds?: boolean
  /** Whether a takeover could start from a round of the present plan and epoch. */
  hasMirror?: boolean
  /** Whether the rounds wait for the comparison of the standby's old data. */
  isComparing?: boolean
  /** Release 0.9.0 does not check on request, and does not send this field. */
  check?: CheckResult
  isShuttingDown: boolean
}

/** Asks the standby to repeat its checks for a handover. */
export interface CheckRequest {
  id: string
  /** Whether the standby will need room for a restore. */
  usesBackup: boolean
}

export interface CheckResult {
  /** Of the request; '' before the first request. */
  id: string
  /** '' if the standby has passed. */
  obstacle: string
}

/** `sender` tells the processes of one host apart, so that no process takes a reply to its predecessor's clock for its own. */
type Message = { sender: string; host: string } & (
  | { heartbeat: Heartbeat; check?: CheckRequest | undefined; unchanged?: UnchangedData | undefined }
  | { reply: Reply; epoch: number; state: PeerState }
)

export interface HeartbeatLink {
  send(address: string, datagram: Buffer): void
  close(): void
}

export type OpenHeartbeatLink = (receive: (datagram: Buffer) => void) => HeartbeatLink

export const openHeartbeatLink: OpenHeartbeatLink = (receive) => {
  // A lost datagram is no error.
  const socket = createSocket('udp4', receive).on('error', () => {})
  socket.bind(heartbeatPort)
  return { send: (address, datagram) => socket.send(datagram, heartbeatPort, address), close: () => socket.close() }
}

const signatureLength = 32
const signatureOf = (secret: string, body: Buffer): Buffer => createHmac('sha256', secret).update(body).digest()

export function signed(secret: string, message: Message): Buffer {
  const body = Buffer.from(JSON.stringify(message))
  return Buffer.concat([signatureOf(secret, body), body])
}

/** Undefined unless the datagram was signed with this key. */
export function verified(secret: string, datagram: Buffer): Message | undefined {
  const signature = datagram.subarray(0, signatureLength)
  const body = datagram.subarray(signatureLength)
  return body.length > 0 && timingSafeEqual(signature, signatureOf(secret, body)) ? JSON.parse(`${body}`) : undefined
}

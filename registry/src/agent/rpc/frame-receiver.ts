/**
 * Hands the frames of the rpc channel to Raft, or to the requests. Where servers have certificates that name them, a message of Raft
 * counts only if it is from a server of this datacenter: an agent with any other certificate of the authority could otherwise
 * write into the log.
 */
import { Refused } from '../../errors.ts'
import type { FrameReceiver, Io, PeerProof } from '../../io/io.ts'
import { LogThrottle } from '../../io/log-throttle.ts'
import type { AgentOptions } from '../agent-options.ts'
import { frameKind, type RpcChannel } from './rpc-channel.ts'

/** Throws Refused for a request that only servers may pass on, unless one has: it has checked the token of its client. */
export type ExpectServer = (proof: PeerProof | undefined) => void

export function serverExpectation({
  datacenter,
  serversAreNamed = () => false,
}: Pick<AgentOptions, 'datacenter' | 'serversAreNamed'>): ExpectServer {
  return (proof) => {
    if (!serversAreNamed() || (proof?.role === 'server' && proof.datacenter === datacenter)) return
    throw new Refused('this request is accepted only from servers; send it through a server')
  }
}

/** @param replica present on a server */
export function frameReceiver(
  rpc: Pick<RpcChannel, 'receive'>,
  replica: { receive(bytes: Uint8Array): void } | undefined,
  { log, clock }: Pick<Io, 'log' | 'clock'>,
  { datacenter, serversAreNamed = () => false }: Pick<AgentOptions, 'datacenter' | 'serversAreNamed'>,
): FrameReceiver {
  const throttle = new LogThrottle(log)
  const isServer = (proof: PeerProof | undefined) => proof?.role === 'server' && proof.datacenter === datacenter
  return (bytes, reply, from, proof) => {
    if (proof?.hasEnded === true && bytes[0] !== frameKind.request) return
    if (bytes[0] !== frameKind.raft) rpc.receive(bytes, reply, proof)
    else if (!serversAreNamed() || isServer(proof)) replica?.receive(bytes)
    else {
      const reason = `the sender's certificate is not a server certificate for datacenter ${datacenter}`
      throttle.warn('raft', clock.now(), 'rpc', `dropped a Raft message: ${reason}`, from === undefined ? {} : { from })
    }
  }
}

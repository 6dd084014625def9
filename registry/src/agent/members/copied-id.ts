/**
 * Machines made from one image have one node id, and do not let each other in. Where nothing belongs to that id yet, the agent takes a new
 * one and starts again. A server with a log keeps its id: it has voted under it.
 */
import type { Log } from '../../io/io.ts'
import { findCode } from '../../lib/message-codes.ts'
import type { Millis } from '../../model.ts'
import type { NodeFile } from '../storage/node-file.ts'
import type { Refusal } from './refusals.ts'

/** How long a third agent's refusal must last: it may mean this agent's former name, which gossip declares failed by then. */
const failureTimeout: Millis = 120_000

/** Whether another agent with this one's id is certainly alive. */
export function provesCopy({ address, reason, duration }: Refusal): boolean {
  const holder = findCode(reason, 'duplicate-node-id')?.value
  return holder !== undefined && (holder === address || duration >= failureTimeout)
}

/** @param restart is also called if the id cannot be written: the agent then comes back with the former one, and tries again */
export async function takeNewId(nodeFile: NodeFile, { reason }: Refusal, log: Log, restart: () => void): Promise<void> {
  log('warn', 'agent', 'this agent has no Raft log, so it is restarting with a new node ID', { reason })
  await nodeFile.flush()
  await nodeFile
    .beginAnew()
    .catch((error: Error) => log('warn', 'agent', `could not save a new node ID: ${error.message}`))
  restart()
}

/** An agent with access control that has reached no server: it runs, and can check no token, so it refuses `status` and `doctor`, too. */
import { UnexpectedAnswer } from '../client/client.ts'
import { findCode } from '../lib/message-codes.ts'

export const unservedTitle = 'The agent is running, but has not yet reached a server that has a leader'

/** The reason in sentences; undefined for any other error. */
export function unservedReason(error: unknown): string | undefined {
  if (!(error instanceof UnexpectedAnswer) || !error.text.startsWith('No cluster leader')) return undefined
  const reason =
    findCode(error.text.trim(), 'no-server')?.rest.slice('. '.length) || 'See the agent log for the reason.'
  return `Until it does, the agent cannot verify tokens or report its status. ${reason}`
}

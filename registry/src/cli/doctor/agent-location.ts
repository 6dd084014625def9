/** Where the asked agent runs, as this process sees it. That decides what `doctor` can inspect. */
import { agentAddress } from '../../client/node/connect.ts'
import { hostAddresses } from '../../config/addresses/host-addresses.ts'
import type { DoctorContext } from './finding.ts'
import { askedAgent, isAgent, type LocalAgent } from './local-agents.ts'

type AgentLocation =
  /** The agent's files, ports and addresses are those that this process sees. */
  | { kind: 'process'; agent: LocalAgent }
  /** The agent runs in a container of this host, which publishes its ports. */
  | { kind: 'container' }
  | { kind: 'elsewhere' }

export async function agentLocation(
  context: Pick<DoctorContext, 'agent' | 'connection' | 'environment'>,
): Promise<AgentLocation> {
  const agent = await askedAgent(context)
  if (agent !== undefined) return { kind: 'process', agent }
  return isOwnAddress(context) ? { kind: 'container' } : { kind: 'elsewhere' }
}

/** Whether commands ask at an address or socket of this host. */
export function isOwnAddress({ connection, environment }: Pick<DoctorContext, 'connection' | 'environment'>): boolean {
  const { base, socketPath } = agentAddress(connection, environment)
  const host = new URL(base).hostname.replace(/^\[|\]$/g, '')
  return (
    socketPath !== undefined ||
    host === 'localhost' ||
    host.startsWith('127.') ||
    hostAddresses().some(({ address }) => address === host)
  )
}

/** Whether this process is in the agent's container. The ports that its host publishes are not seen from inside. */
export const isInContainer = (): boolean => isAgent(1)

/** Keeps one instance registered at the local agent, also if the agent has lost its data. */
import { isDeepStrictEqual } from 'node:util'
import type { Client, ServiceRegistration } from 'registry/client'

/** Registers the instance unless the agent has the same address and Meta. The instance's ID is its name. */
export async function register({ agent }: Pick<Client, 'agent'>, wanted: ServiceRegistration): Promise<void> {
  const actual = (await agent.services()).value[wanted.Name]
  const isSame = actual?.Address === (wanted.Address ?? '') && isDeepStrictEqual({ ...actual.Meta }, wanted.Meta)
  if (!isSame) await agent.registerService(wanted)
}

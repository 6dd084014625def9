import type { LevelsShape } from '../../../api/shapes.ts'
import { type Client, UnexpectedAnswer } from '../../../client/client.ts'

/** Version of Rollcall and gossip's word on each agent, by name. Empty when the one that is asked does not tell: it may be of the first release. */
export async function rollcallAgents(client: Client): Promise<Map<string, LevelsShape['Agents'][number]>> {
  try {
    const { Agents } = await client.operator.levels({ stale: true })
    return new Map(Agents.map((agent) => [agent.Name, agent]))
  } catch (error) {
    if (error instanceof UnexpectedAnswer) return new Map()
    throw error
  }
}

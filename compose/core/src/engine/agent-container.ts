/** What a host's Docker engine knows about the agent that `scripts/join.sh` installed. Works while the agent is stopped. */

import { text } from 'node:stream/consumers'
import type { Engine } from './engine.ts'
import { filterQuery } from './filters.ts'

interface AgentContainer {
  id: string
  name: string
  address: string
}

export async function findAgent(engine: Engine): Promise<AgentContainer | undefined> {
  const filters = filterQuery({ label: ['com.docker.compose.service=registry'] })
  for (const { Id: id } of await engine.call<{ Id: string }[]>('GET', `/containers/json?all=1&${filters}`)) {
    const container = await engine.containers.find(id)
    const variable = (key: string) => container?.Config.Env?.find((each) => each.startsWith(`${key}=`))?.split('=')[1]
    const name = variable('NODE_NAME')
    const address = variable('PUBLIC_IP')
    if (name && address) return { id, name, address: address.replace(/[[\]]/g, '') }
  }
  return undefined
}

/** A token in the agent's data directory. */
export async function readToken(engine: Engine, file: string): Promise<string | undefined> {
  const agent = await findAgent(engine)
  if (!agent) return undefined
  const response = await engine.open({ method: 'GET', path: `/containers/${agent.id}/archive?path=/data/${file}` })
  const archive = await text(response)
  return response.statusCode === 200 ? /\0([\da-f-]{36})\n?\0/.exec(archive)?.[1] : undefined
}

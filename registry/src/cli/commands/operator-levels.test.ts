import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { parsedFlags } from '../../../test/commands/answered.ts'
import { Client } from '../../client/client.ts'
import type { Invocation } from '../command.ts'
import { levels } from './operator-levels.ts'

const answering = (status: number, body: string) =>
  new Client({
    base: 'http://registry:8500',
    fetch: () => ({ status, headers: { get: () => null }, text: async () => body }),
  })

describe('operator levels', () => {
  it('names an agent that joined while the level rose, and knows less', async () => {
    const agent = (Name: string, Build: string, FormatVersion: number) => ({
      Name,
      Status: 'alive',
      Server: false,
      Build,
      Level: FormatVersion,
    })
    const Agents = [agent('host1', '0.2.0', 2), agent('host2', '0.1.0', 1)]
    const client = answering(200, JSON.stringify({ Level: 2, NewestLevel: 2, Obstacles: [], Agents }))
    const printed: string[] = []
    const out = (line: string) => printed.push(line)
    await levels.run({ client, ...parsedFlags(levels), out } as unknown as Invocation)
    assertMentions(printed[0], 2)
    assertMentions(printed[1], 'host2', '0.1.0', 1)
    matchSnapshot(printed.slice(0, 2))
  })
})

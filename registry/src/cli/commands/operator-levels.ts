/** `operator levels`: the level of the cluster's formats, the builds of its agents, and what keeps it from a higher level. */
import type { LevelsShape } from '../../api/shapes.ts'
import { type Client, UnexpectedAnswer } from '../../client/client.ts'
import { datacenterFlag } from '../../client/node/connection-flags.ts'
import { booleanFlag } from '../../formats/typed-flags.ts'
import { columns, defineCommand } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'

export const levels = defineCommand({
  usage: 'operator levels [options]',
  takesNoArguments: true,
  help: `While hosts are upgraded one after the other, agents of two builds work together. So everything is stored and sent in the
formats of the older one: the cluster has their level. Until it rises, each host can go back to the former build.

The cluster rises by itself after a day in which all agents know the next level and are well. To end that time:

    $ registry operator levels -raise`,
  errorPrefix: 'Error',
  flags: [
    datacenterFlag,
    formatFlag,
    booleanFlag('raise', 'Raise the cluster now to the highest level that all agents know.'),
  ],
  async run(call) {
    const { client, flags, out } = call
    const status = await levelsOf(client, flags.raise)
    if (printedAsJson(call, status)) return 0
    for (const line of lines(status)) out(line)
    return 0
  },
})

async function levelsOf(client: Client, raise: boolean): Promise<LevelsShape> {
  try {
    if (raise) await client.operator.raiseLevel()
    return await client.operator.levels()
  } catch (error) {
    if (!(error instanceof UnexpectedAnswer && error.status === 404)) throw error
    const advice = 'ask an upgraded one, which -http-addr or CONSUL_HTTP_ADDR names'
    throw new Error(`the agent that answered is of release 0.1.0, which does not tell levels: ${advice}`, {
      cause: error,
    })
  }
}

function lines({ Level: FormatVersion, NewestLevel, Obstacles, Agents }: LevelsShape): string[] {
  const rows = Agents.map((agent) => [agent.Name, agent.Status, agent.Build || 'unknown', String(agent.Level)])
  const table = columns([['Node', 'Status', 'Rollcall', 'Level'], ...rows])
  const first = `The cluster is at level ${FormatVersion}`
  // These agents joined while the level rose.
  const outdated = Agents.filter((agent) => agent.Level < FormatVersion && agent.Status === 'alive').map(
    ({ Name, Build, Level: known }) =>
      `  ${Name} runs Rollcall ${Build}, which knows level ${known}, and gets no data: upgrade it`,
  )
  if (FormatVersion === NewestLevel) return [`${first}, the highest that its agents know.`, ...outdated, '', ...table]
  const next =
    Obstacles.length === 0
      ? [
          `All agents know level ${NewestLevel}. The cluster rises after a day in which all are well,`,
          'or now with "registry operator levels -raise"; no agent can go back to an older build then.',
        ]
      : [`Level ${NewestLevel} has to wait:`, ...Obstacles.map((blocker) => `  ${blocker}`)]
  return [`${first}.`, ...next, '', ...table]
}

/** `operator levels`: the level of the cluster's formats, the builds of its agents, and what keeps it from a higher level. */
import type { LevelsShape } from '../../api/shapes.ts'
import { datacenterFlag } from '../../client/node/connection-flags.ts'
import { booleanFlag } from '../../formats/typed-flags.ts'
import { columns, defineCommand } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { rollcallOnly } from './shared/rollcall-only.ts'

export const levels = defineCommand({
  usage: 'operator levels [options]',
  takesNoArguments: true,
  help: `During a rolling upgrade, old and new agents run in the same cluster. The cluster therefore keeps storing and
sending data at the data format level of the old release. You can roll back any host until the level is raised.

The level is raised automatically after all agents have supported the next level and been healthy for a day. To raise it
immediately, which makes a rollback impossible:

    $ registry operator levels -raise`,
  errorPrefix: 'Error',
  flags: [
    datacenterFlag,
    formatFlag,
    booleanFlag('raise', 'Raise the data format level now, to the highest level that all agents support.'),
  ],
  async run(call) {
    const { client, flags, out } = call
    if (flags.raise) await rollcallOnly(client.operator.raiseLevel())
    const status = await rollcallOnly(client.operator.levels())
    if (printedAsJson(call, status)) return 0
    for (const line of lines(status)) out(line)
    return 0
  },
})

function lines({ Level: FormatVersion, NewestLevel, Obstacles, Agents }: LevelsShape): string[] {
  const rows = Agents.map((agent) => [agent.Name, agent.Status, agent.Build || 'unknown', String(agent.Level)])
  const table = columns([['Node', 'Status', 'Rollcall', 'Level'], ...rows])
  const first = `The cluster is at data format level ${FormatVersion}`
  // These agents joined while the level rose.
  const outdated = Agents.filter((agent) => agent.Level < FormatVersion && agent.Status === 'alive').map(
    ({ Name, Build, Level: known }) =>
      `  ${Name} runs Rollcall ${Build}, which supports only level ${known}. It receives no data until you upgrade it.`,
  )
  if (FormatVersion === NewestLevel)
    return [`${first}, the highest that its agents support.`, ...outdated, '', ...table]
  const next =
    Obstacles.length === 0
      ? [
          `All agents support level ${NewestLevel}. The level is raised automatically after all agents have been healthy for a day.`,
          'To raise it now, run "registry operator levels -raise". After the level is raised, you cannot roll back.',
        ]
      : [`The cluster cannot move to level ${NewestLevel} yet:`, ...Obstacles.map((blocker) => `  ${blocker}`)]
  return [`${first}.`, ...next, '', ...table]
}

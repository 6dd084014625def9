/** `operator autopilot get-config`: shows the configuration of autopilot. */
import type { AutopilotShape } from '../../api/shapes.ts'
import { datacenterFlag, staleFlag } from '../../client/node/connection-flags.ts'
import { defineCommand } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'

export const getAutopilot = defineCommand({
  usage: 'operator autopilot get-config [options]',
  takesNoArguments: true,
  help: '    $ registry operator autopilot get-config',
  errorPrefix: 'Error querying Autopilot configuration',
  flags: [datacenterFlag, staleFlag, formatFlag],
  async run(call) {
    const { client, out } = call
    const { value } = await client.operator.autopilot()
    if (printedAsJson(call, value)) return 0
    for (const line of lines(value)) out(line)
    return 0
  },
})

const lines = (config: AutopilotShape): string[] => [
  `CleanupDeadServers = ${config.CleanupDeadServers}`,
  `LastContactThreshold = ${config.LastContactThreshold}`,
  `MaxTrailingLogs = ${config.MaxTrailingLogs}`,
  `MinQuorum = ${config.MinQuorum}`,
  `ServerStabilizationTime = ${config.ServerStabilizationTime}`,
  `RedundancyZoneTag = ${JSON.stringify(config.RedundancyZoneTag)}`,
  `DisableUpgradeMigration = ${config.DisableUpgradeMigration}`,
  `UpgradeVersionTag = ${JSON.stringify(config.UpgradeVersionTag)}`,
]

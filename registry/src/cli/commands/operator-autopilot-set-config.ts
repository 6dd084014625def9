/** `operator autopilot set-config`: changes the configuration of autopilot. */
import type { AutopilotShape } from '../../api/shapes.ts'
import { datacenterFlag, staleFlag } from '../../client/node/connection-flags.ts'
import { parseDuration } from '../../formats/duration.ts'
import { booleanFlag, stringFlag, type TypedFlag } from '../../formats/typed-flags.ts'
import { defineCommand } from '../command.ts'

const settingFlags = {
  CleanupDeadServers: booleanFlag(
    'cleanup-dead-servers',
    'Whether to remove failed servers automatically: true or false.',
  ),
  DisableUpgradeMigration: booleanFlag(
    'disable-upgrade-migration',
    'Stored for compatibility with Consul. Has no effect.',
  ),
  LastContactThreshold: stringFlag(
    'last-contact-threshold',
    '200ms',
    'A server is unhealthy if it has had no contact with the leader for longer than this.',
  ),
  MaxTrailingLogs: stringFlag(
    'max-trailing-logs',
    'number',
    'A server is unhealthy if it is more than this many log entries behind the leader.',
  ),
  MinQuorum: stringFlag(
    'min-quorum',
    'number',
    'Do not remove a server automatically if fewer voters than this would remain.',
  ),
  RedundancyZoneTag: stringFlag('redundancy-zone-tag', 'tag', 'Stored for compatibility with Consul. Has no effect.'),
  ServerStabilizationTime: stringFlag(
    'server-stabilization-time',
    '10s',
    'How long a new server must be healthy before it becomes a voter.',
  ),
  UpgradeVersionTag: stringFlag('upgrade-version-tag', 'tag', 'Stored for compatibility with Consul. Has no effect.'),
} satisfies Partial<Record<keyof AutopilotShape, TypedFlag>>

/** Parsers of the settings that are neither booleans nor free text. */
const parsers: Readonly<Record<string, (text: string) => number | string>> = {
  LastContactThreshold: duration,
  MaxTrailingLogs: whole,
  MinQuorum: whole,
  ServerStabilizationTime: duration,
} satisfies Partial<Record<keyof typeof settingFlags, unknown>>

function duration(text: string): string {
  parseDuration(text)
  return text
}

function whole(text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new Error(`strconv.ParseUint: parsing ${JSON.stringify(text)}: invalid syntax`)
  return Number(text)
}

export const setAutopilot = defineCommand({
  usage: 'operator autopilot set-config [options]',
  takesNoArguments: true,
  help: `Settings that you omit keep their values.

    $ registry operator autopilot set-config -cleanup-dead-servers=false
    $ registry operator autopilot set-config -min-quorum=3`,
  errorPrefix: 'Error setting Autopilot configuration',
  idleFlags: [staleFlag],
  flags: [datacenterFlag, ...Object.values(settingFlags)],
  async run({ client, flags, isGiven, out, err }) {
    const changes: [string, unknown][] = []
    for (const [field, { name }] of Object.entries(settingFlags)) {
      if (!isGiven(name)) continue
      const text = String(flags[name])
      try {
        changes.push([field, parsers[field]?.(text) ?? flags[name]])
      } catch (error) {
        err(`invalid value ${JSON.stringify(text)} for flag -${name}: ${(error as Error).message}`)
        return 1
      }
    }
    const { value } = await client.operator.autopilot()
    const cas = value.ModifyIndex
    const changed = { ...value, ...Object.fromEntries(changes) }
    if (!(await client.operator.setAutopilot(changed, { cas }))) {
      out('Configuration could not be atomically updated, please try again')
      return 1
    }
    out('Configuration updated!')
    return 0
  },
})

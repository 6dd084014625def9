/** `operator autopilot set-config`: changes the configuration of autopilot. */
import type { AutopilotShape } from '../../api/shapes.ts'
import { datacenterFlag, staleFlag } from '../../client/node/agent-connection.ts'
import { parseDuration } from '../../formats/duration.ts'
import type { Flag } from '../../formats/flags.ts'
import type { Command, Invocation } from '../command.ts'

type Setting = { flag: Flag; field: keyof AutopilotShape; read: (text: string) => boolean | number | string }

const settings: readonly Setting[] = [
  setting('cleanup-dead-servers', 'CleanupDeadServers', '', 'Let dead servers go. True or false.', isTrue),
  setting('disable-upgrade-migration', 'DisableUpgradeMigration', '', 'Kept, and without effect here.', isTrue),
  setting(
    'last-contact-threshold',
    'LastContactThreshold',
    '200ms',
    'Who has not answered the leader for longer is not healthy.',
    duration,
  ),
  setting(
    'max-trailing-logs',
    'MaxTrailingLogs',
    'number',
    "Who lacks more of the leader's last entries is not healthy.",
    whole,
  ),
  setting('min-quorum', 'MinQuorum', 'number', 'Let nobody go when fewer voters than this would be left.', whole),
  setting('redundancy-zone-tag', 'RedundancyZoneTag', 'tag', 'Kept, and without effect here.', String),
  setting(
    'server-stabilization-time',
    'ServerStabilizationTime',
    '10s',
    'For so long a new server must have been healthy before it votes.',
    duration,
  ),
  setting('upgrade-version-tag', 'UpgradeVersionTag', 'tag', 'Kept, and without effect here.', String),
]

function setting(
  name: string,
  field: keyof AutopilotShape,
  value: string,
  help: string,
  read: Setting['read'],
): Setting {
  const flag: Flag = value === '' ? { name, takes: 'nothing', help } : { name, takes: 'value', value, help }
  return { flag, field, read }
}

function isTrue(text: string): boolean {
  return text === 'true'
}

function duration(text: string): string {
  parseDuration(text)
  return text
}

function whole(text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new Error(`strconv.ParseUint: parsing ${JSON.stringify(text)}: invalid syntax`)
  return Number(text)
}

export const setAutopilot: Command = {
  usage: 'operator autopilot set-config [options]',
  takesNoArguments: true,
  help: `What is not given stays.

    $ registry operator autopilot set-config -cleanup-dead-servers=false
    $ registry operator autopilot set-config -min-quorum=3`,
  errorPrefix: 'Error setting Autopilot configuration',
  idleFlags: [staleFlag],
  flags: [datacenterFlag, ...settings.map(({ flag }) => flag)],
  async run({ client, flagValues, out, err }: Invocation) {
    const changes: [string, boolean | number | string][] = []
    for (const { flag, field, read } of settings) {
      const text = flagValues.get(flag.name)
      if (text === undefined) continue
      try {
        changes.push([field, read(text)])
      } catch (error) {
        err(`invalid value ${JSON.stringify(text)} for flag -${flag.name}: ${(error as Error).message}`)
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
}

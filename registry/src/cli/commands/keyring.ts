/** `keyring`: lists and changes the keys of gossip encryption. */
import type { KeyringShape } from '../../api/shapes.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { defineCommand, WrongUsage } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'

const usage = 'keyring (-list | -list-primary | -install KEY | -use KEY | -remove KEY) [options]'

const actions = ['list', 'list-primary', 'install', 'use', 'remove'] as const

export const keyring = defineCommand({
  usage,
  takesNoArguments: true,
  help: `To rotate the gossip encryption key of a running cluster, first check that every agent is running. An agent that is
down misses the new key and cannot rejoin. Then run these commands in order:

    $ registry keyring -install "$NEW_KEY"
    $ registry keyring -use "$NEW_KEY"
    $ registry keyring -remove "$OLD_KEY"
    $ registry keyring -list`,
  errorPrefix: 'error',
  flags: [
    booleanFlag('list', 'List the installed keys and how many members have each key.'),
    booleanFlag('list-primary', 'List the primary keys and how many members encrypt with each key.'),
    stringFlag(
      'install',
      'key',
      'Install this key on every member. The key is not used for encryption until you run -use.',
    ),
    stringFlag(
      'use',
      'key',
      'Make this the primary key, which encrypts messages. Changes nothing unless every member has the key.',
    ),
    stringFlag(
      'remove',
      'key',
      'Remove this key from every member. Changes nothing if any member still uses it as the primary key.',
    ),
    formatFlag,
    booleanFlag('local-only', 'With -list, query only the members of this datacenter.'),
    stringFlag(
      'relay-factor',
      'number',
      'A number from 0 to 5. Accepted for compatibility with Consul; Rollcall does not need to relay responses.',
      {
        default: '0',
      },
    ),
  ],
  async run(call) {
    const { client, flags, out, err } = call
    const chosen = actions.filter((action) => flags[action] !== undefined && flags[action] !== false)
    const [action] = chosen
    if (action === undefined) {
      err(`Usage: ${usage}`)
      return 1
    }
    if (chosen.length > 1) throw new WrongUsage('Only a single action is allowed')
    const localOnly = flags['local-only']
    const listing = action === 'list' || action === 'list-primary'
    if (localOnly && !listing)
      throw new WrongUsage('Error validating local-only: local-only can only be set for list requests')
    const relayFactor = Number(flags['relay-factor'])
    if (!Number.isInteger(relayFactor) || relayFactor < 0 || relayFactor > 5)
      throw new WrongUsage('Error parsing relay factor: Relay factor must be in range: [0, 5]')
    if (flags.format !== 'json') out(announced[action])
    if (listing) {
      const pools = await client.keyring.list({ localOnly, relayFactor })
      if (printedAsJson(call, pools)) return 0
      for (const line of pools.flatMap((pool) => listed(pool, action === 'list' ? pool.Keys : pool.PrimaryKeys))) {
        out(line)
      }
    } else await client.keyring[action](flags[action] as string, { relayFactor })
    return 0
  },
})

const announced = {
  list: '==> Gathering installed encryption keys...',
  'list-primary': '==> Gathering installed primary encryption keys...',
  install: '==> Installing new gossip encryption key...',
  use: '==> Changing primary gossip encryption key...',
  remove: '==> Removing gossip encryption key...',
} as const

function listed({ WAN, Datacenter, NumNodes }: KeyringShape, counts: Record<string, number>): string[] {
  const pool = WAN ? 'WAN' : `${Datacenter} (LAN)`
  return ['', `${pool}:`, ...Object.entries(counts).map(([key, count]) => `  ${key} [${count}/${NumNodes}]`)]
}

/** `keyring`: lists and changes the keys of gossip encryption. */
import type { KeyringShape } from '../../api/shapes.ts'
import { type Command, type Invocation, WrongUsage } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'

const usage = 'keyring (-list | -list-primary | -install KEY | -use KEY | -remove KEY) [options]'

const actions = ['list', 'list-primary', 'install', 'use', 'remove'] as const

export const keyring: Command = {
  usage,
  takesNoArguments: true,
  help: `To change the key of a running cluster, one step after the other:

    $ registry keyring -install "$NEW_KEY"
    $ registry keyring -use "$NEW_KEY"
    $ registry keyring -remove "$OLD_KEY"
    $ registry keyring -list`,
  errorPrefix: 'error',
  flags: [
    { name: 'list', takes: 'nothing', help: 'Keys, and how many members have each.' },
    { name: 'list-primary', takes: 'nothing', help: 'Keys that members encrypt with, and how many do.' },
    { name: 'install', takes: 'value', value: 'key', help: 'Give every member this key; nobody encrypts with it yet.' },
    {
      name: 'use',
      takes: 'value',
      value: 'key',
      help: 'Encrypt with this key from now on. Changes nobody unless all members have it.',
    },
    {
      name: 'remove',
      takes: 'value',
      value: 'key',
      help: 'Take this key away from every member. Changes nobody while one of them encrypts with it.',
    },
    formatFlag,
    { name: 'local-only', takes: 'nothing', help: 'With -list: only the members of this datacenter.' },
    {
      name: 'relay-factor',
      takes: 'value',
      value: 'number',
      help: "0 to 5; accepted for Consul's users: answers need no relays here.",
    },
  ],
  async run(call: Invocation) {
    const { client, flagValues, out, err } = call
    const chosen = actions.filter((action) => (flagValues.get(action) ?? 'false') !== 'false')
    const [action] = chosen
    if (action === undefined) {
      err(`Usage: ${usage}`)
      return 1
    }
    if (chosen.length > 1) throw new WrongUsage('Only a single action is allowed')
    const localOnly = flagValues.get('local-only') === 'true'
    const listing = action === 'list' || action === 'list-primary'
    if (localOnly && !listing)
      throw new WrongUsage('Error validating local-only: local-only can only be set for list requests')
    const relayFactor = Number(flagValues.get('relay-factor') ?? 0)
    if (!Number.isInteger(relayFactor) || relayFactor < 0 || relayFactor > 5)
      throw new WrongUsage('Error parsing relay factor: Relay factor must be in range: [0, 5]')
    if (flagValues.get('format') !== 'json') out(announced[action])
    if (listing) {
      const pools = await client.keyring.list({ localOnly, relayFactor })
      if (printedAsJson(call, pools)) return 0
      for (const line of pools.flatMap((pool) => listed(pool, action === 'list' ? pool.Keys : pool.PrimaryKeys))) {
        out(line)
      }
    } else await client.keyring[action](flagValues.get(action) as string, { relayFactor })
    return 0
  },
}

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

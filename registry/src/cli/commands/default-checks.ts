import { defineCommand, WrongUsage } from '../command.ts'
import { rollcallOnly } from './shared/rollcall-only.ts'

export const defaultChecks = defineCommand({
  usage: 'default-checks [options] [on|off]',
  help: `When default checks are on, each TCP port of a container without a health check is tested with a connection
every 30 seconds. The check takes effect only after the port has accepted its first connection. To exempt a container,
set SERVICE_CHECK_TCP=false on it.

Default checks are on in new clusters and off in upgraded clusters. Run the command without an argument to show the
current setting. All registrators apply a change within seconds.

    $ registry default-checks on`,
  flags: [],
  async run({ client, args, out }) {
    const word = args.join(' ').toLowerCase()
    if (!['', 'on', 'off'].includes(word)) throw new WrongUsage(`expected on or off, received "${args.join(' ')}"`)
    if (word !== '') await rollcallOnly(client.operator.setDefaultChecks(word === 'on'))
    out(
      (await rollcallOnly(client.operator.hasDefaultChecks()))
        ? "Default checks are on: if a container's TCP port stops accepting connections, it is removed from DNS."
        : 'Default checks are off: a container without a health check remains in DNS while it is running.',
    )
    return 0
  },
})

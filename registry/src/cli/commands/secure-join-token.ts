/** `secure join-token`: what another host needs to join a protected cluster. */
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { defineCommand } from '../command.ts'

export const secureJoinToken = defineCommand({
  usage: 'secure join-token [options]',
  help: `Prints the command for the other host. The token counts for one host and one hour, unless said otherwise, and for servers.

    $ registry secure join-token
    $ registry secure join-token -client -uses=20 -ttl=24h`,
  takesNoArguments: true,
  flags: [
    booleanFlag('client', 'For agents that are no servers.'),
    stringFlag('uses', 'number', 'How many hosts may use it. Default: 1.', { default: '1' }),
    stringFlag('ttl', 'duration', 'How long it counts, at most 720h. Default: 1h.', { default: '1h' }),
    booleanFlag('token-only', 'Print the token alone, for scripts.'),
  ],
  async run({ client, flags, out, err }) {
    const { uses, ttl, client: isClient } = flags
    if (!/^[1-9]\d{0,5}$/.test(uses)) {
      err(`-uses: expected a number from 1, received "${uses}"`)
      return 1
    }
    const token = await client.security.joinToken({
      Role: isClient ? 'client' : 'server',
      Uses: Number(uses),
      TTL: ttl,
    })
    if (flags['token-only']) {
      out(token)
      return 0
    }
    const { Member } = (await client.agent.self()).value
    out(`registry secure join -data-dir=DATA_DIR ${Member.Addr} ${token}`)
    const hosts = uses === '1' ? 'one host' : `${uses} hosts`
    err(`For ${hosts}, for ${ttl}, before the ${isClient ? 'agent' : 'server'} is started there for the first time.`)
    return 0
  },
})

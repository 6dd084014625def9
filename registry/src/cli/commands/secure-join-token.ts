/** `secure join-token`: what another host needs to join a protected cluster. */
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { defineCommand } from '../command.ts'

export const secureJoinToken = defineCommand({
  usage: 'secure join-token [options]',
  help: `Prints the command to run on the new host. By default, the join token admits one server and expires after one
hour.

    $ registry secure join-token
    $ registry secure join-token -client -uses=20 -ttl=24h`,
  takesNoArguments: true,
  flags: [
    booleanFlag('client', 'Create a token for client agents instead of servers.'),
    stringFlag('uses', 'number', 'Number of hosts that can use the token. Default: 1.', { default: '1' }),
    stringFlag('ttl', 'duration', 'Lifetime of the token, at most 720h. Default: 1h.', { default: '1h' }),
    booleanFlag('token-only', 'Print only the token, for use in scripts.'),
  ],
  async run({ client, flags, out, err }) {
    const { uses, ttl, client: isClient } = flags
    if (!/^[1-9]\d{0,5}$/.test(uses)) {
      err(`-uses: expected a positive whole number, received "${uses}"`)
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
    err(
      `Run this command on the new host before you start its ${isClient ? 'agent' : 'server'} for the first time. The token is valid for ${hosts} and expires in ${ttl}.`,
    )
    return 0
  },
})

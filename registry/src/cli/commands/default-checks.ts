/** `default-checks`: whether registrators check the TCP ports of containers that have no check. */
import { UnexpectedAnswer } from '../../client/client.ts'
import { hasCode } from '../../lib/message-codes.ts'
import { defineCommand, WrongUsage } from '../command.ts'

export const defaultChecks = defineCommand({
  usage: 'default-checks [options] [on|off]',
  help: `With default checks, a TCP port of a container that has no check gets one: a connection every 30 s. It counts only once the
port has answered. New clusters have them, upgraded ones do not. SERVICE_CHECK_TCP=false spares one container.

Without an argument it shows the setting. All registrators follow a change within seconds.

    $ registry default-checks on`,
  flags: [],
  async run({ client, args, out }) {
    const word = args.join(' ').toLowerCase()
    if (!['', 'on', 'off'].includes(word)) throw new WrongUsage(`expected on or off, received "${args.join(' ')}"`)
    try {
      if (word !== '') await client.operator.setDefaultChecks(word === 'on')
      out(
        (await client.operator.hasDefaultChecks())
          ? 'Default checks are on: a TCP port of a container that stops answering leaves DNS.'
          : 'Default checks are off: a container without a check is in DNS for as long as it runs.',
      )
      return 0
    } catch (error) {
      if (!(error instanceof UnexpectedAnswer)) throw error
      if (hasCode(error.text, 'format-level')) throw new Error(error.text, { cause: error })
      if (error.status !== 404) throw error
      throw new Error('the agent that answered is of a former release, without default checks: upgrade it', {
        cause: error,
      })
    }
  },
})

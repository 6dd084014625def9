/** `notify test`: sends a message to the receiver that the agent is configured with. */
import { defineCommand } from '../command.ts'

export const notifyTest = defineCommand({
  usage: 'notify test [options]',
  takesNoArguments: true,
  help: `The agent sends the test notification in the same way as a real one. Exits with status 1 if the receiver does
not accept it.

    $ registry notify test`,
  errorPrefix: 'Error sending the test notification',
  flags: [],
  async run({ client, out, err }) {
    const { Status, Answer } = await client.operator.testNotification()
    const answer = `The receiver responded with status ${Status}${Answer === '' ? '' : `: ${Answer}`}`
    if (Status >= 200 && Status < 300) {
      out(answer)
      return 0
    }
    err(answer)
    if (Status >= 300 && Status < 400)
      err('Redirects are not followed. Put the final URL in the notification URL file.')
    return 1
  },
})

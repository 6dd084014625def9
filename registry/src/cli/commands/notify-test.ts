/** `notify test`: sends a message to the receiver that the agent is configured with. */
import { defineCommand } from '../command.ts'

export const notifyTest = defineCommand({
  usage: 'notify test [options]',
  takesNoArguments: true,
  help: `The agent sends it, as it sends messages about problems. Ends with 1 unless the receiver takes it.

    $ registry notify test`,
  errorPrefix: 'Error sending a message',
  flags: [],
  async run({ client, out, err }) {
    const { Status, Answer } = await client.operator.testNotification()
    const answer = `The receiver answered ${Status}${Answer === '' ? '' : `: ${Answer}`}`
    if (Status >= 200 && Status < 300) {
      out(answer)
      return 0
    }
    err(answer)
    if (Status >= 300 && Status < 400) err('Redirects are not followed: put the final URL into the file')
    return 1
  },
})

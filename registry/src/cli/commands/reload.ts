/** `reload`: makes the agent read its configuration again. */
import { defineCommand } from '../command.ts'

export const reload = defineCommand({
  usage: 'reload [options]',
  takesNoArguments: true,
  help: `Some options count at the next start only: the log of the agent names them.

    $ registry reload`,
  errorPrefix: 'Error reloading',
  flags: [],
  async run({ client, out }) {
    await client.agent.reload()
    out('Configuration reload triggered')
    return 0
  },
})

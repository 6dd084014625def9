/** `reload`: makes the agent read its configuration again. */
import { defineCommand } from '../command.ts'

export const reload = defineCommand({
  usage: 'reload [options]',
  takesNoArguments: true,
  help: `Some settings take effect only after a restart. If you change such a setting, the agent reports it in its log.

    $ registry reload`,
  errorPrefix: 'Error reloading',
  flags: [],
  async run({ client, out }) {
    await client.agent.reload()
    out('Configuration reload triggered')
    return 0
  },
})

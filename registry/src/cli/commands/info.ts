/** `info`: the facts of `Stats` in /v1/agent/self. */
import { defineCommand } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'

export const info = defineCommand({
  usage: 'info [options]',
  takesNoArguments: true,
  help: `    $ registry info
    $ registry info -format=json`,
  errorPrefix: 'Error querying agent',
  flags: [formatFlag],
  async run(call) {
    const { client, out } = call
    const { value } = await client.agent.self()
    if (printedAsJson(call, value.Stats)) return 0
    for (const [group, facts] of Object.entries(value.Stats).sort()) {
      out(`${group}:`)
      for (const [key, text] of Object.entries(facts).sort()) out(`\t${key} = ${text}`)
    }
    return 0
  },
})

/** `version`: our version, that of the Consul whose API we speak, and which program this is. */
import { consulVersion, rollcallVersion } from '../../api/versions.ts'
import { noBuildDate } from '../../model.ts'
import { defineCommand } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { sourceHash } from '../source-hash.ts'

export const version = defineCommand({
  usage: 'version [options]',
  help: `    $ registry version
    $ registry version -format=json`,
  offline: true,
  flags: [formatFlag],
  async run(call) {
    const { calledAs, out } = call
    const program = process.argv[1] ?? process.execPath
    const sources = sourceHash()
    // Consul's fields, and our own.
    const facts = {
      Version: consulVersion,
      Revision: '',
      Prerelease: '',
      BuildDate: noBuildDate,
      RPC: { Default: 2, Min: 2, Max: 3 },
    }
    const own = { Rollcall: rollcallVersion, Program: program, Node: process.version, Sources: sources }
    if (printedAsJson(call, { ...facts, ...own })) return 0
    if (calledAs === 'consul') {
      // Scripts parse these two lines of Consul.
      out(`Consul v${consulVersion}`)
      out(
        'Protocol 2 spoken by default, understands 2 to 3 (agent will automatically use protocol >2 when speaking to compatible agents)',
      )
    } else out(`Rollcall v${rollcallVersion}`)
    out(`Rollcall v${rollcallVersion} is compatible with the HTTP API and DNS of Consul v${consulVersion}`)
    out(`Running from ${program} with Node ${process.version}; source hash: ${sources ?? 'unknown'}`)
    return 0
  },
})

/** `what-if`: the effect of losing some hosts. It changes nothing. */

import type { WhatIfShape } from '../../api/what-if-shape.ts'
import { datacenterFlag } from '../../client/node/connection-flags.ts'
import { wrap } from '../../formats/flags.ts'
import { listed } from '../../lib/counts.ts'
import { linesOf } from '../../lib/one-line.ts'
import type { TextStyle } from '../colour.ts'
import { defineCommand } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { rollcallOnly } from './shared/rollcall-only.ts'
import { tones } from './shared/service-table.ts'

const width = 76

export const whatIf = defineCommand({
  usage: 'what-if [options] [HOST...]',
  help: `Shows what would happen if the given hosts went down: which services would have no instances left, which would keep running
on other hosts, whether writes would continue, and which locks could be released. HOST defaults to the agent's host. Changes nothing.
The agent pings the other hosts first, and treats a host that does not respond within about a second as down.
An instance does not count until the default check has connected to its port.
Exits with status 2 if a service would have no instances left or writes would fail, or with status 1 if that cannot be determined.

    $ registry what-if host2 host3
    $ registry what-if && reboot`,
  errorPrefix: 'Error reading the cluster',
  reportsHiddenRows: true,
  flags: [datacenterFlag, formatFlag],
  async run(call) {
    const { client, args, out, err, style } = call
    const found = await rollcallOnly(client.operator.whatIf(args))
    for (const error of found.Mistakes) err(error)
    if (found.Mistakes.length > 0) return 1
    if (!printedAsJson(call, found)) for (const line of whatIfLines(found, style.out)) out(line)
    if (found.Consequences.some(({ Status }) => Status === 'critical')) return 2
    // A service that the token may not read could be lost.
    return found.ResultsFilteredByACLs ? 1 : 0
  },
})

export function whatIfLines({ Hosts, Consequences }: WhatIfShape, { strong, health }: TextStyle): string[] {
  const lines = Consequences.flatMap(({ Status, Text }) =>
    linesOf(`  ${health(tones[Status], wrap(Text, width, '    ').trim())}`),
  )
  return [strong(`If ${listed(Hosts)} went down:`), ...lines]
}

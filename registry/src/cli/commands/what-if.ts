/** `what-if`: the effect of losing some hosts. It changes nothing. */
import type { WhatIfShape } from '../../api/what-if-shape.ts'
import { datacenterFlag } from '../../client/node/connection-flags.ts'
import { wrap } from '../../formats/flags.ts'
import { listed } from '../../lib/counts.ts'
import { oneLine } from '../../lib/one-line.ts'
import type { TextStyle } from '../colour.ts'
import { defineCommand } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { tones } from './shared/service-table.ts'
import { upgradeAdvice } from './shared/upgrade-advice.ts'

const width = 76

export const whatIf = defineCommand({
  usage: 'what-if [options] [HOST...]',
  help: `Which services would have no instance left, which go on elsewhere, whether writes go on, and which locks are held from there.
Without HOST it is the host of the agent. Changes nothing. Ends with 2 when a service or the writes would be lost, and with 1 when
that cannot be told.

    $ registry what-if host2 host3
    $ registry what-if && reboot`,
  errorPrefix: 'Error reading the cluster',
  reportsHiddenRows: true,
  flags: [datacenterFlag, formatFlag],
  async run(call) {
    const { client, args, out, err, style } = call
    const found = await upgradeAdvice(client.operator.whatIf(args))
    for (const error of found.Mistakes) err(error)
    if (found.Mistakes.length > 0) return 1
    if (!printedAsJson(call, found)) for (const line of whatIfLines(found, style.out)) out(line)
    if (found.Consequences.some(({ Status }) => Status === 'critical')) return 2
    // A service that the token may not read could be lost.
    return found.ResultsFilteredByACLs ? 1 : 0
  },
})

export function whatIfLines({ Hosts, Consequences }: WhatIfShape, { strong, health }: TextStyle): string[] {
  const lines = Consequences.map(({ Status, Text }) => `  ${health(tones[Status], wrap(Text, width, '    ').trim())}`)
  return [strong(`Without ${oneLine(listed(Hosts))}:`), ...lines]
}

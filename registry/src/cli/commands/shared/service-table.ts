/** Services with the health of their instances, a row each. */

import type { ServiceStatusShape, StatusWord } from '../../../api/shapes.ts'
import type { Tone } from '../../../diagnosis/health.ts'
import { shortened } from '../../../lib/counts.ts'
import type { TextStyle } from '../../colour.ts'
import { columns } from '../../command.ts'

export const tones: Readonly<Record<StatusWord, Tone>> = { passing: 'good', warning: 'warn', critical: 'bad' }

const cellMax = 64

/** Columns for user-chosen names, one of which may be very long. */
export const namedColumns = (rows: readonly (readonly string[])[]) => columns(rows, 2, cellMax)

const titles = ['Service', 'Instances', 'Passing', 'Warning', 'Critical', 'Hosts']

export function serviceTable(services: readonly ServiceStatusShape[], { health }: TextStyle): string[][] {
  return [
    titles,
    ...services.map(({ Name, Status, Instances, Passing, Warning, Critical, Hosts }) => [
      health(tones[Status], Name),
      ...[Instances, Passing, Warning, Critical].map(String),
      places(Hosts),
    ]),
  ]
}

/** Notes on unchecked instances, for below the table, in which they count as passing. */
export function uncheckedLines(services: readonly ServiceStatusShape[]): string[] {
  const names = services.filter(({ Unchecked = 0 }) => Unchecked > 0).map(({ Name }) => Name)
  return names.length === 0 ? [] : [`Running, but not verified by a health check: ${shortened(names)}.`]
}

/** Width of the hosts column: the rest of 80 columns. */
const hostsMax = 28

/** `host1, host2 and 8 more` */
function places(hosts: readonly string[]): string {
  const first = (shown: number) => `${hosts.slice(0, shown).join(', ')} and ${hosts.length - shown} more`
  if (hosts.length === 1 || hosts.join(', ').length <= hostsMax) return hosts.join(', ')
  let shown = 1
  while (shown < hosts.length - 1 && first(shown + 1).length <= hostsMax) shown++
  return first(shown)
}

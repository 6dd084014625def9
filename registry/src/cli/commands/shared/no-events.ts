/** The words of `events` when it has none to show. */
import { thereAre } from '../../../diagnosis/missing-names.ts'
import { nearNames } from '../../../diagnosis/near-names.ts'
import { oneLine } from '../../../lib/one-line.ts'
import type { Invocation } from '../../command.ts'

/** The message, with the name that was probably meant; older agents do not tell that. */
export async function noEventsText({ client: { operator }, flagValues }: Invocation): Promise<string> {
  const { service, node } = Object.fromEntries(flagValues)
  const { Services = [], Hosts = [] } = ((service || node) && (await operator.status().catch(() => undefined))) || {}
  const unknown = (kind: string, name: string | undefined, rows: readonly { Name: string }[]) => {
    const names = rows.map(({ Name }) => oneLine(Name))
    if (!name || names.length === 0 || names.some((each) => each.toLowerCase() === name.toLowerCase())) return ''
    return ` No ${kind} is called ${name}.${thereAre(nearNames(name, names))}`
  }
  return `Nothing happened that these options ask for.${unknown('service', service, Services)}${unknown('host', node, Hosts)}`
}

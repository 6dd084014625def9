/** Keeps the services of abandoned hosts out of the catalog (`api/abandoned-hosts.ts`). Works whatever release such a host runs. */
import { abandonedCheckId, abandonedPrefix, abandonedText } from '../../api/abandoned-hosts.ts'
import { Refused } from '../../errors.ts'
import { type CheckResult, consulServiceId, type NodeName } from '../../model.ts'
import type { Command } from '../../store/command.ts'
import type { StoreView } from '../../store/view.ts'
import { hasWitnessMark } from './witness-marks.ts'

export const isAbandoned = (view: StoreView, node: NodeName): boolean =>
  view.kv(abandonedPrefix + node).value !== undefined && !hasWitnessMark(view, node)

/** A host that returns registers its services before it learns that it was abandoned. @throws Refused */
export function refuseAbandoned(command: Command, view: StoreView): void {
  if (command.type !== 'catalog.register' || (command.service?.id ?? consulServiceId) === consulServiceId) return
  if (isAbandoned(view, command.node.name)) throw new Refused(abandonedText(command.node.name))
}

export function abandonmentDuties(view: StoreView, name: NodeName): { log: string; command: Command }[] {
  const known = view.node(name).value
  if (known === undefined) return []
  const isMarked = known.checks.some(({ id }) => id === abandonedCheckId)
  if (!isAbandoned(view, name)) {
    const command: Command = { type: 'catalog.deregister', node: name, checkId: abandonedCheckId }
    return isMarked ? [{ log: `member '${name}' was readmitted`, command }] : []
  }
  const commands = known.services
    .filter(({ id }) => id !== consulServiceId)
    .map(
      ({ id }): Command => ({ type: 'catalog.deregister', node: name, serviceId: id, cause: 'its host was abandoned' }),
    )
  const check: CheckResult = {
    id: abandonedCheckId,
    name: 'Host was abandoned',
    status: 'critical',
    output: abandonedText(name),
    notes: '',
    serviceId: '',
    type: '',
    definition: {},
  }
  if (!isMarked) commands.push({ type: 'catalog.register', node: known.node, skipNodeUpdate: true, checks: [check] })
  return commands.map((command) => ({ log: `member '${name}' was abandoned, keeping its services out`, command }))
}

/**
 * Limits the checks of a service. Each check repeats the name, ID and tags of its service in responses and snapshots, so two small
 * requests could otherwise make a response of gigabytes.
 */
import type { LocalApi } from '../../agent/agent-api.ts'
import { BadRequest } from '../../errors.ts'
import type { CheckResult, NodeName, ServiceDefinition, ServiceId } from '../../model.ts'
import type { StoreView } from '../../store/view.ts'

const checksMax = 1000
const repeatedCharactersMax = 4 * 1024 * 1024

type RepeatedFields = Pick<ServiceDefinition, 'id' | 'name' | 'tags'>
type CheckIds = Pick<CheckResult, 'id' | 'serviceId'>

/** The services and checks that one node already has. */
interface Registered {
  service(id: ServiceId): RepeatedFields | undefined
  checks(): readonly CheckIds[]
}

/** Undefined if one request may register this many checks. Call it before reading the checks. */
export function checkLimitError(count: number, service: RepeatedFields, node: NodeName = ''): string | undefined {
  if (count > checksMax)
    return `the registration has ${count} checks, and the limit is ${checksMax}; register fewer at once`
  return count < 2 ? undefined : repetitionError(count, sizeOf(service) + node.length)
}

/** Also counts the checks that are already registered. @throws BadRequest */
export function expectRoomForChecks(
  registered: Registered,
  services: readonly RepeatedFields[],
  checks: readonly CheckIds[],
): void {
  const ids = new Set([...services.map(({ id }) => id), ...checks.map(({ serviceId }) => serviceId)])
  ids.delete('')
  for (const id of ids) {
    const service = services.findLast((each) => each.id === id) ?? registered.service(id)
    const size = service === undefined ? 0 : sizeOf(service)
    if (size * checksMax <= repeatedCharactersMax) continue
    const own = [...registered.checks(), ...checks].filter(({ serviceId }) => serviceId === id)
    const error = repetitionError(new Set(own.map((check) => check.id)).size, size)
    if (error !== undefined) throw new BadRequest(error)
  }
}

export const registeredAtAgent = (local: LocalApi): Registered => ({
  service: (id) => local.services().find(({ definition }) => definition.id === id)?.definition,
  checks: () => local.checks().map(({ result }) => result),
})

export const registeredInCatalog = (view: StoreView, node: NodeName): Registered => ({
  service(id) {
    const [found] = view.transaction([{ type: 'service.get', node, id }]).results ?? []
    return found?.type === 'service' ? found.service : undefined
  },
  checks: () => view.nodeChecks(node).value,
})

const sizeOf = ({ id, name, tags }: RepeatedFields): number => JSON.stringify([id, name, tags]).length

function repetitionError(count: number, size: number): string | undefined {
  if (count * size <= repeatedCharactersMax) return undefined
  return `each of ${count} checks would repeat ${size} characters of names and tags, and the limit is ${repeatedCharactersMax} in total; use fewer checks or tags`
}

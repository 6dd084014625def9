/** Keeps the services of replaced containers out of the catalog (`api/replaced-containers.ts`). */
import { markOf } from '../../api/container-meta.ts'
import { replacedKey, replacedText } from '../../api/replaced-containers.ts'
import { Refused } from '../../errors.ts'
import type { NodeName, ServiceDefinition } from '../../model.ts'
import type { Command } from '../../store/command.ts'
import type { StoreView } from '../../store/view.ts'
import type { LocalNode } from '../local/catalog-sync.ts'

function isReplaced(view: StoreView, service: Pick<ServiceDefinition, 'meta'>): boolean {
  const id = markOf(service, 'container')
  return id !== undefined && view.kv(replacedKey(id)).value !== undefined
}

/** @throws Refused */
export function refuseReplaced(command: Command, view: StoreView): void {
  if (command.type === 'catalog.register' && command.service && isReplaced(view, command.service))
    throw new Refused(`service ${command.service.id} is not registered, because ${replacedText}`)
}

export function replacementDuties(view: StoreView, node: NodeName): { log: string; command: Command }[] {
  const services = view.replacedContainers().size === 0 ? [] : (view.node(node).value?.services ?? [])
  return services
    .filter((service) => isReplaced(view, service))
    .map(({ id }) => ({
      log: `deregistering service '${id}' of member '${node}', because ${replacedText}`,
      command: { type: 'catalog.deregister', node, serviceId: id, cause: replacedText },
    }))
}

/** The registrations that the leader would accept. */
export function withoutReplaced(view: StoreView, local: LocalNode): LocalNode {
  if (view.replacedContainers().size === 0) return local
  const replaced = local.services.filter((service) => isReplaced(view, service)).map(({ id }) => id)
  return {
    ...local,
    services: local.services.filter(({ id }) => !replaced.includes(id)),
    checks: local.checks.filter(({ serviceId }) => !replaced.includes(serviceId)),
  }
}

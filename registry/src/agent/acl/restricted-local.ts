/** The services and checks of this agent, as one token may see and change them. */
import type { RequiredPermission } from '../../acl/access.ts'
import { lookedUp } from '../../acl/refusal-message.ts'
import { PermissionDenied } from '../../errors.ts'
import type { CheckDefinition } from '../../health/check-definition.ts'
import type { CheckId, NodeName, ServiceId } from '../../model.ts'
import type { LocalApi, TokenAccess } from '../agent-api.ts'
import { need } from './command-permissions.ts'
import { RowAccess } from './row-access.ts'

export function restrictedLocal(local: LocalApi, node: NodeName, access: TokenAccess): LocalApi {
  const rows = new RowAccess(access)
  const { key } = access
  const serviceName = (id: ServiceId) =>
    local.services().find(({ definition }) => definition.id === id)?.definition.name
  const expect = (needed: RequiredPermission | undefined) => {
    if (needed !== undefined && !rows.may(needed.resource, needed.name, needed.access)) {
      throw new PermissionDenied(undefined, needed)
    }
  }
  /** The permission for a service; undefined: there is no such service. @param given the id that the client gave */
  const servicePermission = (id: ServiceId, given = id) => {
    const name = serviceName(id)
    return name === undefined ? undefined : lookedUp(need('service', 'write', name), given)
  }
  /** A check belongs to its service, or to the node. An unknown one is left to the agent, which refuses it. */
  const expectCheck = (check: Pick<CheckDefinition, 'serviceId'> | undefined, given: string) =>
    expect(check && (servicePermission(check.serviceId, given) ?? need('node', 'write', node)))
  const known = (id: CheckId) => local.checks().find(({ definition }) => definition.id === id)?.definition
  return {
    services: () => local.services().filter(({ definition }) => rows.may('service', definition.name)),
    checks: () =>
      local.checks().filter(({ definition: { serviceId } }) => {
        const service = serviceId === '' ? undefined : serviceName(serviceId)
        return service === undefined ? rows.may('node', node) : rows.may('service', service)
      }),
    unfilteredCount: (list) => local[list]().length,
    // A token that may read a service may read its health, as in Consul.
    healthChecks(id) {
      const name = serviceName(id)
      return name !== undefined && rows.may('service', name) ? local.healthChecks(id) : []
    },
    async registerService(service, checks, replaceChecks, cause) {
      expect(need('service', 'write', service.name))
      expect(servicePermission(service.id))
      return local.registerService(service, checks, replaceChecks, cause, key)
    },
    async deregisterService(id, cause) {
      expect(servicePermission(id))
      return local.deregisterService(id, cause, key)
    },
    async registerCheck(check) {
      expectCheck(check, check.serviceId)
      expectCheck(known(check.id), check.id)
      return local.registerCheck(check, key)
    },
    async deregisterCheck(id, cause) {
      expectCheck(known(id), id)
      return local.deregisterCheck(id, cause, key)
    },
    async updateTtl(id, status, output, cause) {
      expectCheck(known(id), id)
      return local.updateTtl(id, status, output, cause)
    },
  }
}

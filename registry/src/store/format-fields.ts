/**
 * Fields that rows have from `newerApiFormat` on. They are skipped in a command of a lower level (`migrations/log-levels.ts`).
 * A field without a value is absent: most rows keep their size. Each function copies in a fixed order,
 * because snapshots are compared byte by byte.
 */
import type { AclTokenDefinition, Grants } from '../acl/model.ts'
import type { FormatVersion } from '../format-versions.ts'
import type { CheckResult, ServiceDefinition } from '../model.ts'
import { newerApiFormat } from './migrations/log-levels.ts'

type ServiceFields = Pick<ServiceDefinition, 'socketPath' | 'ports' | 'locality'>
type CheckFields = Pick<CheckResult, 'interval' | 'timeout'>
type GrantFields = Pick<Grants, 'templatedPolicies'>
type TokenFields = Pick<AclTokenDefinition, 'name' | 'authMethod' | 'isCopy'>

export function newerServiceFields(
  { socketPath, ports, locality }: ServiceFields,
  level: FormatVersion,
): ServiceFields {
  if (level < newerApiFormat) return {}
  return {
    ...(socketPath && { socketPath }),
    ...(ports?.length && { ports: ports.map(({ name, port, isDefault }) => ({ name, port, isDefault })) }),
    ...(locality && { locality: { region: locality.region, zone: locality.zone } }),
  }
}

export function newerCheckFields({ interval, timeout }: CheckFields, level: FormatVersion): CheckFields {
  return level < newerApiFormat ? {} : { ...(interval && { interval }), ...(timeout && { timeout }) }
}

export function newerGrantFields({ templatedPolicies = [] }: GrantFields, level: FormatVersion): GrantFields {
  if (level < newerApiFormat || templatedPolicies.length === 0) return {}
  return {
    templatedPolicies: templatedPolicies.map(({ template, name, datacenters }) => ({ template, name, datacenters })),
  }
}

export function newerTokenFields({ name, authMethod, isCopy }: TokenFields, level: FormatVersion): TokenFields {
  return level < newerApiFormat
    ? {}
    : { ...(name && { name }), ...(authMethod && { authMethod, ...(isCopy && { isCopy }) }) }
}

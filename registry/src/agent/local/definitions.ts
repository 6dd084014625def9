/** Services and checks that the configuration defines. They are read at every start and not written to the data directory. */
import type { CheckDefinition } from '../../health/check-definition.ts'
import type { CheckId, ServiceDefinition, ServiceId } from '../../model.ts'

export interface Definitions {
  services: { service: ServiceDefinition; checks: CheckDefinition[] }[]
  /** Checks of the node, of a service above, or of a service registered over HTTP. */
  checks: CheckDefinition[]
  /** The token secrets of definitions that have their own, by id. */
  tokens?: { services: ReadonlyMap<ServiceId, string>; checks: ReadonlyMap<CheckId, string> }
}

export const noDefinitions: Definitions = { services: [], checks: [] }

/** Which checks may run programs. */
export interface ScriptRules {
  /** Checks from configuration files may run programs. */
  files: boolean
  /** Checks registered over HTTP may run programs. */
  remote: boolean
}
export const noScripts: ScriptRules = { files: false, remote: false }

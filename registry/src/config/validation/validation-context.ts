/** The context of validators: facts beside the values of options, and where they report. */
import type { Definitions, ScriptRules } from '../../agent/local/definitions.ts'
import type { AgentConfig } from '../agent-config.ts'
import type { HostSystem } from '../host-system.ts'
import type { WatchDefinition } from '../watch-definitions.ts'

export interface ValidationContext {
  definitions: Definitions
  watches: WatchDefinition[]
  scripts: ScriptRules
  host: HostSystem
  errors: string[]
  warnings: string[]
  dev: boolean
  explicitPorts: AgentConfig['explicitPorts']
  /** Started as `consul`: the port of the command line is off unless asked for. */
  asConsul: boolean
}

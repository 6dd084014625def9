/** Every scenario, by the name of its recording. Add new steps after the existing steps whose results they could change. */
import { aclScenario } from './acl-scenario.ts'
import { openScenario } from './open-scenario.ts'
import type { Scenario } from './scenario.ts'
import { secureScenario } from './secure-scenario.ts'

export const scenarios: Readonly<Record<string, Scenario>> = {
  open: openScenario,
  acl: aclScenario,
  secure: secureScenario,
}

/**
 * The reasons to refuse new containers for safety. Each guard judges only what the command adds to the running project, so a project
 * that has always had a fault keeps deploying. A guard sends no request unless the command adds something.
 */
import type { Resources } from '../../resources/resources.ts'
import type { ProjectState } from '../projects/project-state.ts'
import type { CreationPlan } from './creation-plan.ts'
import { loweredProtectionObstacles } from './lowered-protection.ts'
import { publicPortObstacles } from './public-ports.ts'
import { rejectedLabelObstacles } from './rejected-labels.ts'
import { siteConflictObstacles } from './site-conflicts.ts'

const guards = [rejectedLabelObstacles, siteConflictObstacles, publicPortObstacles, loweredProtectionObstacles]

/** Changes nothing. */
export async function safetyObstacles(
  resources: Resources,
  state: ProjectState,
  plan: CreationPlan,
): Promise<string[]> {
  return (await Promise.all(guards.map((guard) => guard(resources, state, plan)))).flat()
}

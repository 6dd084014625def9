/**
 * The reasons to refuse new containers for safety. Each guard judges only what the command adds to the running project, so a project
 * that has always had a fault keeps deploying. A guard sends no request unless the command adds something.
 */
import type { Resources } from '../../resources/resources.ts'
import { cloneObstacles } from './cloned-data.ts'
import type { CreationPlan } from './creation-plan.ts'
import { loweredProtectionObstacles } from './lowered-protection.ts'
import { publicPortObstacles } from './public-ports.ts'
import { rejectedLabelObstacles } from './rejected-labels.ts'
import { type ClaimingProject, siteConflictObstacles } from './site-conflicts.ts'

const guards = [cloneObstacles, rejectedLabelObstacles, publicPortObstacles, loweredProtectionObstacles]

/** Changes nothing, but reserves the new sites and names of a locked project. */
export async function safetyObstacles(
  resources: Resources,
  project: ClaimingProject,
  plan: CreationPlan,
): Promise<string[]> {
  const results = guards.map((guard) => guard(resources, project.state, plan))
  return (await Promise.all([...results, siteConflictObstacles(resources, project, plan)])).flat()
}

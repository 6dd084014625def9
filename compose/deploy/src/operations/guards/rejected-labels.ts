import type { Resources } from '../../resources/resources.ts'
import type { ProjectState } from '../projects/project-state.ts'
import type { CreationPlan } from './creation-plan.ts'

export async function rejectedLabelObstacles(
  _resources: Resources,
  _state: ProjectState,
  _plan: CreationPlan,
): Promise<string[]> {
  return []
}

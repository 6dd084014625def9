/** The warnings of `up` about what works on a laptop, but is dangerous or fails on a server. */
import type { LockedProject } from '../../operations/projects/locked-project.ts'
import { mountAccessWarnings } from '../../operations/projects/mount-access.ts'
import type { Resources } from '../../resources/resources.ts'
import type { LocalProject } from '../commands/local-project.ts'

/**
 * Call when the containers have been observed. Never fails.
 * @param known the warnings of the last `up`, if nothing has changed since
 * @returns the warnings
 */
export async function warnOfDangers(
  resources: Resources,
  deployment: LockedProject,
  local: LocalProject,
  known?: string[],
): Promise<string[]> {
  const dangers = known ?? (await mountAccessWarnings(resources, deployment.state, local))
  for (const warning of dangers) deployment.warnEachTime(warning)
  return dangers
}

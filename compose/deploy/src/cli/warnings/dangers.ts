/** The warnings of `up` about what works on a laptop, but is dangerous or fails on a server. */
import type { LockedProject } from '../../operations/projects/locked-project.ts'
import { mountAccessWarnings } from '../../operations/projects/mount-access.ts'
import { containersOf } from '../../operations/projects/project-state.ts'
import type { Resources } from '../../resources/resources.ts'
import type { LocalProject } from '../commands/local-project.ts'
import { publicDatabaseWarnings } from './public-databases.ts'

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
  const dangers = known ?? (await findDangers(resources, deployment, local))
  for (const warning of dangers) deployment.warnEachTime(warning)
  return dangers
}

async function findDangers(resources: Resources, { state }: LockedProject, local: LocalProject): Promise<string[]> {
  const hostsOf = (service: string): string[] => containersOf(state, service).map(({ host }) => host)
  const warnings = [publicDatabaseWarnings(resources, local, hostsOf), mountAccessWarnings(resources, state, local)]
  return (await Promise.all(warnings)).flat()
}

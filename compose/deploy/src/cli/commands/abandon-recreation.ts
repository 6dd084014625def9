/** The second half of `abandon`: the offer to restore and recreate what the host ran. */
import { print } from 'registrator/print'
import { Refusal } from 'rollcall-core/model/errors'
import { recreateLostServices } from '../../operations/restores/lost-services.ts'
import type { Predecessor } from '../../resources/networks/inheritance.ts'
import type { Resources } from '../../resources/resources.ts'
import { confirm } from '../confirmation.ts'

/** Without a terminal, and with `--yes` alone, the offer is declined. */
export const acceptsRecreation = (name: string, isConfirmed: boolean): Promise<boolean> =>
  isConfirmed
    ? Promise.resolve(false)
    : confirm(`Restore the backups and recreate the containers of ${name} on other hosts?`, false).then(
        () => true,
        (error) => (error instanceof Refusal ? false : Promise.reject(error)),
      )

/** @param affected the projects that are known to have lost containers @returns the projects that still lack containers */
export async function recreateProjects(
  resources: Resources,
  affected: readonly string[],
  others: readonly string[],
  predecessors: ReadonlyMap<string, Predecessor>,
): Promise<string[]> {
  const incomplete: string[] = []
  for (const project of new Set([...affected, ...others])) {
    const faults = await recreateLostServices(resources, project, predecessors, affected.includes(project))
    for (const fault of faults ?? []) resources.log(`Error: ${fault}`)
    if (faults === undefined ? affected.includes(project) : faults.length > 0) incomplete.push(project)
    else if (faults) print(`Project ${project} has all its containers.`)
  }
  return incomplete
}

/** Leaves out the projects with an unfinished restore, which `up` refuses. */
export async function adviseDeployment({ records }: Resources, projects: readonly string[]): Promise<void> {
  const recorded = await records.projects()
  const deployable = projects.filter((project) => !recorded.get(project)?.restore)
  if (deployable.length > 0) print(`Run "docker rollcall compose up -d" for: ${deployable.join(', ')}`)
}

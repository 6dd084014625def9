/** How the hosts recognize a project that `docker rollcall clone` has started from a backup, and how they describe the project. */
import type { CloneShape } from '../project-shapes.ts'

/** Marks the containers, volumes and network that the command creates. The value is the name of the clone. */
export const cloneLabel = 'rollcall.clone'

/** Such as "isolated clone of shop with the data of 2027-03-02T09:00:00Z". */
export function cloneText({ Source, At }: CloneShape): string {
  const text = `isolated clone of ${Source || 'another project'}`
  return At === '' ? `${text}, unfinished` : `${text} with the data of ${At}`
}

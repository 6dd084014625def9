/** Reads the lists of containers in the backups of all releases. Backups are immutable, so a list is converted at each reading. Pure. */
import type { BackedUpContainers } from '../model/backups/backed-up-containers.ts'
import { runStateOf } from '../model/jobs/finished-jobs.ts'
import { composeIdentity } from '../model/labels.ts'

type StoredContainers = Omit<BackedUpContainers, 'states'> & Partial<Pick<BackedUpContainers, 'states'>>

/** Release 0.8.0 has no `states`, so only the services of the described containers have a known state. */
export function migratedContainers(stored: StoredContainers): BackedUpContainers {
  const summaries = stored.containers.map(({ summary }) => summary)
  const services = Map.groupBy(summaries, ({ Labels }) => composeIdentity(Labels)?.service ?? '')
  const described = Object.fromEntries([...services].map(([name, own]) => [name, runStateOf(own)]))
  return { ...stored, states: { ...described, ...stored.states } }
}

/** What the modes of `x-rollcall.data` change in a restore. The project's record has the present modes, and a backup knows what it has left out. */
import type { Host } from 'rollcall-core/engine/hosts'
import { modeOfMount } from 'rollcall-core/model/data-modes'
import type { InspectedVolume } from 'rollcall-core/model/docker-shapes'
import { Refusal } from 'rollcall-core/model/errors'
import { union } from 'rollcall-core/model/lists'
import { dataModesOn } from 'rollcall-core/model/project-record'
import type { DataChoice } from '../../model/backups/backup-choice.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import type { RestoreTarget } from './restore-targets.ts'

/** Whether the backup has only the directory itself, because the data was disposable at the time. */
export const lacksContent = ({ backup, name }: DataChoice): boolean => backup.disposable?.includes(name) === true

/**
 * Touches no share. Docker would start the service on an empty local directory.
 * @param plannedVolumes the volumes that a host does not have yet
 * @returns the titles of the shared mounts
 * @throws Refusal
 */
export async function requireShares(
  { state, recovery }: LockedProject,
  targets: readonly RestoreTarget[],
  plannedVolumes: (host: Host) => InspectedVolume[],
): Promise<string[]> {
  const titles: string[] = []
  for (const { host, mounts: lists } of targets) {
    const modes = dataModesOn(state.name, state.record, host.name)
    const shared = lists.flatMap(({ mounts }) => mounts).filter((mount) => modeOfMount(modes, mount) === 'shared')
    if (shared.length === 0) continue
    // Without the modes, the host finds exactly those writable mounts that lie on its own disks.
    const list = { number: 1, mounts: shared.map((mount) => ({ ...mount, RW: true })) }
    const [local] = (await recovery.call(host, 'locate', [list], plannedVolumes(host))).items
    if (local)
      throw new Refusal(
        `${local.title} is shared, but is not on a network mount on ${host.name}. Mount the share at ${local.place.path} on ${host.name}, and run the command again.`,
      )
    titles.push(...shared.map(({ Name, Source }) => (Name ? `the volume ${Name}` : `the path ${Source}`)))
  }
  return union(titles)
}

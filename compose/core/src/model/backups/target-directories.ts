/**
 * A further target gets a new directory with each replacement of the backup password, because a restic repository keeps its master key.
 * The first directory is the target's URL itself. The hosts treat each directory as a target with its own URL and password. Pure.
 */
import type { FurtherTarget } from './recovery-plan.ts'

/** @param position counts from 0 */
export const directoryUrlOf = (url: string, position: number): string =>
  position === 0 ? url : `${url}/password-${position + 1}`

/** Where new backups go. */
export const presentDirectoryOf = ({ earlierDirectories = [], ...target }: FurtherTarget): FurtherTarget => ({
  ...target,
  url: directoryUrlOf(target.url, earlierDirectories.length),
})

/** Without those whose password the cluster lacks. */
export const earlierDirectoriesOf = ({ earlierDirectories = [], ...target }: FurtherTarget): FurtherTarget[] =>
  earlierDirectories.flatMap(({ password }, position) =>
    password === undefined ? [] : { ...target, url: directoryUrlOf(target.url, position), password },
  )

/** The present directory comes first. */
export const directoriesOf = (target: FurtherTarget): FurtherTarget[] => [
  presentDirectoryOf(target),
  ...earlierDirectoriesOf(target),
]

export const withNewDirectory = (target: FurtherTarget, password: string): FurtherTarget => ({
  ...target,
  password,
  earlierDirectories: [...(target.earlierDirectories ?? []), { password: target.password }],
})

/** An unfinished move, as the project's record stores it. The record has all that a later command needs to finish or undo the move. */
import { Refusal } from '../errors.ts'
import type { Step } from './steps.ts'

export interface MoveRecord {
  /** The time of the start. It is part of each name that the move creates. */
  id: string
  /** As the user named it. */
  service: string
  source: string
  target: string
  step: Step
  /** In the order in which they start. */
  containers: MovedContainer[]
  items: MovedItem[]
  /** All volumes of the containers, also those whose content is not copied. */
  volumes: string[]
  /** The keys of `ServiceRecord.paths` that change their host. */
  paths: string[]
}

export interface MovedContainer {
  /** On the source. */
  id: string
  name: string
  service: string
  number: number
  wasRunning: boolean
  restartPolicy: unknown
  /** The ports on which the container listened. */
  ports: number[]
}

/** A directory or file that is copied. Its paths contain no symbolic links. */
export interface MovedItem {
  title: string
  from: string
  to: string
  isFile: boolean
  /** The directory on the target that holds the copy until the commit point. */
  staging: string
  /** The deepest part of `to` that existed before the move. */
  existing: string
  /** The other mounts at or below `to`. */
  inner: { to: string; isFile: boolean }[]
  /** Where the data on the source is set aside. Undefined if it stays in place. */
  oldCopy?: string
  volume?: string
  /** The copy of disposable data has only the mounted directories and files. Write-once data is copied before the stop. */
  mode?: 'disposable' | 'write-once'
  /** For a path of the project. */
  manifests?: { from: ManifestEntry; to: ManifestEntry }
}

export interface ManifestEntry {
  file: string
  /** The item's path in the manifest. */
  path: string
}

/** Marks the containers and volumes that a move has created on the target, with the move's ID. */
export const moveLabel = 'rollcall.move'

export const moveCommand = (project: string, { service, target }: MoveRecord): string =>
  `docker rollcall move ${project} ${service} ${target}`

/** Whether clients may have written to the target. */
export const mayHaveStarted = ({ step }: MoveRecord): boolean => step === 'starting' || step === 'retiring'

const situations: Record<Step, (move: MoveRecord) => string> = {
  preparing: ({ source }) => `The service is still on ${source}`,
  discarding: ({ source }) => `The service is still on ${source}`,
  copying: ({ source }) => `The data is on ${source}, where the service may be stopped`,
  restoring: ({ source }) => `The data is on ${source}, where the service may be stopped`,
  publishing: ({ target }) => `The service is stopped, and its data has been copied to ${target}`,
  starting: ({ target }) => `The data is on ${target}, where the service may not have started yet`,
  retiring: ({ target }) => `The service is on ${target}`,
}

export const unfinishedMove = (project: string, move: MoveRecord): Refusal =>
  new Refusal(
    `the move of ${move.service} from ${move.source} to ${move.target} is unfinished. ${situations[move.step](move)}. ` +
      `When both hosts are reachable, run \`${moveCommand(project, move)}\`. If one of them has failed permanently, run \`docker rollcall abandon HOST\` first.`,
  )

/** Gathers the inputs of `pendingWork`, and remembers the result of an `up` for the next `up`. */
import { resolve } from 'node:path'
import { rollcallVersion } from 'registry/versions'
import { backupPolicyOf } from 'rollcall-core/model/backups/backup-policy'
import { failoverLabel } from 'rollcall-core/model/failover/failover-policy'
import { settingsOf } from 'rollcall-core/model/failover/project-settings'
import { composeIdentity } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import { projectMountsOf } from 'rollcall-core/model/placement/project-data'
import { configHashOf } from 'rollcall-core/model/revision'
import type { ProjectSnapshot, UpRequest } from '../../model/up-inputs.ts'
import { fingerprintsOf, hashOf, type PendingWork, pendingWork } from '../../operations/projects/pending-work.ts'
import { checkoutIdOf } from '../../resources/files/checkout.ts'
import { localStampOf } from '../../resources/files/stamps.ts'
import { imagesOfService } from '../../resources/images/project-images.ts'
import { chooseVersion } from '../../resources/images/version-choice.ts'
import { isSameVersion } from '../../resources/images/versions.ts'
import type { Resources } from '../../resources/resources.ts'
import { readCluster, snapshotOf, watchedServices } from '../../resources/snapshot.ts'
import { composePrograms } from '../access/compose-programs.ts'
import { readLastUp, removeLastUp, saveLastUp } from '../access/last-up.ts'
import type { ComposeArguments } from './compose-arguments.ts'
import type { LocalProject } from './local-project.ts'

export interface UpReview {
  pending: PendingWork
  snapshot: ProjectSnapshot
  /** The warnings of the last `up` that hold as long as nothing is pending. */
  warnings: string[]
  /** The part of `warnings` that holds as long as no revision is pending, and that costs requests to find. */
  dangers: string[]
  /** Makes all work pending until `remember` succeeds. */
  forget(): void
  /** Call under the project's lock, when all work has succeeded. */
  remember(warnings: string[], dangers: string[]): Promise<void>
}

/** Reads the cluster while Compose resolves the project. Changes nothing. */
export async function reviewUp(
  resources: Resources,
  parsed: ComposeArguments,
  reading: Promise<LocalProject>,
  readAgain: () => Promise<LocalProject>,
  pluginVersion: string = rollcallVersion,
): Promise<UpReview> {
  const cluster = readCluster(resources)
  // A fault of the project is reported first.
  cluster.catch(() => {})
  const local = await reading
  const request = requestOf(local, parsed, pluginVersion)
  const snapshot = await snapshotOf(resources, await cluster, request)
  const place = { project: local.project.name, hosts: resources.hosts.all.map(({ address }) => address) }
  const last = readLastUp(process.env, place)
  const pending = pendingWork(request, snapshot, last.fingerprints)
  const remember = async (warnings: string[], dangers: string[]): Promise<void> => {
    // Starting a container changes no fingerprint.
    if (!pending.revision && !pending.backups && !pending.standbys) return saveLastUp(process.env, place, last)
    const after = await snapshotOf(resources, await readCluster(resources), request)
    // Compose has read the project again, perhaps after an edit. A pull or a build takes no lock.
    const configuration = hashOf([
      request.definition,
      union(after.containers.map(({ container }) => configHashOf(container.Labels))).sort(),
    ])
    const checks = await Promise.all([
      configuration === last.configuration ||
        readAgain().then((again) => definitionOf(again, pluginVersion) === request.definition),
      hashOf(after.images) === hashOf(snapshot.images) || runsCurrentImages(resources, request),
    ])
    if (snapshot.isComplete && after.isComplete && checks.every(Boolean))
      saveLastUp(process.env, place, { fingerprints: fingerprintsOf(request, after), configuration, warnings, dangers })
  }
  const { warnings, dangers } = last
  return { pending, snapshot, warnings, dangers, remember, forget: () => removeLastUp(process.env, place) }
}

function requestOf(local: LocalProject, parsed: ComposeArguments, pluginVersion: string): UpRequest {
  const { project, services, directory, commit, removesFiles } = local
  const mounts = watchedServices(local).map((name) => projectMountsOf(project, directory, name))
  const sources = union(mounts.flat().map(({ path }) => resolve(directory, path)))
  const hasLabel = (label: string): boolean => services.some((name) => project.services[name]?.labels?.[label])
  const stamp = localStampOf(sources)
  return {
    project,
    services,
    definition: definitionOf(local, pluginVersion),
    // The hosts record which files are committed.
    files:
      stamp && hashOf([stamp, services, mounts, checkoutIdOf(directory), sources.length > 0 && commit, removesFiles]),
    asksForBackups: backupPolicyOf({}, local.defaultBackup) !== undefined || hasLabel('rollcall.backup'),
    asksForFailover: Boolean(local.defaultFailover || settingsOf(project).failover) || hasLabel(failoverLabel),
    options: [...parsed.options.keys(), ...(process.env.COMPOSE_PROGRESS ? ['progress'] : [])],
  }
}

function definitionOf(local: LocalProject, pluginVersion: string): string {
  const { project, directory } = local
  const { env } = process
  const injected = [project.secrets, project.configs].flatMap((all = {}) =>
    Object.values(all).map(({ environment = '' }) => env[environment]),
  )
  return hashOf([
    {
      ...local,
      project: { ...project, warnings: undefined },
      commit: undefined,
      removesOrphans: undefined,
      listedFiles: undefined,
      requiresBackup: undefined,
    },
    Object.entries(env)
      .filter(([name]) => name.startsWith('COMPOSE_'))
      .sort(),
    injected,
    checkoutIdOf(directory),
    localStampOf(composePrograms(env)),
    // Another release may write other plans for the same project.
    pluginVersion,
  ])
}

async function runsCurrentImages({ images }: Resources, { project, services }: UpRequest): Promise<boolean> {
  const names = union(...services.map((name) => imagesOfService(project, name)))
  return (await Promise.all(names.map((name) => images.versions.facts(name)))).every((facts) => {
    const { version } = chooseVersion(facts, { project: project.name })
    return facts.uses
      .filter(
        (use) =>
          use.project === project.name && services.includes(composeIdentity(use.container.Labels)?.service ?? ''),
      )
      .every((use) => isSameVersion(use.version, version))
  })
}

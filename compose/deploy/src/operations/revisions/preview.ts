/** Predicts what `up` would do with each container, by comparing the project with its containers and its latest revision. Changes nothing. */

import { randomBytes } from 'node:crypto'
import { posix } from 'node:path'
import { toBytes } from 'rollcall-core/files/byte-paths'
import { listFiles } from 'rollcall-core/files/local-files'
import { messageOf } from 'rollcall-core/model/errors'
import { union } from 'rollcall-core/model/lists'
import type { Placement } from 'rollcall-core/model/placement/placement-shapes'
import { projectMountsOf } from 'rollcall-core/model/placement/project-data'
import type { KeptFile, KeptMount, Revision, ServiceDefinition, ServiceRevision } from 'rollcall-core/model/revision'
import { configHashOf, isEdited } from 'rollcall-core/model/revision'
import type { ServiceChanges, ServicePreview } from '../../model/service-changes.ts'
import {
  definitionOf,
  describeChanges,
  fileChanges,
  nameChanges,
  noChanges,
  settingChanges,
  variablesIn,
} from '../../model/service-changes.ts'
import { parseImageName } from '../../resources/images/image-name.ts'
import { namedUsesOf, withVersion } from '../../resources/images/image-uses.ts'
import { imagesOfService, plannedVersion } from '../../resources/images/project-images.ts'
import { isSameVersion } from '../../resources/images/versions.ts'
import type { Resources } from '../../resources/resources.ts'
import { RevisionFiles } from '../../resources/revisions/revision-files.ts'
import { readRevisions } from '../../store/revision-records.ts'
import type { ProjectModel } from '../projects/project-planner.ts'
import type { ProjectState } from '../projects/project-state.ts'
import type { Original } from '../relocation/original.ts'
import { inspectProject } from '../relocation/original.ts'

interface PreviewInput extends ProjectModel {
  state: ProjectState
  /** The selected services. */
  placed: Placement['services']
  removesOrphans: boolean
  /** Asks Compose for the hash of each service. Needed only for containers without a revision. */
  configHashes(): Promise<Record<string, string>>
}

interface ProjectPreview {
  revision: Revision | undefined
  services: ServicePreview[]
  warnings: string[]
}

/** For a command that holds no lock. */
export const revisionReader = (resources: Resources, project: string): RevisionFiles => {
  const name = `rollcall-revisions-${randomBytes(6).toString('hex')}`
  return new RevisionFiles(resources, project, (host) => resources.openDisk(host, name))
}

export async function previewChanges(resources: Resources, input: PreviewInput): Promise<ProjectPreview> {
  const { state, project, placed, removesOrphans } = input
  const preview: ProjectPreview = { revision: undefined, services: [], warnings: [] }
  const warn = (error: unknown): undefined => void preview.warnings.push(messageOf(error))
  const revision = (await readRevisions(resources.registry, state.name, 'stale').catch(warn))?.revisions.at(-1)
  const originals = await inspectProject(resources, state)
  const files = revisionReader(resources, state.name)
  try {
    for (const service of Object.keys(placed).sort()) {
      const entry = revision?.services[service]
      const own = originals.filter(({ identity }) => identity.service === service)
      const stored =
        entry && own.length > 0 ? await files.read(revision.number, service, entry, false).catch(warn) : undefined
      preview.services.push(await previewService(resources, input, service, own, stored?.revision))
    }
  } finally {
    await files.close()
  }
  const orphans = originals.filter(({ identity }) => removesOrphans && !(identity.service in project.services))
  for (const [service, own] of Map.groupBy(orphans, ({ identity }) => identity.service))
    preview.services.push({
      service,
      ...noChanges(),
      containers: own.map(({ name, host }) => ({ name, host: host.name, action: 'remove' })),
    })
  return { ...preview, revision }
}

async function previewService(
  resources: Resources,
  input: PreviewInput,
  service: string,
  originals: readonly Original[],
  revision: ServiceRevision | undefined,
): Promise<ServicePreview> {
  const { project, placed, state } = input
  const preview: ServicePreview = { service, ...noChanges(), containers: [] }
  const replicas = Object.entries(placed[service]?.replicas ?? {})
  const wanted = definitionOf(project, service)
  // Compose removes the containers with the highest numbers, and gives new containers the next numbers.
  for (const [at, original] of originals.entries()) {
    const { name, summary, identity } = original
    const changes = at < replicas.length ? await changesOf(resources, input, original, wanted, revision) : undefined
    const isOutdated = changes !== undefined && describeChanges({ ...preview, ...changes }).length > 0
    const action = !changes ? 'remove' : isOutdated ? 'recreate' : summary.State === 'running' ? 'keep' : 'start'
    if (isOutdated) Object.assign(preview, changes)
    preview.containers.push({
      name,
      host: (isOutdated && placed[service]?.replicas[identity.number]) || original.host.name,
      action,
    })
  }
  const lastNumber = originals.at(-1)?.identity.number ?? 0
  // The containers of an unreachable host are unknown.
  for (const [at, [, host]] of replicas.slice(originals.length).entries()) {
    const name = project.services[service]?.container_name ?? `${project.name}-${service}-${lastNumber + at + 1}`
    if (!state.unobservedHosts.includes(host)) preview.containers.push({ name, host, action: 'create' })
  }
  if (revision !== undefined)
    preview.files = fileChanges(revision.mounts, await localMountsOf(input, service, revision))
  return preview
}

async function changesOf(
  { images, records }: Resources,
  { project, placed, configHashes }: PreviewInput,
  { host, summary, details, identity: { service } }: Original,
  wanted: ServiceDefinition,
  revision: ServiceRevision | undefined,
): Promise<Omit<ServiceChanges, 'files'>> {
  const hash = configHashOf(summary.Labels)
  const known = revision?.containers.some(({ request }) => configHashOf(request.Labels) === hash)
    ? revision.definition
    : undefined
  const present = variablesIn(details.Config.Env)
  const variablesOf = ({ environment = {} }: ServiceDefinition): Map<string, string | null | undefined> =>
    new Map(Object.entries(environment))
  // Docker merges the image's variables with the service's variables, so a removal shows only with a stored definition.
  const former = known
    ? variablesOf(known)
    : new Map(
        [...variablesOf(wanted)].flatMap(([name, value]) =>
          present.has(name) || value === null ? [[name, value === null ? null : present.get(name)]] : [],
        ),
      )
  const changes = { ...noChanges(), variables: nameChanges(former, variablesOf(wanted)) }
  const [use] = await namedUsesOf(host, summary)
  const [name = ''] = imagesOfService(project, service)
  const hosts = Object.fromEntries(
    Object.entries(placed).map(([each, { replicas }]) => [each, Object.values(replicas)]),
  )
  const { version } = await plannedVersion(records, await images.versions.facts(name), { project, hosts })
  const isRenamed = parseImageName(use?.name ?? '').reference !== name
  if (use && (isRenamed || !isSameVersion(version, (await withVersion(use)).version))) {
    const to = project.services[service]?.image ?? `${project.name}-${service}`
    changes.images = [{ from: isRenamed ? use.name : to, to }]
  }
  if (known) changes.settings = settingChanges(known, wanted)
  else if (describeChanges(changes).length === 0 && (await configHashes())[service] !== hash)
    changes.settings = ['not known in detail']
  if (isEdited(summary.Labels)) changes.settings = union(changes.settings, ['labels'])
  const { files: _, ...result } = changes
  return result
}

/** A missing source keeps its copy on the host. */
async function localMountsOf(
  { project, directory }: ProjectModel,
  service: string,
  { mounts }: ServiceRevision,
): Promise<KeptMount[]> {
  const listed = projectMountsOf(project, directory, service)
    .filter(({ isData }) => !isData)
    .map(async (mount) => {
      const kept = mounts.find(({ path }) => path === mount.path)
      if (kept && !kept.files) return kept
      const local = {
        path: 'mount',
        source: toBytes(posix.resolve(directory, mount.path)),
        isData: false,
        isProject: false,
      }
      const entries = await listFiles([local], { uid: 0, gid: 0 }, new Map())
      if (kept && entries.get(local.path)?.isPlaceholder) return kept
      return {
        ...mount,
        files: [...entries].map(([path, entry]): [string, KeptFile] => [path.slice(local.path.length), entry]),
      }
    })
  return Promise.all(listed)
}

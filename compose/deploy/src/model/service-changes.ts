/** What differs between two versions of a service. Has names, and never the values of variables, settings or files. Pure. */

import { isDeepStrictEqual } from 'node:util'
import { union } from 'rollcall-core/model/lists'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import type { ContainerSpecification, KeptFile, ServiceDefinition, ServiceRevision } from 'rollcall-core/model/revision'

type NameChanges = Record<'added' | 'changed' | 'removed', string[]>

export interface ServiceChanges {
  /** The two names are equal if only the version differs. */
  images: { from: string; to: string }[]
  variables: NameChanges
  /** Keys of the Compose file. */
  settings: string[]
  files: NameChanges
}

export interface ContainerChange {
  name: string
  host: string
  action: 'create' | 'recreate' | 'remove' | 'start' | 'stop' | 'keep'
}

export interface ServicePreview extends ServiceChanges {
  service: string
  containers: ContainerChange[]
}

type Files = readonly (readonly [path: string, file: Pick<KeptFile, 'type' | 'content' | 'mode'>])[]

export function nameChanges<T>(from: ReadonlyMap<string, T>, to: ReadonlyMap<string, T>): NameChanges {
  const names = union([...from.keys()], [...to.keys()]).sort()
  return {
    added: names.filter((name) => !from.has(name)),
    changed: names.filter((name) => from.has(name) && to.has(name) && !isDeepStrictEqual(from.get(name), to.get(name))),
    removed: names.filter((name) => !to.has(name)),
  }
}

export const namesIn = ({ added, changed, removed }: NameChanges): string[] => [...added, ...changed, ...removed].sort()

export const noChanges = (): ServiceChanges => ({
  images: [],
  variables: nameChanges(new Map(), new Map()),
  settings: [],
  files: nameChanges(new Map(), new Map()),
})

export const variablesIn = (environment: readonly string[] | null | undefined): Map<string, string> =>
  new Map((environment ?? []).map((entry) => entry.split(/=(.*)/s, 2) as [string, string]))

/** Leaves out the mounts that are too large for a revision on either side. Git passes on only the executable bit. */
export function fileChanges(
  from: readonly { path: string; files?: Files | undefined }[],
  to: readonly { path: string; files?: Files | undefined }[],
): NameChanges {
  const unknown = [...from, ...to].flatMap(({ path, files }) => (files ? [] : path))
  const contentsIn = (mounts: typeof from): Map<string, string> =>
    new Map(
      mounts.flatMap(({ path, files = [] }) =>
        files
          .filter(([, { type }]) => type !== 'directory' && !unknown.includes(path))
          .map(
            ([rest, { content, mode }]) =>
              [(path + Buffer.from(rest, 'latin1')).replace(/^\.\//, ''), `${content} ${mode & 0o100}`] as const,
          ),
      ),
    )
  return nameChanges(contentsIn(from), contentsIn(to))
}

/** The service without the keys that Compose leaves out of its hash, and with Docker's names of volumes and networks. */
export function definitionOf(project: ComposeProject, name: string): ServiceDefinition {
  const { deploy, volumes, networks = {}, ...service } = project.services[name] ?? {}
  const { replicas: _, ...rules } = deploy ?? {}
  const ignored = ['build', 'pull_policy', 'scale', 'depends_on', 'profiles', 'develop']
  const definition = {
    ...Object.fromEntries(Object.entries(service).filter(([key]) => !ignored.includes(key))),
    deploy: rules,
    volumes: volumes?.map((each) => ({ ...each, source: project.volumes?.[each.source ?? '']?.name ?? each.source })),
    networks: Object.fromEntries(
      Object.entries(networks).map(([key, each]) => [project.networks?.[key]?.name ?? key, each]),
    ),
  }
  return { ...definition, ...(volumes ? {} : { volumes: [] }) }
}

/** Without the image and the variables. */
export function settingChanges(from: ServiceDefinition, to: ServiceDefinition): string[] {
  // A stored definition has lost its undefined values.
  const textsOf = ({
    image: _image,
    environment: _environment,
    ...settings
  }: ServiceDefinition): Map<string, unknown> =>
    new Map(Object.entries(settings).map(([key, value]) => [key, JSON.stringify(value)]))
  return namesIn(nameChanges(textsOf(from), textsOf(to)))
}

export function revisionChanges(from: ServiceRevision, to: ServiceRevision): ServiceChanges {
  const [before, after] = [from, to].map(({ containers }) => containers.at(-1)) as [
    ContainerSpecification,
    ContainerSpecification,
  ]
  return {
    ...containerChanges(before, after),
    settings: from.definition && to.definition ? settingChanges(from.definition, to.definition) : [],
    files: fileChanges(from.mounts, to.mounts),
  }
}

export function containerChanges(
  from: ContainerSpecification,
  to: ContainerSpecification,
): Pick<ServiceChanges, 'images' | 'variables'> {
  const images = to.images.flatMap(({ target, name, version }) => {
    const former = from.images.find((each) => each.target === target)
    const isSame = former?.name === name && former.version.some((digest) => version.includes(digest))
    return former === undefined || isSame ? [] : { from: former.name, to: name }
  })
  return { images, variables: nameChanges(variablesIn(from.request.Env), variablesIn(to.request.Env)) }
}

const shownNamesMax = 20

/** One line for each kind of change, such as "variables: A added, B changed". */
export function describeChanges({ images, variables, settings, files }: ServiceChanges): string[] {
  const listed = (changes: NameChanges): string[] =>
    Object.entries(changes).flatMap(([kind, names]) => names.map((name) => `${name} ${kind}`))
  const kinds = {
    image: images.map(({ from, to }) => (from === to ? `another version of ${to}` : `${from} -> ${to}`)),
    variables: listed(variables),
    settings,
    files: listed(files),
  }
  return Object.entries(kinds).flatMap(([kind, all]) => {
    const more = all.length > shownNamesMax ? ` and ${all.length - shownNamesMax} more` : ''
    return all.length === 0 ? [] : `${kind}: ${all.slice(0, shownNamesMax).join(', ')}${more}`
  })
}

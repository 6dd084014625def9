/**
 * Compose recreates a container if an image's ID differs from the ID in the container's labels. One version has different IDs on different
 * hosts, so the proxy makes the two IDs equal exactly if the container runs its project's version. Compose 2.31 and newer inspect the images
 * first, and get adjusted labels. Earlier versions of Compose list the containers first, and get an adjusted ID. Other clients see the facts.
 */
import { hash } from 'node:crypto'
import { parseFilters } from 'rollcall-core/engine/filters'
import type { ContainerSummary, Labels } from 'rollcall-core/model/docker-shapes'
import { projectLabel } from 'rollcall-core/model/labels'
import { parseImageName } from './image-name.ts'
import { composeIdOf, composeImageLabel, composeVolumesLabel, type ImageUse } from './image-uses.ts'
import { chooseVersion, type ImageFacts } from './version-choice.ts'
import { type ImageDetails, isSameVersion, platformManifestsOf } from './versions.ts'

interface ClientRequest {
  isFromCompose: boolean
  query: string
  request: { headers: { 'user-agent'?: string | undefined } }
}

export class ComposeLabels {
  /** The project whose containers Compose has listed last. Requests for images name no project. */
  listedProject = ''
  /** The IDs of the containers that Compose must recreate, although their configuration is unchanged. */
  outdatedIds: string[] = []
  /** The IDs to show in labels, by image reference. */
  readonly #shownIds = new Map<string, { use: ImageUse; id: string }[]>()
  /** The user agents that have asked for manifests. */
  readonly #manifestClients = new Set<string | undefined>()

  /** Call with each list of containers that a client gets. */
  present(call: ClientRequest, containers: ContainerSummary[]): ContainerSummary[] {
    if (!call.isFromCompose) return containers
    const filter = parseFilters(call.query).label?.find((label) => label.startsWith(`${projectLabel}=`))
    this.listedProject = filter?.slice(projectLabel.length + 1) ?? this.listedProject
    return containers.map((each) => ({
      ...each,
      Labels: listsFirst(call) ? this.#withHash(each) : this.labelsOf(each),
    }))
  }

  /** The labels as Compose has seen them. */
  labelsOf({ Id, Labels }: ContainerSummary): Labels {
    const labels = this.#withHash({ Id, Labels })
    for (const { use, id } of [...this.#shownIds.values()].flat()) {
      if (use.container.Id !== Id) continue
      const [label, prefix] = use.target === '' ? [composeImageLabel, ''] : [composeVolumesLabel, `${use.target}=`]
      const entries = (labels[label] ?? '').split(',')
      labels[label] = entries.map((entry) => (entry.startsWith(prefix) ? prefix + id : entry)).join(',')
    }
    return labels
  }

  #withHash({ Id, Labels }: Pick<ContainerSummary, 'Id' | 'Labels'>): Labels {
    return { ...Labels, ...(this.outdatedIds.includes(Id) && { 'com.docker.compose.config-hash': 'outdated' }) }
  }

  /** Call with each inspection that Compose gets. */
  presentImage(call: ClientRequest, facts: ImageFacts, project: string, image: ImageDetails): ImageDetails {
    const uses = facts.uses.filter((use) => composeIdOf(use) !== undefined)
    const isCurrent = (use: ImageUse): boolean =>
      isSameVersion(use.version, chooseVersion(facts, { project: use.project }).version)
    if (listsFirst(call)) {
      const own = uses.filter((use) => use.project === project)
      const outdated = own.filter((use) => !isCurrent(use)).map(composeIdOf)
      const Id = [...own.map(composeIdOf), image.Id].find((id) => !outdated.includes(id)) ?? otherId(image.Id)
      return { ...image, Id }
    }
    const shown = uses.flatMap((use) => {
      const id = expectedId(image, use)
      if (isCurrent(use) === (id === composeIdOf(use))) return []
      return [{ use, id: isCurrent(use) ? id : otherId(id) }]
    })
    const { reference } = parseImageName(facts.name)
    // While Compose recreates containers, it also inspects images without their manifests, and does not compare these IDs.
    const client = call.request.headers['user-agent']
    if (/[?&]manifests=/.test(call.query)) this.#manifestClients.add(client)
    else if (this.#manifestClients.has(client)) return image
    this.#shownIds.set(reference, shown)
    return image
  }

  /** Call when the name gets another image. Some releases of Compose take the ID from the builder, without an inspection. */
  forget(name: string): void {
    this.#shownIds.delete(parseImageName(name).reference)
  }
}

export const listsFirst = ({ request }: ClientRequest): boolean =>
  Number(/compose\/v?2\.(\d+)/.exec(request.headers['user-agent'] ?? '')?.[1]) < 31

const otherId = (id: string): string => `sha256:${hash('sha256', id)}`

/** If the inspection has manifests, Compose uses the manifest of one platform, because attestations change the ID in every build. */
function expectedId(image: ImageDetails, use: ImageUse): string {
  const manifests = platformManifestsOf(image)
  const architecture = use.container.ImageManifestDescriptor?.platform?.architecture ?? use.image?.Architecture
  const manifest =
    manifests.find(({ ID }) => ID === composeIdOf(use)) ??
    manifests.find(({ ImageData }) => ImageData?.Platform.architecture === architecture) ??
    manifests[0]
  return manifest?.ID ?? image.Id
}

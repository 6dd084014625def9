/** Compares a project's containers before and after a command, for its history. Pure. */
import type { ImagePlacementShape, ServiceChangeShape } from 'registry/deployments'
import { splitPhase } from 'registry/replacements'
import { composeIdentity } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import type { ProjectState } from './project-state.ts'

/** A container, or without `id` the attempt to create a container. */
export interface PlacedImage {
  id?: string
  service: string
  image: string
  imageId: string
  host: string
  hasFailed?: boolean
}

/** Includes the recorded containers of unreachable hosts. A successor counts only when it is ready. */
export function placedImages({ containers, record, unobservedHosts }: ProjectState): PlacedImage[] {
  const recorded = record.containers
    .filter(({ host }) => unobservedHosts.includes(host))
    .map((each) => ({ ...each, ImageID: each.Labels['com.docker.compose.image'] ?? '', Status: '' }))
  return [...containers.map(({ host, container }) => ({ ...container, host })), ...recorded].flatMap(
    ({ Id, Names, Image, ImageID, Labels, Status, host }) => {
      const { service = '', isOneOff = true } = composeIdentity(Labels) ?? {}
      if (isOneOff || Names.some((name) => splitPhase(name).phase === 'starting')) return []
      const hasFailed = /^(Exited \([1-9]|Restarting)|\(unhealthy/.test(Status)
      return { id: Id, service, image: Image, imageId: ImageID, host, hasFailed }
    },
  )
}

/**
 * @param after undefined while the command runs
 * @param known images from earlier entries. Docker lists only the ID of a container's image once the tag has moved to another image.
 */
export function serviceChanges(
  before: readonly PlacedImage[],
  attempts: readonly PlacedImage[],
  after: readonly PlacedImage[] | undefined,
  known: readonly ImagePlacementShape[],
): ServiceChangeShape[] {
  const all = [...before, ...attempts, ...(after ?? [])]
  const names = [...placements(all, []), ...known]
  return union(all.map(({ service }) => service))
    .sort()
    .flatMap((Service) => {
      const of = (list: readonly PlacedImage[] = []): PlacedImage[] => list.filter(({ service }) => service === Service)
      const added = of(after).filter(({ id }) => !before.some((each) => each.id === id))
      const isChanged = after !== undefined && (added.length > 0 || of(after).length !== of(before).length)
      // Each new container accounts for one attempt on its host. Hosts can have different IDs for one image.
      const attempted = of(attempts).filter(({ host }) => {
        const at = added.findIndex((each) => each.host === host)
        return at < 0 || added.splice(at, 1).length === 0
      })
      if (!isChanged && attempted.length === 0) return []
      const [Before = [], After = [], Attempted = []] = [of(before), of(after), attempted].map((list) =>
        placements(list, names),
      )
      return { Service, Before, After, Attempted }
    })
}

function placements(containers: readonly PlacedImage[], names: readonly ImagePlacementShape[]): ImagePlacementShape[] {
  const found = new Map<string, ImagePlacementShape>()
  for (const { image, imageId, host } of containers.toSorted((one, other) => one.host.localeCompare(other.host))) {
    const ImageID = imageId.replace('sha256:', '').slice(0, 12)
    const isId = /^(sha256:[0-9a-f]+|[0-9a-f]{12}|[0-9a-f]{64})$/.test(image)
    const Image = isId ? (names.find((each) => each.ImageID === ImageID && each.Image)?.Image ?? '') : image
    const Hosts = [...(found.get(`${Image} ${ImageID}`)?.Hosts ?? []), host]
    found.set(`${Image} ${ImageID}`, { Image, ImageID, Hosts })
  }
  return [...found.values()]
}

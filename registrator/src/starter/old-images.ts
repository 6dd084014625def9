/** Finds out whether the agent or Traefik runs an image that has gone long without security updates. */
import type { Millis } from 'registry/model'
import type { Condition } from 'registry/notice-debouncer'
import { imageAgeDaysMax, oldImageKind, oldImageSubjects } from 'registry/notices'
import type { ReadEngine } from 'registry/running-ports'

interface ListedContainer {
  Names: string[]
  ImageID: string
  /** In seconds since 1970. */
  Created: number
  Labels: Record<string, string> | null
}

interface InspectedImage {
  Created?: string
  RepoTags?: string[] | null
}

const day: Millis = 86_400_000
/** A reproducible build has a fixed date, such as 1970 or 1980, which says nothing about its age. */
const earliestRealDate: Millis = Date.UTC(2001, 0)
/** `scripts/installer/remote/image-updates.ts` sets the label and the tag. */
const updatedLabel = 'rollcall.updated'
const pulledTag = /^rollcall\/traefik:pulled-(.+)/

/** The agent's image stands for all of Rollcall's images, which an upgrade builds together. */
export async function oldImages(read: ReadEngine, now: Millis): Promise<Condition[]> {
  const containers = (await read('/containers/json')) as ListedContainer[]
  const watched = {
    [oldImageSubjects.rollcall]: containers.find(
      ({ Labels }) =>
        Labels?.['org.opencontainers.image.title'] === 'rollcall/registry' &&
        Labels['com.docker.compose.service'] === 'registry',
    ),
    [oldImageSubjects.traefik]: containers.find(({ Names }) => Names.includes('/rollcall-traefik')),
  }
  const conditions: Condition[] = []
  for (const [subject, container] of Object.entries(watched)) {
    if (container === undefined) continue
    const updatedAt = await updateTime(read, container)
    if (now - updatedAt <= imageAgeDaysMax * day) continue
    const date = new Date(updatedAt).toISOString().slice(0, 10)
    conditions.push({ kind: oldImageKind, subject, facts: { date }, gracePeriod: 0 })
  }
  return conditions
}

/** When the image was last known to be the newest. */
async function updateTime(read: ReadEngine, { ImageID, Created, Labels }: ListedContainer): Promise<Millis> {
  // An offline build has a new date, but the packages of the latest update.
  const labelledAt = Date.parse(Labels?.[updatedLabel] ?? '')
  if (!Number.isNaN(labelledAt)) return labelledAt
  // containerd's image store may have deleted the image.
  const image = (await read(`/images/${ImageID}/json`).catch(() => ({}))) as InspectedImage
  const dates = [image.Created, ...(image.RepoTags ?? []).map((tag) => pulledTag.exec(tag)?.[1])]
  const times = dates.map((date) => Date.parse(date ?? '')).filter((time) => time >= earliestRealDate)
  return times.length > 0 ? Math.max(...times) : Created * 1000
}

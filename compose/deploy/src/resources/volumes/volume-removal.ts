/** Decides which copies of a volume a removal may delete. Equal names and labels prove nothing: separate installations have both. Pure. */

import { PluginError } from 'rollcall-core/model/errors'
import type { VolumeRecord } from 'rollcall-core/model/project-record'

export interface VolumeCopy {
  host: string
  /** Whether the user has connected to this host, so that plain Compose would reach the copy too. */
  isOnConnectedHost: boolean
  /** The Compose project in the copy's labels. */
  project: string | undefined
  /** Whether removing the copy may delete data. */
  hasData: boolean
  /** The name of a container that mounts the copy. */
  user: string | undefined
}

export interface RemovalIntent {
  /** Whether the user has named the volume. Compose removes whatever has the name in its file. */
  isNamed: boolean
  /** Whether a service declares that each host has separate data. */
  isPerHost: boolean
}

/** @throws PluginError 403, because Compose reports status 409 as "still in use" and exits with status 0 */
export function copiesToRemove(
  name: string,
  record: VolumeRecord | undefined,
  copies: readonly VolumeCopy[],
  { isNamed, isPerHost }: RemovalIntent,
): VolumeCopy[] {
  const current = Object.keys(record?.hosts ?? {})
  if (isNamed && current.length === 0 && copies.length === 1) return [...copies]
  const hosts = current.length > 0 ? current : (record?.forgottenHosts ?? [])
  const recorded = copies.filter(({ host }) => hosts.includes(host))
  const [first] = [...recorded, ...copies]
  const related = copies.filter(
    (copy) =>
      copy === first || recorded.includes(copy) || (copy.project !== undefined && copy.project === first?.project),
  )
  const filled = related.filter(({ hasData }) => hasData)
  const refuse = (names: readonly string[]): never => {
    throw new PluginError(
      403,
      `${names.toSorted().join(' and ')} have separate volumes named ${name}. Run \`docker volume rm\` on the host that you mean.`,
    )
  }
  if (hosts.length === 0) {
    if (related.length < copies.length || filled.length > 1) refuse(copies.map(({ host }) => host))
    if (filled.length === 0 || isNamed) return related
    throw new PluginError(
      403,
      `volume ${name} on ${filled[0]?.host} has data, and no record shows that the volume belongs to this project. To delete the data, run \`docker --context rollcall volume rm ${name}\`.`,
    )
  }
  if (!isPerHost && !record?.isPerHost && recorded.some(({ hasData }) => hasData)) {
    if (hosts.length > 1) refuse(hosts)
    // The containers by which the copy was adopted may belong to the other installation.
    if (filled.length > 1 && hosts.some((host) => record?.adoptedHosts?.includes(host)))
      refuse(filled.map(({ host }) => host))
  }
  const foreign = filled.find((copy) => !copy.isOnConnectedHost && record?.adoptedHosts?.includes(copy.host))
  if (foreign !== undefined && recorded.includes(foreign) && !isNamed)
    throw new PluginError(
      403,
      `only plain Compose has used volume ${name} on ${foreign.host}, so the volume may belong to a separate installation. To delete its data, run "docker compose down -v" on ${foreign.host}. To keep two installations, choose another project name with -p.`,
    )
  return related.filter((copy) => recorded.includes(copy) || (!copy.hasData && copy.user === undefined))
}

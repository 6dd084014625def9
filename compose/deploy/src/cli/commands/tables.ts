/** The tables that `plan` and `up` print. Pure. */

import { isIPv6 } from 'node:net'
import { alignedRows } from 'registry/aligned-rows'
import { formatDuration } from 'registry/duration'
import { siteUrls } from 'registry/entry-point'
import { oneLine } from 'registry/one-line'
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { isJobTemplate } from 'rollcall-core/model/jobs/job-labels'
import { composeIdentity } from 'rollcall-core/model/labels'
import type { HostContainer } from 'rollcall-core/model/observed-record'
import { isFollowing } from 'rollcall-core/model/placement/following-ports'
import type { ServicePlacement } from 'rollcall-core/model/placement/placement-shapes'
import type { ServicePreview } from '../../model/service-changes.ts'
import { describeChanges } from '../../model/service-changes.ts'
import { isTlsPort, nonHttpPorts } from '../../model/sites/http-ports.ts'
import type { UpdatePolicy } from '../../model/update-policy.ts'

export function table(cells: readonly string[][]): string {
  const rows = cells.map((row) => row.map(oneLine))
  return alignedRows(rows, { gap: 3 })
    .map((row) => row.trimEnd())
    .join('\n')
}

/** Such as "host1 (2), host2". */
function countedHosts(hosts: readonly string[]): string {
  const groups = Map.groupBy(hosts.toSorted(), (host) => host)
  return [...groups].map(([host, { length }]) => (length > 1 ? `${host} (${length})` : host)).join(', ')
}

export function planTable(services: Record<string, ServicePlacement>): string {
  const rows = Object.entries(services).map(([name, { replicas, reason }]) => [
    name,
    countedHosts(Object.values(replicas)) || '-',
    reason,
  ])
  return table([['SERVICE', 'HOSTS', 'REASON'], ...rows.sort()])
}

export function updateTable(policies: Record<string, UpdatePolicy>): string {
  const rows = Object.entries(policies).map(([name, { order, reason, parallelism, delay }]) => {
    const pace = `${parallelism === Infinity ? 'all at once' : `${parallelism} at a time`}${delay > 0 ? `, ${formatDuration(delay)} apart` : ''}`
    return [name, order, reason === undefined ? pace : `never runs twice on a host, because it ${reason}`]
  })
  return table([['SERVICE', 'UPDATE', 'DETAILS'], ...rows.sort()])
}

export function runningTable(containers: readonly HostContainer[], hosts: readonly Host[]): string {
  const services = Map.groupBy(
    containers.filter(({ container }) => composeIdentity(container.Labels)?.isOneOff === false),
    ({ container }) => composeIdentity(container.Labels)?.service ?? '',
  )
  const rows = [...services].map(([name, members]) => {
    const urls = members.flatMap(({ host, container }) =>
      urlsOf(container, host, hosts.find((each) => each.name === host)?.address ?? host),
    )
    const states = new Set(
      members.map(({ container: { State, Status, Labels } }) =>
        isJobTemplate(Labels) ? 'scheduled' : State === 'exited' ? Status.replace(/\).*/, ')').toLowerCase() : State,
      ),
    )
    return [
      name,
      countedHosts(members.map(({ host }) => host)),
      [...states].join(', '),
      [...new Set(urls)].sort().join(', '),
    ]
  })
  return table([['SERVICE', 'HOSTS', 'STATE', 'URLS'], ...rows.sort()])
}

/** Docker chooses ports from here on. A site has such a port only for Traefik. */
const ephemeralPortMin = 32_768

function urlsOf({ Ports, Labels }: ContainerSummary, host: string, hostAddress: string): string[] {
  const sites = siteUrls(Labels)
  const ports = (Ports ?? []).flatMap(({ IP = '', PrivatePort, PublicPort, Type }) => {
    if (!PublicPort || (sites.length > 0 && PublicPort >= ephemeralPortMin)) return []
    const isEverywhere = isFollowing(Labels, { port: PublicPort, protocol: Type })
    const address = isEverywhere || ['', '0.0.0.0', '::'].includes(IP) ? hostAddress : IP
    const isTls = [PrivatePort, PublicPort].some(isTlsPort)
    const scheme = Type !== 'tcp' || nonHttpPorts.has(PrivatePort) ? Type : isTls ? 'https' : 'http'
    const port = `${scheme}:${PublicPort}`.replace(/^(http:80|https:443)$|^\w+/, '')
    const note = isEverywhere ? ' (on every host)' : /^(127\.|::1$)/.test(IP) ? ` (only on ${host})` : ''
    return [`${scheme}://${isIPv6(address) ? `[${address}]` : address}${port}${note}`]
  })
  return [...sites, ...ports]
}

/** The containers that change, and then the differences of each service. Empty if nothing changes. */
export function changeSections(services: readonly ServicePreview[]): string[] {
  const rows = services.flatMap(({ containers }) =>
    containers.filter(({ action }) => action !== 'keep').map(({ name, host, action }) => [name, host, action]),
  )
  const details = services.flatMap((each) => {
    const lines = describeChanges(each).map((line) => `  ${oneLine(line)}`)
    return lines.length === 0 ? [] : [`${oneLine(each.service)}:`, ...lines]
  })
  return [rows.length > 0 ? table([['CONTAINER', 'HOST', 'ACTION'], ...rows]) : '', details.join('\n')].filter(Boolean)
}

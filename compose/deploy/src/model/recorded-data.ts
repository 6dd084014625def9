/** What the records know about one host, without asking the host. Pure. */

import { posix } from 'node:path'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { highestEpochOf, type ProjectRecord, type VolumeRecord } from 'rollcall-core/model/project-record'
import { sharedIn } from 'rollcall-core/model/shared-data'

interface RecordedData {
  /** Such as "volume shop_data", or an absolute path on the host. */
  data: string
  /** '' for a volume that no service mounts. */
  project: string
  service: string | undefined
}

/** Without shared data, which other hosts have too, and without data that has failed over to another host. */
export function dataOnHost(
  projects: ReadonlyMap<string, ProjectRecord>,
  volumes: ReadonlyMap<string, VolumeRecord>,
  host: string,
): RecordedData[] {
  const shared = [...projects.values()].flatMap(({ dataModes }) => sharedIn(dataModes))
  const units = [...projects.values()].flatMap(({ failovers = {} }) => Object.values(failovers))
  const present = [...volumes].flatMap(([name, { hosts, isPerHost }]) => {
    // The record of a volume follows a takeover only at the project's next command.
    const unit = isPerHost ? undefined : units.find((each) => each.owner !== '' && each.volumes.includes(name))
    const isHere = unit ? unit.owner === host : hosts[host] !== undefined
    return isHere && !shared.includes(`volume:${name}`) ? [name] : []
  })
  const mounted = [...projects].flatMap(([project, { services, adoptedDirectories, dataModes }]) =>
    Object.entries(services).flatMap(([service, { volumes, paths }]) => {
      const pathOf = (key: string): string => {
        const path = key.slice(key.indexOf(':') + 1)
        const place = { project, adoptedDirectory: adoptedDirectories[host] }
        return posix.isAbsolute(path) ? path : pathOnHost(place, { path, isData: true })
      }
      return [
        ...volumes.filter((name) => present.includes(name)).map((name) => `volume ${name}`),
        ...Object.keys(paths).flatMap((key) =>
          paths[key]?.includes(host) && dataModes?.[key] !== 'shared' ? [pathOf(key)] : [],
        ),
      ].map((data) => ({ data, project, service }))
    }),
  )
  const others = present.map((name) => `volume ${name}`).filter((data) => !mounted.some((each) => each.data === data))
  return [...mounted, ...others.map((data) => ({ data, project: '', service: undefined }))]
}

/** Removes the host from the record, so that its services and their data count as new. */
export function dropHost(record: ProjectRecord, host: string): void {
  for (const { replicas, paths } of Object.values(record.services)) {
    for (const [number, each] of Object.entries(replicas)) if (each === host) delete replicas[Number(number)]
    for (const [key, hosts] of Object.entries(paths)) {
      paths[key] = hosts.filter((each) => each !== host)
      if (paths[key].length === 0) delete paths[key]
    }
  }
  for (const [name, assignment] of Object.entries(record.backups ?? {})) {
    if (assignment.host === host) {
      record.backupEpoch = highestEpochOf(record)
      delete record.backups?.[name]
      const service = record.services[assignment.service]
      if (service) service.isLostWithBackups = true
    } else if (assignment.receiver?.name === host) delete assignment.receiver
  }
  for (const { hosts } of Object.values(record.failovers ?? {})) delete hosts[host]
  const restoring = record.restore ? [record.restore.host, ...(record.restore.otherHosts ?? [])] : []
  if (record.restore && restoring.includes(host)) {
    const [first, ...otherHosts] = restoring.filter((each) => each !== host)
    if (first === undefined) delete record.restore
    else Object.assign(record.restore, { host: first, otherHosts })
  }
  delete record.adoptedDirectories[host]
  record.fileHosts = record.fileHosts.filter((each) => each !== host)
  record.containers = record.containers.filter((each) => each.host !== host)
}

export function mentionsHost(record: ProjectRecord, host: string): boolean {
  const without = structuredClone(record)
  dropHost(without, host)
  return JSON.stringify(without) !== JSON.stringify(record)
}

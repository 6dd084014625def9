/** Decides which services a restore covers, and for each service whether its containers stay or are created, and on which host. */

import { dataUnit } from 'registry/ownership'
import type { Host } from 'rollcall-core/engine/hosts'
import { dependenciesOf, sourcesOf, sourcesOverlap } from 'rollcall-core/model/backups/backed-up-containers'
import type { Backup } from 'rollcall-core/model/backups/backup-order'
import { backupPolicyOf } from 'rollcall-core/model/backups/backup-policy'
import { type MountList, mountListOf } from 'rollcall-core/model/backups/mount-list'
import { isSystemPath } from 'rollcall-core/model/data-places'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import { Refusal } from 'rollcall-core/model/errors'
import { listOf, union } from 'rollcall-core/model/lists'
import { isAnonymousVolume } from 'rollcall-core/model/observed-record'
import { requestedMounts } from 'rollcall-core/model/requested-project'
import { isJob } from 'rollcall-core/model/revision'
import { hasDataPerHost, serviceOf } from '../backups/backed-up-data.ts'
import type { ProjectWithFiles } from '../projects/deployed-files.ts'
import { containersOf, type ProjectState } from '../projects/project-state.ts'
import { mountsOn } from '../relocation/mounted-paths.ts'
import { planRecreation, type Recreation } from './recreation.ts'
import { type ServiceVersion, writableMountsOf } from './service-versions.ts'

/** One service on one host. */
export interface RestoreTarget {
  service: string
  host: Host
  dataHost: string
  mounts: MountList[]
  /** Set if the restore creates the containers. */
  recreation?: Recreation
  /** Whether to restore only the data that the host lacks. */
  keepsPresentData?: boolean
}

export interface TargetFacts {
  deployment: ProjectWithFiles
  /** The newest first. */
  backups: readonly Backup[]
  versions: ReadonlyMap<string, ServiceVersion>
  /** The value of `--host`. */
  host: Host | undefined
}

/** The host on which the service has run; '' if that is not known. */
export const formerHostOf = ({ record }: ProjectState, service: string): string =>
  record.containers.find((each) => serviceOf(each) === service)?.host ?? record.services[service]?.replicas[1] ?? ''

export const isInPlace = (state: ProjectState, service: string, host: Host | undefined): boolean =>
  !state.record.restore?.created.includes(service) &&
  containersOf(state, service).some((each) => each.host === (host?.name ?? each.host))

const labelsOf = ({ deployment, versions }: TargetFacts, service: string): Labels =>
  containersOf(deployment.state, service).at(-1)?.container.Labels ??
  versions.get(service)?.revision.containers.at(-1)?.request.Labels ??
  {}

/** The services with backups turned on, or else those that once had backups. An old backup must not replace the data of any other service. */
export function servicesWithBackups(facts: TargetFacts, anyHost: Host): string[] {
  const { deployment, versions, backups } = facts
  const { state } = deployment
  const present = containersOf(state).map(({ container }) => container)
  const isSuperseded = (service: string): boolean => {
    const containers = versions.get(service)?.revision.containers ?? []
    const sources = containers.flatMap((each) =>
      sourcesOf({ Mounts: [...mountsOn(deployment, anyHost, each, false).mounts] }, { writableOnly: true }),
    )
    const isUsed = (source: string): boolean =>
      present.some((each) => sourcesOverlap([source], sourcesOf(each, { writableOnly: true })))
    return sources.every(isUsed) && !state.record.restore?.created.includes(service)
  }
  const names = union(
    present.map(serviceOf),
    [...versions.keys()].filter((service) => !isSuperseded(service)),
  ).sort()
  const turnedOn = names.filter(
    (service) =>
      backupPolicyOf(labelsOf(facts, service), state.record.services[service]?.defaultBackup) ||
      (!(service in state.record.services) && backups[0]?.services?.includes(service)),
  )
  return turnedOn.length > 0 ? turnedOn : names.filter((name) => backups.some(({ service }) => service === name))
}

/** Each service must have containers in place, or a version. @throws Refusal */
export async function targetsOf(facts: TargetFacts, services: readonly string[]): Promise<RestoreTarget[]> {
  const { deployment, backups, versions, host: wanted } = facts
  const { state } = deployment
  const targets: RestoreTarget[] = []
  for (const service of services) {
    if (targets.some((each) => each.service === service)) continue
    const isPerHost = hasDataPerHost(state, service)
    if (isPerHost || isInPlace(state, service, wanted)) {
      for (const [name, own] of Map.groupBy(containersOf(state, service), ({ host }) => host))
        if (name === (wanted?.name ?? name))
          targets.push({
            service,
            host: deployment.reachableHost(name, service),
            dataHost: isPerHost ? name : '',
            mounts: own.map(({ container }) => mountListOf(container)),
          })
      continue
    }
    const from = formerHostOf(state, service)
    const copies = backups.find((each) => each.service === service)?.copies ?? []
    // Services that were frozen together should stay together.
    const preference = (host: Host): number =>
      host.name === from
        ? 3
        : targets.some((each) => each.host === host && each.recreation?.from === from)
          ? 2
          : Number(copies.some(({ place }) => place === host.name))
    const candidates = wanted
      ? [wanted]
      : (await deployment.recovery.capable()).toSorted((a, b) => preference(b) - preference(a))
    const recreation = await planRecreation(deployment, versions, service, from, candidates)
    const { host } = recreation
    for (const [name, { revision }] of recreation.services) {
      const mounts = (withReadOnlyData: boolean): MountList[] =>
        revision.containers.map((each) => mountsOn(deployment, host, each, withReadOnlyData))
      const target = { service: name, host, dataHost: '', recreation }
      if (services.includes(name)) targets.push({ ...target, mounts: mounts(false) })
      targets.push({ ...target, mounts: mounts(true), keepsPresentData: host.name === from })
    }
  }
  return targets
}

/** Call for a restore of only some services. @throws Refusal if a part of the unit would stay on another host */
export function requireWholeUnit(
  { name, record, unobservedHosts }: ProjectState,
  targets: readonly RestoreTarget[],
): void {
  const { owner = '', members = [] } = record.failovers?.[dataUnit] ?? {}
  const leaving = targets.find(({ service, host }) => members.includes(service) && host.name !== owner)
  const staying = record.containers
    .filter(({ host }) => host === owner)
    .map(serviceOf)
    .filter((each) => members.includes(each) && !targets.some(({ service }) => service === each))
  if (leaving === undefined || staying.length === 0 || record.restore) return
  const command = unobservedHosts.includes(owner)
    ? `failover ${name}`
    : `move ${name} ${leaving.service} ${leaving.host.name}`
  throw new Refusal(
    `${leaving.service} fails over together with ${listOf(staying)}, and cannot leave ${owner} alone. First run "docker rollcall ${command}".`,
  )
}

/** A service may not become healthy without its dependencies. Adds those that have no container, unless they have data or a standby. */
export async function withDependencies(facts: TargetFacts, planned: readonly Recreation[]): Promise<Recreation[]> {
  const { deployment, versions } = facts
  const { state } = deployment
  const recreations = [...planned]
  const labels = [...versions.keys()].map((name) => labelsOf(facts, name))
  const capable = await deployment.recovery.capable()
  const hasData = ({ revision }: ServiceVersion): boolean =>
    revision.containers.some(
      ({ projectMounts, request }) =>
        projectMounts.some(({ isData }) => isData) ||
        requestedMounts(request).some(({ type, source, read_only }) =>
          type === 'volume' ? !isAnonymousVolume(source) : !read_only && !isSystemPath(source),
        ),
    ) ||
    (writableMountsOf(revision).length > 0 && facts.backups.some(({ service }) => service === revision.service))
  // The loop also visits the recreations that it adds.
  for (const { host, services } of recreations)
    for (const name of [...services.keys()].flatMap((service) => dependenciesOf(labelsOf(facts, service)))) {
      const isProvided = isInPlace(state, name, undefined) || recreations.some((each) => each.services.has(name))
      if (isProvided || !versions.has(name) || isJob(name, labels) || state.record.failovers?.[name]?.owner) continue
      const recreation = await planRecreation(
        deployment,
        versions,
        name,
        formerHostOf(state, name),
        union([host], capable),
      ).catch((error) => (error instanceof Refusal ? deployment.warn(error.message) : Promise.reject(error)))
      if (recreation && ![...recreation.services.values()].some(hasData)) recreations.push(recreation)
    }
  return recreations
}

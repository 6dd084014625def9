/** Plans the containers that a restore creates from the project's latest revision, and chooses their host. Changes nothing. */

import type { Host } from '../../engine/hosts.ts'
import type { MountList } from '../../model/backups/mount-list.ts'
import type { InspectedVolume, NetworkRequest, Volume } from '../../model/docker-shapes.ts'
import { Refusal } from '../../model/errors.ts'
import { isAnonymousVolume, union } from '../../model/observed-record.ts'
import { requestedMounts, requestedVolume } from '../../model/requested-project.ts'
import type { ContainerSpecification } from '../../model/revision.ts'
import { isJob } from '../../model/revision.ts'
import type { Resources } from '../../resources/resources.ts'
import type { StoredRevision } from '../../resources/revisions/revision-files.ts'
import { requestFor } from '../../resources/volumes/volumes.ts'
import { readRevisions } from '../../store/revision-records.ts'
import type { Deployment } from '../projects/deployment.ts'
import { containersOf } from '../projects/project-state.ts'
import { mountsOn, requireHostPaths } from '../relocation/mounted-paths.ts'
import { checkMove } from '../relocation/suitability.ts'
import { modelOfRevision, servicesInStartOrder } from '../revisions/rollback-plan.ts'

interface RecreatedService {
  service: string
  stored: StoredRevision
  shouldRun: boolean
  /** Of each container, on the new host. */
  mounts: MountList[]
  /** The same, with read-only data marked as writable. */
  dataMounts: MountList[]
}

export interface Recreation {
  host: Host
  /** In the order in which they start. */
  services: RecreatedService[]
  /** The volumes that the host lacks. */
  volumes: { request: Volume; planned: InspectedVolume }[]
  /** The networks that no reachable host has. */
  networks: NetworkRequest[]
  notes: string[]
}

/**
 * Includes the services that must run on the same host, unless they are there already.
 * @param candidates the first suitable host is chosen
 * @param from the host on which the service has run; '' if that is not known
 * @throws Refusal
 */
export async function planRecreation(
  resources: Resources,
  deployment: Deployment,
  service: string,
  from: string,
  candidates: readonly Host[],
): Promise<Recreation> {
  const { state, revisions } = deployment
  const latest = (await readRevisions(resources.registry, state.name)).revisions.at(-1)
  if (latest?.services[service] === undefined)
    throw new Refusal(
      `${service} has neither a container nor a revision. Run "docker rollcall compose up -d" in the project's directory, and then restore the data.`,
    )
  const stored = new Map<string, StoredRevision>()
  for (const [name, entry] of Object.entries(latest.services)) {
    const reading = revisions.files.read(latest.number, name, entry, true)
    const revision = name === service ? await reading : await reading.catch(() => undefined)
    if (revision) stored.set(name, revision)
  }
  const model = modelOfRevision(state.name, stored)
  const absent = Object.fromEntries([...stored.keys()].map((name) => [name, { 1: from }]))
  const checks = []
  for (const host of candidates)
    checks.push({ host, ...(await checkMove(deployment, model, service, from, host.name, absent)) })
  const suitable = checks.filter(({ host, conflicts }) => host.name === from || conflicts.length === 0)
  const chosen = suitable.find(({ pins }) => pins.length === 0) ?? suitable[0]
  if (chosen === undefined)
    throw new Refusal(
      [`no reachable host can run ${service}:`, ...union(...checks.map(({ conflicts }) => conflicts))].join('\n  - '),
    )
  const { host, pins } = chosen
  const isThere = (name: string): boolean =>
    !state.record.restore?.created.includes(name) && containersOf(state, name).some((each) => each.host === host.name)
  const names = servicesInStartOrder(model.project).filter((name) => chosen.services.includes(name) && !isThere(name))
  const labels = [...stored.values()].flatMap(({ revision }) =>
    revision.containers.map(({ request }) => request.Labels),
  )
  const services = names.map((name): RecreatedService => {
    const own = stored.get(name) as StoredRevision
    const listsOf = (withReadOnlyData: boolean): MountList[] =>
      own.revision.containers.map((each) => mountsOn(deployment, host, each, withReadOnlyData))
    const wasRunning = latest.services[name]?.isRunning === true && !state.record.services[name]?.isStopped
    const shouldRun = !isJob(name, labels) && (name === service || wasRunning)
    return { service: name, stored: own, shouldRun, mounts: listsOf(false), dataMounts: listsOf(true) }
  })
  const specifications = services.flatMap(({ stored }) => stored.revision.containers)
  await requireHostPaths(resources, deployment, host, specifications)
  return {
    ...{ host, services, notes: pins.map((pin) => `Edit the Compose file before the next \`up\`: ${pin}`) },
    volumes: await missingVolumes(resources, host, specifications),
    networks: await missingNetworks(resources, deployment, specifications),
  }
}

async function missingVolumes(
  { volumes }: Resources,
  host: Host,
  specifications: readonly ContainerSpecification[],
): Promise<Recreation['volumes']> {
  const { DockerRootDir } = await host.engine.info()
  const missing = new Map<string, Recreation['volumes'][number]>()
  for (const { request: container } of specifications)
    for (const { type, source: name } of requestedMounts(container)) {
      if (type !== 'volume' || missing.has(name) || (await host.engine.volumes.find(name))) continue
      const known = isAnonymousVolume(name) ? undefined : await volumes.inspect(name)
      const request = known ? requestFor(known) : requestedVolume(container, name)
      missing.set(name, {
        request,
        planned: {
          ...request,
          Options: request.DriverOpts ?? null,
          Mountpoint: `${DockerRootDir}/volumes/${name}/_data`,
        },
      })
    }
  return [...missing.values()]
}

async function missingNetworks(
  { networks }: Resources,
  { state, backups: { recovery } }: Deployment,
  specifications: readonly ContainerSpecification[],
): Promise<NetworkRequest[]> {
  const requests: NetworkRequest[] = []
  for (const name of union(
    ...specifications.map(({ request }) => Object.keys(request.NetworkingConfig?.EndpointsConfig ?? {})),
  )) {
    if (await networks.inspect(name).catch((error) => (error.status === 404 ? undefined : Promise.reject(error))))
      continue
    const saved = await Promise.all(
      (await recovery.capable()).map((host) => recovery.call(host, 'networks', state.name)),
    )
    const request = saved.flat().find(({ Name }) => Name === name)
    if (request === undefined)
      throw new Refusal(
        `no reachable host has the network ${name}. Create the network. Alternatively, abandon the lost host, run "docker rollcall compose up -d", and then restore the data.`,
      )
    requests.push(request)
  }
  return requests
}

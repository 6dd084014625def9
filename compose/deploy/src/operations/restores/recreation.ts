/** Plans the containers that a restore creates: their host, their version, and what the host lacks for them. Only copies images. */
import type { Host } from 'rollcall-core/engine/hosts'
import type { InspectedVolume, NetworkRequest, Volume } from 'rollcall-core/model/docker-shapes'
import { Refusal } from 'rollcall-core/model/errors'
import { union } from 'rollcall-core/model/lists'
import { isAnonymousVolume } from 'rollcall-core/model/observed-record'
import { requestedMounts, requestedVolume } from 'rollcall-core/model/requested-project'
import type { ContainerSpecification, KeptImage } from 'rollcall-core/model/revision'
import { composeImageLabel } from '../../resources/images/image-uses.ts'
import type { ProvidedImage } from '../../resources/images/images.ts'
import { networksOf, partOf, requestOf } from '../../resources/networks/parts.ts'
import type { Resources } from '../../resources/resources.ts'
import { requestFor } from '../../resources/volumes/volumes.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import { containersOf } from '../projects/project-state.ts'
import { checkMove } from '../relocation/suitability.ts'
import { modelOfRevision, servicesInStartOrder } from '../revisions/rollback-plan.ts'
import { imageDifference, ownImageOf, type ServiceVersion, writableMountsOf } from './service-versions.ts'

/** Services that must run on the same host. */
export interface Recreation {
  host: Host
  /** The host on which the services have run; '' if that is not known. */
  from: string
  /** In the order in which they start. */
  services: Map<string, ServiceVersion>
  images: Map<KeptImage, ProvidedImage>
  notes: string[]
}

export interface MissingVolume {
  host: Host
  request: Volume
  planned: InspectedVolume
}

/** The restore cannot create a container, but `up` can. */
export class NeedsDeployment extends Refusal {}

/** No host has an image, and only the project's directory can tell how to build it. */
export class NeedsCheckout extends Refusal {}

/**
 * Builds an image of a service from the project's directory.
 * @returns undefined if the Compose file does not build the image
 * @throws NeedsCheckout with the reason, outside the project's directory
 */
export type BuildImage = (service: string, lost: KeptImage) => Promise<BuiltImage | undefined>

interface BuiltImage {
  /** Differs from the name of the lost image if the Compose file has another tag by now. */
  name: string
  /** The directory and its commit. */
  origin: string
}

export const specificationsOf = ({ services }: Recreation): ContainerSpecification[] =>
  [...services.values()].flatMap(({ revision }) => revision.containers)

/**
 * Includes the services that must run on the same host, unless they are there already.
 * @param candidates the first suitable host is chosen
 * @throws Refusal
 */
export async function planRecreation(
  deployment: LockedProject,
  versions: ReadonlyMap<string, ServiceVersion>,
  service: string,
  from: string,
  candidates: readonly Host[],
): Promise<Recreation> {
  const { state } = deployment
  if (!versions.has(service))
    throw new NeedsDeployment(`neither a revision nor a backup has the container of ${service}`)
  const model = modelOfRevision(state.name, versions)
  const absent = Object.fromEntries([...versions.keys()].map((name) => [name, { 1: from }]))
  const checks = []
  for (const host of candidates)
    checks.push({ host, ...(await checkMove(deployment, model, service, from, host.name, absent)) })
  const suitable = checks.filter(({ host, conflicts }) => host.name === from || conflicts.length === 0)
  const chosen = suitable.find(({ host, pins }) => host.name === from || pins.length === 0) ?? suitable[0]
  if (chosen === undefined)
    throw new Refusal(
      [`no reachable host can run ${service}:`, ...union(...checks.map(({ conflicts }) => conflicts))].join('\n  - '),
    )
  const { host, pins } = chosen
  const isThere = (name: string): boolean =>
    !state.record.restore?.created.includes(name) && containersOf(state, name).some((each) => each.host === host.name)
  const names = servicesInStartOrder(model.project).filter((name) => chosen.services.includes(name) && !isThere(name))
  return {
    host,
    from,
    services: new Map(names.map((name) => [name, versions.get(name) as ServiceVersion])),
    images: new Map(),
    notes: pins.map((pin) => `Edit the Compose file before the next \`up\`: ${pin}`),
  }
}

/**
 * Lets a service start with the image that has written its data, and gives the host that image.
 * @param former the version in the chosen backup
 * @throws NeedsDeployment, or NeedsCheckout
 */
export async function settleVersion(
  resources: Resources,
  recreation: Recreation,
  service: string,
  former: ServiceVersion | undefined,
  build: BuildImage,
): Promise<void> {
  const { images } = resources
  const latest = recreation.services.get(service) as ServiceVersion
  const provide = async (version: ServiceVersion): Promise<string> => {
    recreation.services.set(service, version)
    try {
      for (const image of version.revision.containers.flatMap((each) => each.images))
        recreation.images.set(image, await images.provideKept(recreation.host, version.revision.project, image))
      return ''
    } catch (error) {
      if (error instanceof Refusal) return error.message
      throw error
    }
  }
  const difference = former && imageDifference(ownImageOf(former.revision), ownImageOf(latest.revision))
  if (difference) {
    const [old, current] = difference
    const fault = await provide(withImageOf(former, latest))
    recreation.notes.push(
      fault
        ? `${service} gets the image ${current}, but the backup was made with ${old}, which no reachable host has or can pull.`
        : `${service} gets the image ${old}, with which the backup was made, instead of ${current}.`,
    )
    if (!fault) return
  }
  const fault = await provide({ ...latest, backedUp: latest.backedUp ?? former?.backedUp })
  if (fault) await provideBuilt(resources, recreation, service, build)
}

/** Replaces each image of the service that no host has with an image from the project's directory. */
async function provideBuilt(
  { images }: Resources,
  recreation: Recreation,
  service: string,
  build: BuildImage,
): Promise<void> {
  const { host, services, notes } = recreation
  const version = services.get(service) as ServiceVersion
  const { project } = version.revision
  const provide = async (image: KeptImage): Promise<KeptImage> => {
    try {
      recreation.images.set(image, await images.provideKept(host, project, image))
      return image
    } catch (error) {
      if (!(error instanceof Refusal)) throw error
      const fault = `cannot create ${service}: ${error.message}`
      const built = await build(service, image).catch((cause) => {
        throw cause instanceof NeedsCheckout ? new NeedsCheckout(`${fault}. ${cause.message}`.trim()) : cause
      })
      if (built === undefined) throw new NeedsDeployment(fault)
      notes.push(
        `${service} gets the image ${built.name}, which was just built from ${built.origin}, because no reachable host has the original. The new image may differ from the image that wrote the data.`,
      )
      const provided = await images.provide(host, built.name, { project })
      const replacement = { ...image, name: built.name, version: provided.version, digests: [] }
      recreation.images.set(replacement, provided)
      return replacement
    }
  }
  const containers: ContainerSpecification[] = []
  for (const container of version.revision.containers) {
    const own: KeptImage[] = []
    for (const image of container.images) own.push(await provide(image))
    // The request has the command and the variables of the lost image. Without its hash, the next `up` recreates the container.
    const Labels = { ...container.request.Labels, 'com.docker.compose.config-hash': '' }
    containers.push({ ...container, request: { ...container.request, Labels }, images: own })
  }
  services.set(service, { ...version, revision: { ...version.revision, containers } })
}

/** The whole former version if it fits the present name and data. Otherwise its program and settings, with the present mounts. */
function withImageOf(former: ServiceVersion, latest: ServiceVersion): ServiceVersion {
  const shapeOf = ({ revision }: ServiceVersion): string =>
    JSON.stringify([revision.service, writableMountsOf(revision)])
  if (shapeOf(former) === shapeOf(latest)) return { ...former, isRunning: latest.isRunning }
  const { request: old } = former.revision.containers.at(-1) as ContainerSpecification
  const containers = latest.revision.containers.map(({ request, images, ...rest }): ContainerSpecification => {
    // Without its hash, the next `up` recreates the container.
    const Labels = {
      ...request.Labels,
      [composeImageLabel]: old.Labels[composeImageLabel] ?? '',
      'com.docker.compose.config-hash': '',
    }
    // Docker has merged the image's command and variables into each request.
    const { Env = null, Cmd, Entrypoint, WorkingDir, User, Healthcheck } = old as typeof old & Record<string, unknown>
    const program = { Env, Cmd, Entrypoint, WorkingDir, User, Healthcheck }
    return {
      ...rest,
      request: { ...request, ...program, Labels },
      images: [ownImageOf(former.revision), ...images.slice(1)],
    }
  })
  return { ...latest, revision: { ...latest.revision, containers }, backedUp: latest.backedUp ?? former.backedUp }
}

export async function missingVolumes(
  { volumes }: Resources,
  recreations: readonly Recreation[],
): Promise<MissingVolume[]> {
  const missing = new Map<string, MissingVolume>()
  for (const recreation of recreations) {
    const { host, services } = recreation
    const { DockerRootDir } = await host.engine.info()
    const backedUp = [...services.values()].flatMap((each) => each.backedUp?.content.volumes ?? [])
    for (const { request: container } of specificationsOf(recreation))
      for (const { type, source: name } of requestedMounts(container)) {
        if (type !== 'volume' || missing.has(name) || (await host.engine.volumes.find(name))) continue
        const recorded = isAnonymousVolume(name) ? undefined : await volumes.inspect(name)
        const known = backedUp.find(({ Name }) => Name === name) ?? recorded
        const request = known ? requestFor(known) : requestedVolume(container, name)
        const planned = {
          ...request,
          Options: request.DriverOpts ?? null,
          Mountpoint: `${DockerRootDir}/volumes/${name}/_data`,
        }
        missing.set(name, { host, request, planned })
      }
  }
  return [...missing.values()]
}

/** The networks that no reachable host has. @throws NeedsDeployment */
export async function missingNetworks(
  { networks }: Resources,
  { state, recovery }: LockedProject,
  recreations: readonly Recreation[],
): Promise<{ host: Host; request: NetworkRequest }[]> {
  const missing = new Map<string, { host: Host; request: NetworkRequest }>()
  const backedUp = recreations.flatMap(({ services }) =>
    [...services.values()].flatMap((each) => each.backedUp?.content.networks ?? []),
  )
  for (const recreation of recreations)
    for (const name of specificationsOf(recreation).flatMap(({ request }) =>
      Object.keys(request.NetworkingConfig?.EndpointsConfig ?? {}),
    )) {
      const { host } = recreation
      if (
        missing.has(name) ||
        (await networks.inspect(name).catch((error) => (error.status === 404 ? undefined : Promise.reject(error))))
      )
        continue
      const saved = await Promise.all(
        (await recovery.capable()).map((each) => recovery.call(each, 'networks', state.name)),
      )
      const requests = [
        ...saved.flat(),
        ...networksOf(
          backedUp.map((details) => partOf(host, details)),
          [],
        ).map(requestOf),
      ]
      const request = requests.find(({ Name }) => Name === name)
      if (request === undefined) throw new NeedsDeployment(`no reachable host has the network ${name}`)
      missing.set(name, { host, request })
    }
  return [...missing.values()]
}

/** The routes of networks and volumes. */

import { isEnabled } from 'rollcall-core/engine/filters'
import type { Host } from 'rollcall-core/engine/hosts'
import type { EndpointSettings, Labels, NetworkRequest, Volume } from 'rollcall-core/model/docker-shapes'
import { PluginError, Refusal } from 'rollcall-core/model/errors'
import { projectLabel } from 'rollcall-core/model/labels'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import { dataOf } from 'rollcall-core/model/placement/project-data'
import { noteVolumeRemoval } from '../operations/clones/clone-removal.ts'
import { clonedVolumeObstacle, refuseIsolatedClone } from '../operations/guards/cloned-data.ts'
import type { LockedProject } from '../operations/projects/locked-project.ts'
import type { Call, ProxyContext, Route } from './call.ts'
import { changeUnlessIntercepted } from './container-routes.ts'
import { removeJobPlaceholders } from './job-view.ts'

export const resourceRoutes: Route[] = [
  [/^GET \/networks\/?$/, async ({ networks }, call) => call.send(200, await networks.list(call.query))],
  [/^POST \/networks\/create$/, createNetwork],
  [
    /^GET \/networks\/([^/]+)$/,
    async ({ networks }, call, reference = '') =>
      call.send(200, await networks.inspect(decodeURIComponent(reference), call.query)),
  ],
  [/^DELETE \/networks\/([^/]+)$/, removeNetwork],
  [
    /^POST \/networks\/([^/]+)\/(connect|disconnect)$/,
    async (context, call, reference = '', action = '') => {
      const body = await call.body<{ Container: string; EndpointConfig?: EndpointSettings | null }>()
      await changeUnlessIntercepted(context, call, body.Container, action, ({ host }) =>
        context.queues.run(host, () =>
          context.networks.changeConnection(
            host,
            decodeURIComponent(reference),
            action as 'connect' | 'disconnect',
            body,
            call.query,
          ),
        ),
      )
      call.send(200)
    },
  ],

  [/^GET \/volumes\/?$/, async ({ volumes }, call) => call.send(200, await volumes.list(call.query))],
  [/^POST \/volumes\/create$/, createVolume],
  [/^GET \/volumes\/([^/]+)$/, inspectVolume],
  [/^DELETE \/volumes\/([^/]+)$/, removeVolume],
]

/** Runs a change under the lock of the project that the labels name, if any. */
function inProject<T>(
  { deployments }: ProxyContext,
  call: Call,
  labels: Labels | null | undefined,
  work: (deployment?: LockedProject) => Promise<T>,
): Promise<T> {
  const project = labels?.[projectLabel]
  if (!project) return work()
  const checkedWork = (deployment: LockedProject): Promise<T> => {
    // The user may have cancelled the command while it waited for the lock.
    call.signal.throwIfAborted()
    return work(deployment)
  }
  return call.isFromCompose
    ? deployments.changeByCompose(project, checkedWork)
    : deployments.change(project, checkedWork)
}

/** The planned hosts of some services of the announced command. Undefined if there are none. */
function announcedHosts(
  { deployments, hosts }: ProxyContext,
  isWanted: (service: ComposeService) => boolean,
): Host[] | undefined {
  const { announcement } = deployments
  const names = Object.entries(announcement?.project.services ?? {})
    .filter(([, service]) => isWanted(service))
    .flatMap(([name]) => announcement?.hosts[name] ?? [])
  const planned = hosts.all.filter((host) => names.includes(host.name) && hosts.failureOf(host) === undefined)
  return planned.length > 0 ? planned : undefined
}

async function createNetwork(context: ProxyContext, call: Call): Promise<void> {
  const request = await call.body<NetworkRequest>()
  const key = request.Labels?.['com.docker.compose.network'] ?? ''
  const hosts = announcedHosts(context, ({ networks = {} }) => key in networks)
  const created = await inProject(context, call, request.Labels, async (deployment) => {
    if (deployment) refuseIsolatedClone(deployment.state)
    // Placement must not take the new network for a network that binds the project to a host.
    await deployment?.planner.survey()
    return context.networks.create(request, hosts, call.query)
  })
  call.send(201, { Warning: '', ...created })
}

async function removeNetwork(context: ProxyContext, call: Call, reference = ''): Promise<void> {
  const network = await context.networks.inspect(decodeURIComponent(reference))
  for (const host of await context.hosts.reachable()) {
    if (network.Name === 'rollcall' || (await context.inventory.isOwn(host, network))) {
      throw new Refusal(`network ${network.Name} belongs to Rollcall, and cannot be removed`)
    }
  }
  await inProject(context, call, network.Labels, async () => {
    if (call.isFromCompose) await removeJobPlaceholders(context, network.Name)
    await context.networks.remove(network.Id, call.query)
  })
  call.send(204)
}

async function createVolume(context: ProxyContext, call: Call): Promise<void> {
  const request = await call.body<Volume>()
  const created = await inProject(context, call, request.Labels, (deployment) => {
    if (deployment) refuseIsolatedClone(deployment.state)
    return context.volumes.create(request)
  })
  call.send(201, created)
}

const noSuchVolume = (name: string): PluginError => new PluginError(404, `get ${name}: no such volume`)

async function inspectVolume({ volumes }: ProxyContext, call: Call, name = ''): Promise<void> {
  const volume = await volumes.inspect(name, call.query)
  if (volume === undefined) throw noSuchVolume(name)
  call.send(200, volume)
}

async function removeVolume(context: ProxyContext, call: Call, name = ''): Promise<void> {
  const volume = await context.volumes.inspect(name)
  if (volume === undefined && !isEnabled(call.parameter('force'))) throw noSuchVolume(name)
  const owner = volume?.Labels?.[projectLabel]
  // The owner's own `down` has just removed its containers.
  if (owner && call.isFromCompose && context.commandKind === 'unknown' && !context.deployments.isOpen(owner)) {
    const obstacle = await clonedVolumeObstacle(context, owner, name)
    if (obstacle) throw new Refusal(obstacle)
  }
  await inProject(context, call, volume?.Labels, async (deployment) => {
    await context.volumes.remove(name, call.query, {
      isNamed: !call.isFromCompose,
      isPerHost: isPerHostVolume(context, deployment, name),
    })
    if (deployment && call.isFromCompose) await noteVolumeRemoval(deployment)
  })
  call.send(204)
}

/** Asks the Compose file, or else the containers, because the volume's record may lack `isPerHost`. */
export function isPerHostVolume(
  { deployments: { announcement } }: ProxyContext,
  deployment: LockedProject | undefined,
  name: string,
): boolean {
  const item =
    announcement && dataOf(announcement.project, announcement.directory).find(({ key }) => key === `volume:${name}`)
  const users = deployment?.state.containers.filter(({ container }) =>
    container.Mounts?.some(({ Name }) => Name === name),
  )
  const labels =
    item?.services.map((service) => announcement?.project.services[service]?.labels) ??
    users?.map(({ container }) => container.Labels)
  return labels?.some((each) => each?.['rollcall.data'] === 'per-host') ?? false
}

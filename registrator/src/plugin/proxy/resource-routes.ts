/** The routes of networks and volumes. */

import type { EndpointSettings, Labels, NetworkRequest, Volume } from '../engines/docker-shapes.ts'
import type { Host } from '../engines/hosts.ts'
import { projectLabel } from '../engines/labels.ts'
import { PluginError, Refusal } from '../errors.ts'
import type { ComposeService } from '../placement/compose-project.ts'
import type { Deployment } from '../projects/deployment.ts'
import type { Call, ProxyContext, Route } from './call.ts'
import { changeUnlessIntercepted } from './container-routes.ts'

export const resourceRoutes: Route[] = [
  [/^GET \/networks\/?$/, async ({ networks }, call) => call.send(200, await networks.list(call.query))],
  [/^POST \/networks\/create$/, createNetwork],
  [
    /^GET \/networks\/([^/]+)$/,
    async ({ networks }, call, reference = '') => call.send(200, await networks.inspect(reference)),
  ],
  [/^DELETE \/networks\/([^/]+)$/, removeNetwork],
  [
    /^POST \/networks\/([^/]+)\/(connect|disconnect)$/,
    async (context, call, reference = '', action = '') => {
      const body = await call.body<{ Container: string; EndpointConfig?: EndpointSettings | null }>()
      await changeUnlessIntercepted(context, call, body.Container, action, ({ host }) =>
        context.queues.run(host, () =>
          context.networks.changeConnection(host, reference, action as 'connect' | 'disconnect', body),
        ),
      )
      call.send(200)
    },
  ],

  [
    /^GET \/volumes\/?$/,
    async ({ volumes }, call) => call.send(200, { Volumes: await volumes.list(call.query), Warnings: [] }),
  ],
  [
    /^POST \/volumes\/create$/,
    async (context, call) => {
      const request = await call.body<Volume>()
      call.send(201, await inProject(context, call, request.Labels, () => context.volumes.create(request)))
    },
  ],
  [/^GET \/volumes\/([^/]+)$/, async (context, call, name = '') => call.send(200, await inspectVolume(context, name))],
  [
    /^DELETE \/volumes\/([^/]+)$/,
    async (context, call, name = '') => {
      const { Labels } = await inspectVolume(context, name)
      await inProject(context, call, Labels, () => context.volumes.remove(name, call.query))
      call.send(204)
    },
  ],
]

/** Runs a change under the lock of the project that the labels name, if any. */
function inProject<T>(
  { deployments }: ProxyContext,
  call: Call,
  labels: Labels | null | undefined,
  work: (deployment?: Deployment) => Promise<T>,
): Promise<T> {
  const project = labels?.[projectLabel]
  if (!project) return work()
  const checkedWork = (deployment: Deployment): Promise<T> => {
    // The user may have cancelled the command while it waited for the lock.
    call.signal.throwIfAborted()
    return work(deployment)
  }
  return call.isFromCompose
    ? deployments.changeByCompose(project, checkedWork)
    : deployments.change(project, checkedWork)
}

/** The planned hosts of some services of the announced command. Undefined if there are none. */
export function announcedHosts(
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
    // Placement must not take the new network for a network that binds the project to a host.
    await deployment?.planner.survey()
    return context.networks.create(request, hosts)
  })
  call.send(201, { Warning: '', ...created })
}

async function removeNetwork(context: ProxyContext, call: Call, reference = ''): Promise<void> {
  const network = await context.networks.inspect(reference)
  for (const host of await context.hosts.reachable()) {
    if (network.Name === 'rollcall' || (await context.inventory.isOwn(host, network))) {
      throw new Refusal(`network ${network.Name} belongs to Rollcall, and cannot be removed`)
    }
  }
  await inProject(context, call, network.Labels, () => context.networks.remove(reference))
  call.send(204)
}

async function inspectVolume({ volumes }: ProxyContext, name: string): Promise<Volume> {
  const volume = await volumes.inspect(name)
  if (volume === undefined) throw new PluginError(404, `get ${name}: no such volume`)
  return volume
}

/** The routes of containers. */
import { text } from 'node:stream/consumers'
import { splitPhase } from 'registry/replacements'
import type { ContainerDetails, ContainerRequest } from '../model/docker-shapes.ts'
import { isJobTemplate } from '../model/jobs/job-labels.ts'
import { composeIdentity, pathsLabel } from '../model/labels.ts'
import type { Deployment } from '../operations/projects/deployment.ts'
import type { Call, ProxyContext, Route } from './call.ts'
import { withMessages } from './client-messages.ts'
import { createContainer } from './container-creation.ts'
import { type Owner, unknownDetails } from './container-directory.ts'
import { refreshMounts } from './container-mounts.ts'

export const containerRoutes: Route[] = [
  [
    /^GET \/containers\/json$/,
    async ({ containers, images, rollout }, call) => {
      const list = images.composeLabels.present(call, await containers.list(call.query))
      call.send(200, rollout?.view?.present(list) ?? list)
    },
  ],
  [
    /^POST \/containers\/create$/,
    async (context, call) => {
      const creation = { path: call.path, name: call.parameter('name'), request: await call.body<ContainerRequest>() }
      if (composeIdentity(creation.request.Labels)) await context.deployments.announcement?.prepare?.()
      const create = (): ReturnType<typeof createContainer> => createContainer(context, creation)
      call.send(201, await (context.deployments.announcement ? create() : withMessages(create)))
    },
  ],
  [/^GET \/containers\/([^/]+)\/json$/, inspect],
  [/^POST \/containers\/([^/]+)\/(?:start|restart)$/, start],
  [
    /^POST \/containers\/([^/]+)\/rename$/,
    async (context, call, reference = '') => {
      await changeUnlessIntercepted(context, call, reference, 'rename', async ({ host }) => {
        await context.containers.requireFreeName(call.parameter('name'))
        await call.forward(host)
      })
    },
  ],
  [/^POST \/containers\/([^/]+)\/(stop|kill)$/, stop],
  [
    /^POST \/containers\/([^/]+)\/(pause|unpause|update)$/,
    (context, call, reference = '', action = '') => changeUnlessIntercepted(context, call, reference, action),
  ],
  [
    /^DELETE \/containers\/([^/]+)$/,
    (context, call, reference = '') => changeUnlessIntercepted(context, call, reference, 'remove'),
  ],
  [
    /^\w+ \/containers\/([^/]+)\/(.+)$/,
    async ({ containers, hosts }, call, reference = '', action) => {
      const { host, recorded } = await containers.find(reference)
      if (recorded === undefined) return call.forward(host)
      if (action !== 'logs') throw hosts.failureOf(host)
      call.response.end(`The log is unknown: ${host.name} is unreachable\n`)
    },
  ],
]

async function inspect({ containers, networks, rollout }: ProxyContext, call: Call, reference = ''): Promise<void> {
  const { host, recorded } = await containers.find(reference)
  if (recorded !== undefined) return call.send(200, unknownDetails(recorded))
  const reply = await call.open(host)
  if (reply.statusCode !== 200) return call.relay(reply)
  const details: ContainerDetails = JSON.parse(await text(reply))
  await networks.present([details])
  if (rollout !== undefined) details.Name = `/${splitPhase(details.Name).name}`
  // Otherwise `up --wait` would wait forever.
  if (call.isFromCompose && isJobTemplate(details.Config.Labels ?? {}))
    Object.assign(details.State, { Status: 'running', Health: { Status: 'healthy' } })
  call.send(200, details)
}

function start(context: ProxyContext, call: Call, reference = ''): Promise<void> {
  return changeUnlessIntercepted(context, call, reference, 'start', async ({ host, labels }, deployment) => {
    if (deployment && isJobTemplate(labels)) {
      const service = composeIdentity(labels)?.service ?? ''
      deployment.stoppedServices.delete(service)
      delete deployment.state.record.services[service]?.isStopped
      return call.send(204)
    }
    const details = await host.engine.call<ContainerDetails>('GET', `/containers/${reference}/json`)
    await deployment?.requireDataOf(({ Id }) => Id === details.Id)
    if (deployment && call.isFromCompose) await refreshMounts(context, deployment, host, labels)
    if (await context.rollout?.start({ host, id: details.Id })) return call.send(204)
    await context.networks.untilRouted(host, details)
    const reply = await call.open(host)
    // From now on, the container's data paths must exist on this host.
    if ((labels[pathsLabel] ?? '[]') !== '[]') await deployment?.observe()
    await call.relay(reply)
  })
}

function stop(context: ProxyContext, call: Call, reference = '', action = ''): Promise<void> {
  return changeUnlessIntercepted(context, call, reference, action, async ({ host, labels }, deployment) => {
    const identity = composeIdentity(labels)
    if (identity?.isOneOff === false) deployment?.stoppedServices.add(identity.service)
    const reply = await call.open(host)
    await host.engine.containers.untilSaved(reference)
    await call.relay(reply)
  })
}

/** Like `change`, for the requests that a rolling update postpones. Compose names containers by their full ID. */
export function changeUnlessIntercepted(
  context: ProxyContext,
  call: Call,
  id: string,
  action: string,
  work: (owner: Owner, deployment?: Deployment) => Promise<void> = ({ host }) => call.forward(host),
): Promise<void> {
  return change(context, call, id, async (owner, deployment) => {
    await deployment?.failover.beforeChange(owner.host, owner.labels, { starts: action === 'start' })
    if (await context.rollout?.view?.intercepts({ host: owner.host, id }, action, call.query)) return call.send(204)
    return work(owner, deployment)
  })
}

/** Changes a container, under the lock of its project if it has a project. */
async function change(
  { containers, deployments, hosts }: ProxyContext,
  call: Call,
  reference: string,
  work: (owner: Owner, deployment?: Deployment) => Promise<void>,
): Promise<void> {
  const owner = await containers.find(reference)
  const identity = composeIdentity(owner.labels)
  const failure = hosts.failureOf(owner.host)
  if (identity === undefined) return failure ? Promise.reject(failure) : work(owner)
  await deployments.announcement?.prepare?.()
  const checkedWork = (deployment: Deployment): Promise<void> => {
    deployment.reachableHost(owner.host.name, identity.service)
    return work(owner, deployment)
  }
  return call.isFromCompose
    ? deployments.changeByCompose(identity.project, checkedWork)
    : deployments.change(identity.project, checkedWork)
}

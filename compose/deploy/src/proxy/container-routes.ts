/** The routes of containers. */
import { text } from 'node:stream/consumers'
import { splitPhase } from 'registry/replacements'
import type { ContainerDetails, ContainerRequest } from 'rollcall-core/model/docker-shapes'
import { isJobTemplate } from 'rollcall-core/model/jobs/job-labels'
import { composeIdentity, pathsLabel } from 'rollcall-core/model/labels'
import type { Deployment } from '../operations/projects/deployment.ts'
import type { Call, ProxyContext, Route } from './call.ts'
import { withMessages } from './client-messages.ts'
import { createContainer } from './container-creation.ts'
import { type Owner, unknownDetails } from './container-directory.ts'
import { refreshMounts } from './container-mounts.ts'
import { listForCompose, logOfJob, presentJobState } from './job-view.ts'

/** Docker's default is SIGKILL. */
const endingSignal = /^(|2|3|9|15|(SIG)?(INT|QUIT|KILL|TERM))$/i

export const containerRoutes: Route[] = [
  [
    /^GET \/containers\/json$/,
    async (context, call) => {
      const { containers, images, rollout } = context
      const found = await (call.isFromCompose ? listForCompose(context, call) : containers.list(call.query))
      const list = images.composeLabels.present(call, found)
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
  [/^DELETE \/containers\/([^/]+)$/, remove],
  [
    /^\w+ \/containers\/([^/]+)\/(.+)$/,
    async ({ containers, hosts }, call, reference = '', action) => {
      const { host, labels, recorded } = await containers.find(reference)
      if (action === 'logs' && recorded === undefined && isJobTemplate(labels)) {
        const log = logOfJob(await host.engine.containers.inspect(reference))
        return void call.response.writeHead(200, { 'content-type': 'application/vnd.docker.raw-stream' }).end(log)
      }
      if (recorded === undefined) return call.forward(host)
      if (action !== 'logs') throw hosts.failureOf(host)
      call.response.end(`The log is unknown: ${host.name} is unreachable\n`)
    },
  ],
]

async function inspect(context: ProxyContext, call: Call, reference = ''): Promise<void> {
  const { containers, networks, rollout } = context
  const { host, recorded } = await containers.find(reference)
  if (recorded !== undefined) return call.send(200, unknownDetails(recorded))
  const reply = await call.open(host)
  if (reply.statusCode !== 200) return call.relay(reply)
  const details: ContainerDetails = JSON.parse(await text(reply))
  await networks.present([details])
  if (rollout !== undefined) details.Name = `/${splitPhase(details.Name).name}`
  if (call.isFromCompose && isJobTemplate(details.Config.Labels ?? {})) await presentJobState(context, details)
  call.send(200, details)
}

function start(context: ProxyContext, call: Call, reference = ''): Promise<void> {
  return changeUnlessIntercepted(context, call, reference, 'start', async ({ host, labels }, deployment) => {
    if (deployment && isJobTemplate(labels)) {
      const service = composeIdentity(labels)?.service ?? ''
      deployment.stoppedServices.delete(service)
      deployment.jobContainers.noteStart(service)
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
    // Docker would refuse to kill a container that does not run. Compose sends the signal to the job's current run itself.
    const killsJob = action === 'kill' && isJobTemplate(labels)
    if (killsJob && !endingSignal.test(call.parameter('signal'))) return call.send(204)
    if (identity?.isOneOff === false) deployment?.stoppedServices.add(identity.service)
    if (killsJob) return call.send(204)
    const reply = await call.open(host)
    await host.engine.containers.untilSaved(reference)
    await call.relay(reply)
  })
}

function remove(context: ProxyContext, call: Call, reference = ''): Promise<void> {
  return changeUnlessIntercepted(context, call, reference, 'remove', async ({ host, labels }, deployment) => {
    if (isJobTemplate(labels)) await deployment?.jobContainers.noteRemoval(composeIdentity(labels)?.service ?? '')
    await call.forward(host)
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

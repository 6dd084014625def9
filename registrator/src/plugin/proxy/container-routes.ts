/** The routes of containers and exec instances. */
import { text } from 'node:stream/consumers'
import type { ContainerDetails } from '../engines/docker-shapes.ts'
import { composeIdentity, mountsInLabels, pathsLabel } from '../engines/labels.ts'
import type { Deployment } from '../projects/deployment.ts'
import type { Call, ProxyContext, Route } from './call.ts'
import { createContainer } from './container-creation.ts'
import { type Owner, unknownDetails } from './container-directory.ts'

export const containerRoutes: Route[] = [
  [/^GET \/containers\/json$/, async ({ containers }, call) => call.send(200, await containers.list(call.query))],
  [
    /^POST \/containers\/create$/,
    async (context, call) => {
      const creation = { path: call.path, name: call.parameter('name'), request: await call.body<never>() }
      call.send(201, await createContainer(context, creation))
    },
  ],
  [/^GET \/containers\/([^/]+)\/json$/, inspect],
  [/^POST \/containers\/([^/]+)\/(?:start|restart)$/, start],
  [
    /^POST \/containers\/([^/]+)\/rename$/,
    async (context, call, reference = '') => {
      await context.containers.requireFreeName(call.parameter('name'))
      await change(context, call, reference, ({ host }) => call.forward(host))
    },
  ],
  [
    /^POST \/containers\/([^/]+)\/(?:stop|kill|pause|unpause|update)$/,
    (context, call, reference = '') => change(context, call, reference, ({ host }) => call.forward(host)),
  ],
  [
    /^DELETE \/containers\/([^/]+)$/,
    (context, call, reference = '') => change(context, call, reference, ({ host }) => call.forward(host)),
  ],
  [
    /^POST \/containers\/([^/]+)\/exec$/,
    async ({ containers }, call, reference = '') => {
      const { host } = await containers.find(reference)
      const created = await host.engine.call<{ Id: string }>('POST', call.path, await call.body())
      containers.remember(created.Id, host, {})
      call.send(201, created)
    },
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
  [/^\w+ \/exec\/([^/]+)\//, async ({ containers }, call, id = '') => call.forward(await containers.findExec(id))],
  [
    /^POST \/commit$/,
    async ({ containers }, call) => call.forward((await containers.find(call.parameter('container'))).host),
  ],
]

async function inspect({ containers, networks }: ProxyContext, call: Call, reference = ''): Promise<void> {
  const { host, recorded } = await containers.find(reference)
  if (recorded !== undefined) return call.send(200, unknownDetails(recorded))
  const reply = await call.open(host)
  if (reply.statusCode !== 200) return call.relay(reply)
  const details: ContainerDetails = JSON.parse(await text(reply))
  await networks.present([details])
  call.send(200, details)
}

function start(context: ProxyContext, call: Call, reference = ''): Promise<void> {
  return change(context, call, reference, async ({ host, labels }, deployment) => {
    const identity = composeIdentity(labels)
    const directory = identity && call.isFromCompose ? context.deployments.localDirectoryOf(identity) : undefined
    const mounts = mountsInLabels(labels)
    const details = await host.engine.call<ContainerDetails>('GET', `/containers/${reference}/json`)
    await deployment?.requireDataOf(({ Id }) => Id === details.Id)
    if (directory !== undefined && mounts.length > 0) await deployment?.copyFiles(host, directory, mounts)
    await context.networks.untilRouted(host, details)
    const reply = await call.open(host)
    // From now on, the container's data paths must exist on this host.
    if ((labels[pathsLabel] ?? '[]') !== '[]') await deployment?.observe()
    await call.relay(reply)
  })
}

/** Changes a container, under the lock of its project if it has a project. */
export async function change(
  { containers, deployments, hosts }: ProxyContext,
  call: Call,
  reference: string,
  work: (owner: Owner, deployment?: Deployment) => Promise<void>,
): Promise<void> {
  const owner = await containers.find(reference)
  const identity = composeIdentity(owner.labels)
  const failure = hosts.failureOf(owner.host)
  if (identity === undefined) return failure ? Promise.reject(failure) : work(owner)
  const checkedWork = (deployment: Deployment): Promise<void> => {
    deployment.reachableHost(owner.host.name, identity.service)
    return work(owner, deployment)
  }
  return call.isFromCompose
    ? deployments.changeByCompose(identity.project, checkedWork)
    : deployments.change(identity.project, checkedWork)
}

/**
 * The container that stands in for a service on its standby. It only sleeps, but no prune removes the image, the networks or the addresses
 * of a running container. A stopped copy of the service would be pruned, and Compose would mistake it for the service.
 */
import { createWithNetworks } from '../../engine/container-creation.ts'
import type { ContainerRequest } from '../../model/docker-shapes.ts'
import { type FailoverPlan, placeholderDirectory, placeholderNameOf } from '../../model/failover/failover-plan.ts'
import type { FailoverContext } from '../context.ts'

const planLabel = 'rollcall.settings'

export async function isPlaceholderRunning({ engine }: FailoverContext, plan: FailoverPlan): Promise<boolean> {
  const present = await engine.containers.find(placeholderNameOf(plan))
  return present?.Config.Labels?.[planLabel] === plan.id && present.State.Running
}

/** Call after `copyPlaceholderProgram`. */
export async function startPlaceholder(
  context: FailoverContext,
  plan: FailoverPlan,
  request: ContainerRequest,
): Promise<void> {
  const { engine } = context
  const name = placeholderNameOf(plan)
  await removePlaceholder(context, plan)
  const endpoints = Object.entries(request.NetworkingConfig?.EndpointsConfig ?? {})
  const placeholder = {
    Image: request.Image,
    Entrypoint: ['/.rollcall/loader', '--library-path', '/.rollcall', '/.rollcall/sleep', 'infinity'],
    ...{ Cmd: [], User: '65534', WorkingDir: '/', StopSignal: 'SIGKILL', Healthcheck: { Test: ['NONE'] } },
    Env: ['SERVICE_IGNORE=1', 'LD_PRELOAD='],
    // An image that Compose has built passes the labels of its project on to its containers.
    Labels: {
      [planLabel]: plan.id,
      'com.docker.compose.project': '',
      'com.docker.compose.service': '',
      'traefik.enable': 'false',
    },
    HostConfig: {
      ...{ NetworkMode: request.HostConfig.NetworkMode ?? 'none', Binds: [`${placeholderDirectory}:/.rollcall:ro`] },
      ...{ ReadonlyRootfs: true, CapDrop: ['ALL'], SecurityOpt: ['label=disable'], LogConfig: { Type: 'none' } },
    },
    NetworkingConfig: {
      EndpointsConfig: Object.fromEntries(
        endpoints.map(([key, each]) => [key, { IPAMConfig: each?.IPAMConfig ?? null }]),
      ),
    },
  }
  const { Id } = await createWithNetworks(engine, `/containers/create?name=${name}`, placeholder)
  await engine.containers.start(Id)
}

export function removePlaceholder(
  { engine }: FailoverContext,
  unit: Pick<FailoverPlan, 'project' | 'service'>,
): Promise<void> {
  return engine.containers.discard(placeholderNameOf(unit))
}

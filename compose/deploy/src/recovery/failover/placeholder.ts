/**
 * The container that stands in for a container of a unit on the unit's other hosts. It only sleeps, but no prune removes the image, the networks or the addresses
 * of a running container. A stopped copy of the service would be pruned, and Compose would mistake it for the service.
 */
import { createWithNetworks } from '../../engine/container-creation.ts'
import {
  type FailoverPlan,
  type PlannedContainer,
  placeholderDirectory,
  placeholderNameOf,
} from '../../model/failover/failover-plan.ts'
import type { FailoverContext } from '../context.ts'

const planLabel = 'rollcall.settings'

/** @returns the positions in the plan of the containers that lack a running placeholder */
export async function missingPlaceholders({ engine }: FailoverContext, plan: FailoverPlan): Promise<number[]> {
  const found = await Promise.all(plan.containers.map((_, at) => engine.containers.find(placeholderNameOf(plan, at))))
  return found.flatMap((each, at) => (each?.Config.Labels?.[planLabel] === plan.id && each.State.Running ? [] : at))
}

/** Call after `copyPlaceholderProgram`. */
export async function startPlaceholder(
  { engine }: FailoverContext,
  plan: FailoverPlan,
  position: number,
): Promise<void> {
  const { request } = plan.containers[position] as PlannedContainer
  const name = placeholderNameOf(plan, position)
  await engine.containers.discard(name)
  const endpoints = Object.entries(request.NetworkingConfig?.EndpointsConfig ?? {})
  const placeholder = {
    Image: request.Image,
    Entrypoint: ['/.rollcall/loader', '--library-path', '/.rollcall', '/.rollcall/sleep', 'infinity'],
    Cmd: [],
    User: '65534',
    WorkingDir: '/',
    StopSignal: 'SIGKILL',
    Healthcheck: { Test: ['NONE'] },
    Env: ['SERVICE_IGNORE=1', 'LD_PRELOAD='],
    // An image that Compose has built passes the labels of its project on to its containers.
    Labels: {
      [planLabel]: plan.id,
      'com.docker.compose.project': '',
      'com.docker.compose.service': '',
      'traefik.enable': 'false',
    },
    HostConfig: {
      NetworkMode: request.HostConfig.NetworkMode?.replace(/^container:.*/, 'none') ?? 'none',
      Binds: [`${placeholderDirectory}:/.rollcall:ro`],
      ReadonlyRootfs: true,
      CapDrop: ['ALL'],
      SecurityOpt: ['label=disable'],
      LogConfig: { Type: 'none' },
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

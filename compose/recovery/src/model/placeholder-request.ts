/** A container that sleeps in the image and the networks of another container. Call `copyPlaceholderProgram` before it starts. Pure. */
import type { ContainerRequest } from 'rollcall-core/model/docker-shapes'
import { placeholderDirectory } from 'rollcall-core/model/failover/failover-plan'

/** Has the ID of the placeholder's plan. */
export const planLabel = 'rollcall.settings'

export function placeholderRequest(request: ContainerRequest, planId: string): ContainerRequest {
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
      [planLabel]: planId,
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
  return placeholder
}

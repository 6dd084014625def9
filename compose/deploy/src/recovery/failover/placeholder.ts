/**
 * The container that stands in for a service on its standby. It only sleeps, but no prune removes the image, the networks or the addresses
 * of a running container. A stopped copy of the service would be pruned, and Compose would mistake it for the service.
 */
import fs from 'node:fs'
import { createWithNetworks } from '../../engine/container-creation.ts'
import type { ContainerRequest } from '../../model/docker-shapes.ts'
import { type FailoverPlan, placeholderNameOf } from '../../model/failover/failover-plan.ts'
import { projectsDirectory } from '../../model/host-paths.ts'
import type { RecoveryContext } from '../context.ts'

const planLabel = 'rollcall.settings'
const programDirectory = `${projectsDirectory}/.placeholder`

export async function isPlaceholderRunning({ engine }: RecoveryContext, plan: FailoverPlan): Promise<boolean> {
  const present = await engine.containers.find(placeholderNameOf(plan))
  return present?.Config.Labels?.[planLabel] === plan.id && present.State.Running
}

export async function startPlaceholder(
  context: RecoveryContext,
  plan: FailoverPlan,
  request: ContainerRequest,
): Promise<void> {
  const { engine } = context
  const name = placeholderNameOf(plan)
  await removePlaceholder(context, plan)
  copyProgram(context)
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
      ...{ NetworkMode: request.HostConfig.NetworkMode ?? 'none', Binds: [`${programDirectory}:/.rollcall:ro`] },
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
  { engine }: RecoveryContext,
  unit: Pick<FailoverPlan, 'project' | 'service'>,
): Promise<void> {
  return engine.containers.discard(placeholderNameOf(unit))
}

/** The service's image may have no program that can sleep, so the placeholder gets this image's program, with its C library. */
function copyProgram({ root }: RecoveryContext): void {
  const directory = root + programDirectory
  if (fs.existsSync(directory)) return
  const maps = fs.readFileSync('/proc/self/maps', 'utf8')
  const sources = {
    sleep: '/bin/sleep',
    loader: /\/\S+\/ld-\S+/.exec(maps),
    'libc.so.6': /\/\S+\/libc[.-]\S*so\S*/.exec(maps),
  }
  const temporary = fs.mkdtempSync(`${directory}-`)
  for (const [name, source] of Object.entries(sources))
    fs.writeFileSync(`${temporary}/${name}`, fs.readFileSync(`${source}`), { mode: 0o755, flush: true })
  fs.chmodSync(temporary, 0o755)
  fs.renameSync(temporary, directory)
}

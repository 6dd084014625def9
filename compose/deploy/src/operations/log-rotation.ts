/** Limits the logs of deployed containers. Compose's hash does not cover the added options, so no container is recreated for them. */
import { randomBytes } from 'node:crypto'
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerRequest } from 'rollcall-core/model/docker-shapes'
import { createHelper } from 'rollcall-core/protocol/helper-container'
import type { LockedProject } from './projects/locked-project.ts'

const unlimitedDriver = 'json-file'
const daemonDefaults = new WeakMap<LockedProject, Map<Host, Promise<boolean>>>()

/** Changes the request, unless the service or the daemon sets a logging driver or a logging option. */
export async function addLogRotation(
  deployment: LockedProject,
  host: Host,
  { HostConfig }: ContainerRequest,
): Promise<void> {
  if (HostConfig.LogConfig?.Type || hasLogOptions(HostConfig)) return
  const known = daemonDefaults.getOrInsert(deployment, new Map())
  if (await known.getOrInsertComputed(host, hasDefaultLogging))
    HostConfig.LogConfig = { Type: unlimitedDriver, Config: { 'max-size': '10m', 'max-file': '3' } }
}

const hasLogOptions = ({ LogConfig }: ContainerRequest['HostConfig']): boolean =>
  Object.keys(LogConfig?.Config ?? {}).length > 0

/** Docker's API shows the daemon's `log-opts` only in a new container. */
async function hasDefaultLogging(host: Host): Promise<boolean> {
  const { engine } = host
  if ((await engine.info()).LoggingDriver !== unlimitedDriver) return false
  const name = `rollcall-logging-${randomBytes(4).toString('hex')}`
  // A project without mounted files also runs on a host that lacks the helper's image.
  const id = await createHelper(host, { name, LogConfig: {} }).catch((error) =>
    error.status === 404 ? undefined : Promise.reject(error),
  )
  if (id === undefined) return false
  try {
    return !hasLogOptions((await engine.containers.inspect(id)).HostConfig)
  } finally {
    await engine.containers.discard(id)
  }
}

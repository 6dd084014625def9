/** Waits for the last requests to a container whose phase has taken it out of service. */

import type { Millis } from 'registry/model'
import { splitPhase } from 'registry/replacements'
import type { ContainerOnHost } from 'rollcall-core/engine/hosts'
import { inspect } from 'rollcall-core/engine/hosts'
import { messageOf } from 'rollcall-core/model/errors'
import type { Resources } from '../../resources/resources.ts'
import { forgetClosedConnections } from './closed-connections.ts'
import { instancesOf } from './container-state.ts'
import { closingKeepAlives } from './keep-alive.ts'
import { pollInterval } from './readiness.ts'
import { hasRequests, watchSockets } from './sockets.ts'

/** Traefik applies a change of the catalog within two seconds. */
const proxyDelay: Millis = 3000
/** Most requests finish in this time, so that no further helper container is needed. */
const shortRequest: Millis = 1500
const requestsTimeout: Millis = 30_000

export async function untilUnused(resources: Resources, container: ContainerOnHost): Promise<void> {
  const { clock } = resources
  const { Name, Config, HostConfig, State } = await inspect(container)
  const { name, phase } = splitPhase(Name)
  const role = phase === 'starting' ? 'new' : 'previous'
  const warn = (text: string) => resources.log(`Warning: the ${role} container of ${name} ${text}`)
  const timeout = Math.max(requestsTimeout, (Config.StopTimeout ?? 0) * 1000)
  const deadline = clock.now() + timeout
  let instances = await instancesOf(resources, container)
  while (instances.some(({ isPassingInDocker }) => isPassingInDocker) && clock.now() < deadline) {
    await clock.pause(pollInterval)
    instances = await instancesOf(resources, container)
  }
  const earliest = clock.now() + (instances.length > 0 ? proxyDelay : 0)
  const untilEarliest = () => clock.pause(Math.max(0, earliest - clock.now()))
  if (State.Status !== 'running' || HostConfig.NetworkMode === 'host') return untilEarliest()
  await watchSockets(container, async (read) => {
    const isIdleBy = async (limit: number): Promise<boolean> => {
      for (; hasRequests(await read()); await clock.pause(pollInterval)) if (clock.now() > limit) return false
      return true
    }
    await untilEarliest()
    if (await isIdleBy(clock.now() + shortRequest)) return
    await closingKeepAlives(container, () => isIdleBy(deadline)).catch((error) =>
      warn(`keeps its keep-alive connections: ${messageOf(error)}`),
    )
    if (!(await isIdleBy(deadline))) warn(`is still in use after ${timeout / 1000} s, and is stopped anyway.`)
  }).catch((error) => warn(`is stopped without waiting for its requests: ${messageOf(error)}`))
  await untilEarliest()
  await forgetClosedConnections(container).catch((error) =>
    warn(`may disturb a connection when it stops: ${messageOf(error)}`),
  )
}

/** Waits for the last requests to a container in the phase `stopping`. */
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import { splitPhase } from 'registry/replacements'
import { messageOf } from '../errors.ts'
import type { Resources } from '../projects/resources.ts'
import { forgetClosedConnections } from './closed-connections.ts'
import { inspect, instancesOf } from './container-state.ts'
import { closingKeepAlives } from './keep-alive.ts'
import { pollInterval } from './readiness.ts'
import { type ContainerOnHost, hasRequests, watchSockets } from './sockets.ts'

/** Traefik applies a change of the catalog within two seconds. */
const proxyDelay: Millis = 3000
/** Most requests finish in this time, so that no further helper container is needed. */
const shortRequest: Millis = 1500
const requestsTimeout: Millis = 30_000

export async function untilUnused(resources: Resources, container: ContainerOnHost): Promise<void> {
  const { Name, Config, HostConfig, State } = await inspect(container)
  const warn = (text: string) => resources.log(`Warning: the previous container of ${splitPhase(Name).name} ${text}`)
  const timeout = Math.max(requestsTimeout, (Config.StopTimeout ?? 0) * 1000)
  const deadline = Date.now() + timeout
  let instances = await instancesOf(resources, container)
  while (instances.some(({ isPassingInDocker }) => isPassingInDocker) && Date.now() < deadline) {
    await pause(pollInterval)
    instances = await instancesOf(resources, container)
  }
  const earliest = Date.now() + (instances.length > 0 ? proxyDelay : 0)
  const untilEarliest = () => pause(Math.max(0, earliest - Date.now()))
  if (State.Status !== 'running' || HostConfig.NetworkMode === 'host') return untilEarliest()
  await watchSockets(container, async (read) => {
    const isIdleBy = async (limit: number): Promise<boolean> => {
      for (; hasRequests(await read()); await pause(pollInterval)) if (Date.now() > limit) return false
      return true
    }
    await untilEarliest()
    if (await isIdleBy(Date.now() + shortRequest)) return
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

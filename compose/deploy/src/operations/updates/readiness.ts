/** Decides when a container that has just started is ready for traffic. */

import type { Millis } from 'registry/model'
import { splitPhase } from 'registry/replacements'
import { shownText } from 'registry/secrets'
import { during } from 'rollcall-core/engine/activities'
import type { ContainerOnHost } from 'rollcall-core/engine/hosts'
import { inspect } from 'rollcall-core/engine/hosts'
import { PluginError } from 'rollcall-core/model/errors'
import type { Resources } from '../../resources/resources.ts'
import { faultOf, faultReport, instancesOf } from './container-state.ts'
import { portsOf, watchSockets } from './sockets.ts'

export interface ReadinessOptions {
  /** How long the container must stay ready. */
  monitor?: Millis | undefined
  /** Does not apply to Docker's health check, which has its own limits. */
  timeout?: Millis | undefined
  /** Whether the predecessor had services in the catalog, so that the checks of this container will appear there. */
  isRegistered?: boolean
  signal?: AbortSignal | undefined
}

export const pollInterval: Millis = 200
const defaultTimeout: Millis = 120_000
/** The less is known about a container, the longer it must keep running. */
const defaultMonitor = { healthCheck: 0, port: 2000, nothing: 5000 }
/** A new version may have no service at all. */
export const registrationTimeout: Millis = 10_000

/** The TCP ports on which a running container accepts connections from other containers. Empty in the host's network. */
export async function listeningPorts(container: ContainerOnHost): Promise<number[]> {
  const { HostConfig, State } = await inspect(container)
  if (HostConfig.NetworkMode === 'host' || State.Status !== 'running') return []
  return watchSockets(container, async (read) => portsOf(await read())).catch(async (error) => {
    // An update must be able to replace a container that keeps crashing.
    if (faultOf(await inspect(container)) === undefined) throw error
    return []
  })
}

/**
 * Waits for the container's health checks, or for its port if it has none.
 * @param formerPorts the `listeningPorts` of its predecessor
 * @throws PluginError with the container's last log lines
 */
export async function untilReady(
  resources: Resources,
  container: ContainerOnHost,
  formerPorts: readonly number[],
  { monitor, timeout = defaultTimeout, isRegistered = false, signal }: ReadinessOptions = {},
): Promise<void> {
  const { clock } = resources
  const { Name, State, Config } = await inspect(container)
  let lastReason = 'is starting'
  /** Polls until `obstacle` returns undefined. */
  const until = (obstacle: (waited: Millis) => Promise<string | undefined>, limit = Infinity): Promise<void> =>
    during(
      () => `Waiting: ${splitPhase(Name).name} on ${container.host.name} ${lastReason}`,
      () => poll(obstacle, limit),
    )
  const poll: typeof until = async (obstacle, limit = Infinity) => {
    for (const start = clock.now(); ; await clock.pause(pollInterval)) {
      if (signal?.aborted) throw new PluginError(499, 'the update was cancelled')
      await requireRunning(container)
      const reason = await obstacle(clock.now() - start)
      if (reason === undefined) return
      lastReason = reason.replace(/\n.*/s, '')
      if (clock.now() - start > limit)
        throw new PluginError(504, await faultReport(container, reason.replace(/$/m, ` after ${limit / 1000} s`)))
    }
  }
  const evidence = State.Health ? 'healthCheck' : formerPorts.length > 0 ? 'port' : 'nothing'
  if (evidence === 'healthCheck')
    await until(async () => ((await inspect(container)).State.Health?.Status === 'healthy' ? undefined : 'is starting'))
  if (evidence === 'port') {
    const declared = Object.keys(Config.ExposedPorts ?? {}).flatMap(
      (port) => Number(/^(\d+)\/tcp$/.exec(port)?.[1]) || [],
    )
    await watchSockets(container, (read) =>
      until(async () => portObstacle(portsOf(await read()), formerPorts, declared), timeout),
    ).catch(async (error) => {
      // The helper cannot join a container that has exited.
      await requireRunning(container)
      throw error
    })
  }
  await until(async (waited) => {
    const instances = await instancesOf(resources, container)
    if (isRegistered && instances.length === 0 && waited < Math.min(registrationTimeout, timeout))
      return 'is not registered'
    const check = instances.find(({ failedCheck }) => failedCheck)?.failedCheck
    return (
      check &&
      `fails the check ${JSON.stringify(check.Name)}\nOutput when the check began to fail: ${JSON.stringify(shownText(check.Output).slice(0, 200))}`
    )
  }, timeout)
  await until(async (waited) =>
    waited < (monitor ?? defaultMonitor[evidence]) ? 'must keep running for a moment' : undefined,
  )
}

/** The first port of the Linux range from which programs get a random port. */
const randomPorts = 32_768

/**
 * A program may open its metrics port long before its main port, and an image may declare ports that it does not use. So the
 * predecessor's ports tell what to wait for, unless the new version has moved to a declared port.
 * @param declared the ports that the new container exposes or publishes
 */
export function portObstacle(
  listening: readonly number[],
  former: readonly number[],
  declared: readonly number[],
): string | undefined {
  const kept = former.filter((port) => declared.includes(port))
  if (kept.length === 0 && declared.some((port) => listening.includes(port))) return undefined
  const wanted = kept.length > 0 ? kept : former.filter((port) => port < randomPorts)
  const missing = wanted.find((port) => !listening.includes(port))
  return missing === undefined ? undefined : `does not listen on port ${missing}`
}

/** @throws PluginError with the container's last log lines if it has exited or is unhealthy */
export async function requireRunning(container: ContainerOnHost): Promise<void> {
  const fault = faultOf(await inspect(container))
  if (fault !== undefined) throw new PluginError(500, await faultReport(container, fault))
}

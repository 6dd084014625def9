/** Replaces one running container with a container that has been created. The names of the two containers record the progress. */

import type { Millis } from 'registry/model'
import { nameInPhase, type Phase, splitPhase } from 'registry/replacements'
import type { ContainerOnHost } from 'rollcall-core/engine/hosts'
import { inspect } from 'rollcall-core/engine/hosts'
import { messageOf, PluginError } from 'rollcall-core/model/errors'
import type { Resources } from '../../resources/resources.ts'
import { faultOf, instancesOf } from './container-state.ts'
import { untilUnused } from './last-requests.ts'
import {
  listeningPorts,
  pollInterval,
  type ReadinessOptions,
  registrationTimeout,
  requireRunning,
  untilReady,
} from './readiness.ts'

export interface Replacement extends Omit<ReadinessOptions, 'isRegistered'> {
  /** The name that the successor gets. */
  name: string
  predecessor: ContainerOnHost
  /** Created in the phase `starting`. */
  successor: ContainerOnHost
  /** The query of Docker's request to stop the predecessor, with its `?`. */
  stopQuery?: string | undefined
  onStarted?: () => void
  /** Runs before a stopped predecessor starts again. Must not fail. */
  beforeReinstatement?: () => Promise<void>
  /** Whether the successor may listen on other ports than the predecessor. */
  ignoresPorts?: boolean
}

const catalogTimeout: Millis = 30_000

/** @throws PluginError with the successor's last log lines if it does not become ready. The predecessor then keeps serving. */
export async function startFirst(resources: Resources, replacement: Replacement): Promise<void> {
  const { predecessor, successor } = replacement
  try {
    const [expected] = await Promise.all([
      expectationsOf(resources, replacement),
      resources.networks.untilForwarded(successor.host, successor.id),
    ])
    await startSuccessor(resources, replacement, expected)
    await promote(resources, replacement, expected.isRegistered)
    await withdraw(resources, predecessor)
    // Some faults show only under traffic.
    await requireRunning(successor)
  } catch (error) {
    throw await withRollback(resources, replacement, error, 'keeps serving')
  }
  await complete(replacement)
}

/**
 * For containers that must not run at the same time.
 * @param hasReplicas whether other containers of the service take over the requests
 * @param mayRollBack tells, after a failure, whether the predecessor may start again
 */
export async function stopFirst(
  resources: Resources,
  replacement: Replacement,
  hasReplicas: boolean,
  mayRollBack: (isSuccessorRunning: boolean) => boolean,
): Promise<void> {
  const { predecessor, successor, stopQuery } = replacement
  try {
    const expected = await expectationsOf(resources, replacement)
    await (hasReplicas ? withdraw(resources, predecessor) : enterPhase(predecessor, 'stopping'))
    // With `always`, a reboot would start both containers.
    if (await restartsAlways(predecessor)) await setRestartPolicy(predecessor, 'unless-stopped')
    await stop(predecessor, stopQuery)
    await startSuccessor(resources, replacement, expected)
    await promote(resources, replacement, expected.isRegistered)
  } catch (error) {
    const { State, RestartCount } = await inspect(successor)
    if (State.Status === 'created' || mayRollBack(State.Status === 'running' && !RestartCount))
      throw await withRollback(resources, replacement, error, 'was started again')
    await complete(replacement)
    throw withOutcome(error, 'The new container stays, because it may have changed the data.')
  }
  await complete(replacement)
}

/** Replaces a predecessor that is not running. Does not start the successor. */
export async function replaceIdle({ predecessor, successor, name }: Replacement): Promise<void> {
  await rename(successor, nameInPhase(name, 'ready'))
  await predecessor.host.engine.containers.remove(predecessor.id, { force: true })
  await rename(successor, name)
}

interface Expectations {
  ports: number[]
  isRegistered: boolean
}

async function expectationsOf(
  resources: Resources,
  { predecessor, successor, name, ignoresPorts }: Replacement,
): Promise<Expectations> {
  const { Healthcheck, Env, Labels } = (await inspect(successor)).Config
  const hasHealthCheck = (Healthcheck?.Test?.[0] ?? 'NONE') !== 'NONE'
  const [ports, instances] = await Promise.all([
    hasHealthCheck || ignoresPorts ? [] : listeningPorts(predecessor),
    instancesOf(resources, predecessor),
  ])
  const check = [...(Env ?? []), ...Object.keys(Labels ?? {})].join('\n').match(/^SERVICE_(\d+_)?CHECK_[A-Z]+/m)?.[0]
  if (check && !hasHealthCheck && instances.length === 0)
    resources.log(
      `Warning: ${check} does not protect the update of ${name}, which is not a registered service. Add a healthcheck.`,
    )
  return { ports, isRegistered: instances.length > 0 }
}

async function startSuccessor(
  resources: Resources,
  replacement: Replacement,
  { ports, isRegistered }: Expectations,
): Promise<void> {
  const { host, id } = replacement.successor
  await resources.networks.untilRouted(host, await inspect(replacement.successor))
  await host.engine.containers.start(id)
  replacement.onStarted?.()
  await untilReady(resources, replacement.successor, ports, { ...replacement, isRegistered })
}

/** Resolves when new connections and the catalog lead to the successor. */
export async function promote(resources: Resources, replacement: Replacement, isRegistered: boolean): Promise<void> {
  const { clock } = resources
  const { successor, name } = replacement
  await enterPhase(successor, 'ready')
  await resources.networks.untilForwarded(successor.host, successor.id)
  for (const start = clock.now(); ; await clock.pause(pollInterval)) {
    const instances = await instancesOf(resources, successor)
    const waited = clock.now() - start
    const isMissing = isRegistered && instances.length === 0 && waited < registrationTimeout
    if (!isMissing && instances.every(({ isPassingInDocker }) => isPassingInDocker)) return
    await requireRunning(successor)
    if (waited > catalogTimeout)
      throw new PluginError(
        504,
        `the catalog does not show ${name} as healthy. Run "registrator explain" on ${successor.host.name}`,
      )
  }
}

/** Takes the container out of DNS and Traefik, and lets its requests finish. */
export async function withdraw(resources: Resources, container: ContainerOnHost): Promise<void> {
  await enterPhase(container, 'stopping')
  await untilUnused(resources, container)
}

/** Removes the predecessor, and gives the successor its name. */
export async function complete({ predecessor, successor, name, stopQuery }: Replacement): Promise<void> {
  await enterPhase(successor, 'ready')
  await stop(predecessor, stopQuery)
  await predecessor.host.engine.containers.remove(predecessor.id)
  await rename(successor, name)
}

/** Removes the successor, and restores the predecessor. The two never run together unless they already do. */
export async function rollBack(resources: Resources, replacement: Replacement): Promise<void> {
  const { predecessor, successor } = replacement
  const [{ Name, State }, next] = await Promise.all([inspect(predecessor), inspect(successor)])
  const isStopped = splitPhase(Name).phase === 'stopping' && State.Status !== 'running'
  if (!isStopped) await enterPhase(predecessor, undefined)
  if (splitPhase(next.Name).phase === 'ready') {
    await enterPhase(successor, 'starting')
    await resources.networks.untilForwarded(successor.host, successor.id).catch(() => {})
    // The successor has had traffic, and Traefik needs time to return to the predecessor.
    if (!isStopped && faultOf(next) === undefined) await untilUnused(resources, successor).catch(() => {})
  }
  const wantsAlways = await restartsAlways(successor)
  await discard(successor)
  if (wantsAlways && splitPhase(Name).phase === 'stopping') await setRestartPolicy(predecessor, 'always')
  if (!isStopped) return
  await replacement.beforeReinstatement?.()
  await reinstate(predecessor)
}

/** Starts a container in the phase `stopping`, unless it still runs. The phase ends last, so that the next command can continue. */
export async function reinstate(container: ContainerOnHost): Promise<void> {
  try {
    await container.host.engine.containers.start(container.id)
  } finally {
    await enterPhase(container, undefined)
  }
}

export async function discard(container: ContainerOnHost): Promise<void> {
  await stop(container)
  await container.host.engine.containers.remove(container.id, { force: true })
}

async function withRollback(
  resources: Resources,
  replacement: Replacement,
  error: unknown,
  fate: string,
): Promise<PluginError> {
  const outcome = await rollBack(resources, replacement).then(
    () => `The previous container ${fate}.`,
    (failure) => `Cannot roll back: ${messageOf(failure)}. The next command on this project continues.`,
  )
  return withOutcome(error, outcome)
}

/** Adds a sentence to the first line of the message. */
const withOutcome = (error: unknown, outcome: string): PluginError =>
  new PluginError(
    500,
    messageOf(error).replace(/\.?$/m, () => `. ${outcome}`),
    { cause: error },
  )

const stop = ({ host, id }: ContainerOnHost, query = ''): Promise<void> => host.engine.containers.stop(id, query)

const restartsAlways = async (container: ContainerOnHost): Promise<boolean> =>
  (await inspect(container)).HostConfig.RestartPolicy?.Name === 'always'

const setRestartPolicy = ({ host, id }: ContainerOnHost, Name: string): Promise<void> =>
  host.engine.containers.setRestartPolicy(id, { Name })

const rename = ({ host, id }: ContainerOnHost, name: string): Promise<void> => host.engine.containers.rename(id, name)

export async function enterPhase(container: ContainerOnHost, wanted: Phase | undefined): Promise<void> {
  const { name, phase } = splitPhase((await inspect(container)).Name)
  if (phase !== wanted) await rename(container, wanted === undefined ? name : nameInPhase(name, wanted))
}

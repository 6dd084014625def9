/**
 * Replaces Traefik's container, and rolls back unless the new Traefik serves the sites that the previous Traefik has served. The new
 * container is complete before the previous container stops, and the previous container stays until the new container has passed.
 */
import { stripVTControlCharacters } from 'node:util'
import { askCluster } from '../host/agent.ts'
import { inspect, inspectImage, removeContainer } from '../host/engine.ts'
import {
  entryProgram,
  nextTraefikContainer,
  previousTraefikContainer,
  stopFloatingAddress,
  traefikContainer,
} from '../host/entry-containers.ts'
import type { Installation } from '../host/installation.ts'
import { patiently, say } from '../host/terminal.ts'
import { type Command, command, docker, type Outcome } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { shielded } from '../lib/interruption.ts'
import { lastLine, linesOf } from '../lib/text.ts'
import { pause, stopwatch } from '../lib/waiting.ts'
import { startFloatingAddress } from './entry-point.ts'

export interface Replacement {
  /** The commands that create `nextTraefikContainer`. */
  steps: readonly Command[]
  image: string
  /** ADDRESS:PORT at which Traefik reaches the agent. */
  agent: string
  floatingIp: string
}

export const versionLabel = '{{index .Config.Labels "org.opencontainers.image.version"}}'
export const isPreviousRelease = (version: string): boolean => version.startsWith('0.9.')

const stateOf = (container: string): string => inspect(container, '{{.State.Status}}')

/** Empty without HTTPS. */
const certificateFileOf = (container: string): string =>
  /letsencrypt\.acme\.storage=(\S+)/.exec(inspect(container, '{{join .Args " "}}'))?.[1] ?? ''

export async function replaceTraefik(
  host: Installation,
  { steps, image, agent, floatingIp }: Replacement,
): Promise<void> {
  removeContainer(nextTraefikContainer)
  const failure = firstFailure(steps)
  if (failure) {
    removeContainer(nextTraefikContainer)
    fail(`Traefik did not start: ${failure}`)
  }
  const wasRunning = stateOf(traefikContainer) === 'running'
  const certificateFile = certificateFileOf(nextTraefikContainer)
  const sidecar = entryProgram(
    host,
    'registrator',
    agent,
    command`--network container:${traefikContainer} -e ENTRY_HTTPS=${certificateFile && 'yes'}`,
  )
  const askSidecar = (...args: string[]): Promise<Outcome> =>
    patiently('checking the sites', docker`run --rm ${sidecar} ${args}`.start())
  // If HTTPS begins or ends, or the authority changes, the sites are meant to respond differently.
  const comparesSites = wasRunning && certificateFileOf(traefikContainer) === certificateFile
  const served = comparesSites ? await listSites(host, () => askSidecar('served-sites')) : '[]'

  async function siteObstacle(): Promise<string> {
    if (served === '[]') return ''
    const { ok, all } = await askSidecar('await-sites', served)
    return ok ? '' : `does not serve the sites: ${lastLine(all)}`
  }

  await shielded(async () => {
    stopFloatingAddress(host)
    if (!wasRunning) removeContainer(traefikContainer)
    const obstacle = swap(wasRunning) || (await listenerObstacle()) || (await siteObstacle())
    if (!obstacle) return void removeContainer(previousTraefikContainer)
    const reason = `${obstacle}${loggedError()}`
    if (!wasRunning) fail(`Traefik ${reason}`)
    rollBack()
    // Otherwise every later run would fail in the same way.
    if (inspect(traefikContainer, '{{.Config.Image}}') === image)
      docker`tag ${inspect(traefikContainer, '{{.Image}}')} ${image}`.run()
    await awaitTraefik()
    startFloatingAddress(host, floatingIp)
    fail(
      `the new Traefik ${reason}. The previous Traefik is running again. Correct TRAEFIK_OPTIONS or TRAEFIK_IMAGE in compose/.env, then try again. If the sites are meant to end, run "docker stop ${traefikContainer}" first`,
    )
  })
}

/** @returns JSON. Fails rather than let a replacement pass unchecked, unless the cluster may need the replacement as a repair. */
async function listSites(host: Installation, list: () => Promise<Outcome>): Promise<string> {
  // That release's sidecar cannot list the sites.
  if (isPreviousRelease(inspectImage('rollcall/registrator', versionLabel))) return '[]'
  let listing = await list()
  // The agent may just have been restarted.
  for (const elapsed = stopwatch(); !listing.ok && elapsed() < 15; listing = await list()) await pause(1)
  if (listing.ok) return listing.text
  if ((await askCluster(host.container('registry'), 'has-leader', {})) === false) {
    say('warning: the cluster has no leader, so the sites of the new Traefik are not checked')
    return '[]'
  }
  removeContainer(nextTraefikContainer)
  fail(
    `Traefik was not replaced, because its sites could not be listed: ${lastLine(listing.all)}. Try again. To replace Traefik without a check of the sites, run "docker stop ${traefikContainer}" first`,
  )
}

/** A killed run may have left a Traefik that nobody has checked, or none. */
export function undoInterruptedReplacement(): void {
  if (!/^(exited|running)$/.test(stateOf(previousTraefikContainer))) return
  say('starting the previous Traefik again, because its replacement was interrupted')
  rollBack()
}

export async function awaitTraefik(): Promise<void> {
  const obstacle = await listenerObstacle()
  if (obstacle) fail(`Traefik ${obstacle}${loggedError()}`)
}

/** A graceful stop would keep the ports, without accepting connections, until the last request has ended. */
function swap(keepsPrevious: boolean): string {
  const retirement = [
    docker`stop -t 0 ${traefikContainer}`,
    docker`rename ${traefikContainer} ${previousTraefikContainer}`,
  ]
  const failure = firstFailure([
    ...(keepsPrevious ? retirement : []),
    docker`rename ${nextTraefikContainer} ${traefikContainer}`,
    docker`start ${traefikContainer}`,
  ])
  return failure && `did not start: ${failure}`
}

function rollBack(): void {
  if (stateOf(previousTraefikContainer)) {
    removeContainer(traefikContainer)
    docker`rename ${previousTraefikContainer} ${traefikContainer}`.must()
  }
  docker`start ${traefikContainer}`.must()
}

/** Traefik exits at once if it gets an unknown option. */
async function listenerObstacle(): Promise<string> {
  const connect = docker`run --rm --network container:${traefikContainer} --no-healthcheck --entrypoint bash rollcall/registrator -c ': </dev/tcp/127.0.0.1/80'`
  for (const elapsed = stopwatch(); !connect.succeeds(); await pause(0.3))
    if (elapsed() >= 60 || Number(inspect(traefikContainer, '{{.RestartCount}}')) > 0)
      return 'is not listening on port 80'
  return ''
}

/** Completes an obstacle. */
function loggedError(): string {
  const lines = linesOf(stripVTControlCharacters(docker`logs --tail 100 ${traefikContainer}`.run().all))
  const line = lines.findLast((each) => /\b(ERR|FTL|error)\b/.test(each)) ?? lines.at(-1)
  return line ? `. Its log says: ${line}` : ''
}

/** Empty if all commands succeed. */
function firstFailure(steps: readonly Command[]): string {
  for (const step of steps) {
    const { ok, errors } = step.run()
    if (!ok) return errors || `"${step}" failed`
  }
  return ''
}

/** What Docker and the catalog know about one container. */

import { buffer } from 'node:stream/consumers'
import { stripVTControlCharacters } from 'node:util'
import type { CheckShape } from 'registry/client'
import { containerMarks, dockerCheckId } from 'registry/container-marks'
import { oneLine } from 'registry/one-line'
import { splitPhase } from 'registry/replacements'
import { shownText } from 'registry/secrets'
import type { ContainerOnHost } from 'rollcall-core/engine/hosts'
import { inspect } from 'rollcall-core/engine/hosts'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import { inRegistry } from 'rollcall-core/store/in-registry'
import type { Resources } from '../../resources/resources.ts'

interface Instance {
  /** The check through which the registrator tells the container's phase and Docker's health status. */
  isPassingInDocker: boolean
  /** A critical check that the container's `SERVICE_CHECK_…` settings define. */
  failedCheck: CheckShape | undefined
}

const logLines = 20

/** Completes "The container …". Undefined while the container runs and may still become healthy. */
export function faultOf({ State, RestartCount }: ContainerDetails): string | undefined {
  if (State.OOMKilled) return 'ran out of memory'
  if (['exited', 'restarting', 'dead'].includes(State.Status)) return `exited with status ${State.ExitCode}`
  if (RestartCount) return 'exited and was restarted'
  if (State.Health?.Status !== 'unhealthy') return undefined
  return 'is unhealthy'
}

/** The first line names the fault. The other lines have the output of the health check, and the end of the log. */
export async function faultReport(container: ContainerOnHost, fault: string): Promise<string> {
  const { Name, Config, State } = await inspect(container)
  const path = `/containers/${container.id}/logs?stdout=1&stderr=1&tail=${logLines}`
  // Not every logging driver can be read.
  const log = await container.host.engine.stream({ method: 'GET', path }).then(buffer, () => Buffer.alloc(0))
  const check = State.Health?.Status === 'unhealthy' ? State.Health.Log?.at(-1)?.Output : undefined
  return [
    `${splitPhase(Name).name} on ${container.host.name} ${fault}`,
    ...quoted('Output of the health check:', check ?? ''),
    ...quoted('Last lines of the log:', `${Config.Tty ? log : withoutFrames(log)}`),
  ].join('\n')
}

/** A container's output without colours, secrets and control characters. Docker prints the errors of the proxy unchanged. */
export function quoted(heading: string, text: string): string[] {
  const lines = shownText(stripVTControlCharacters(text)).match(/[^\r\n]+/g) ?? []
  return lines.length === 0 ? [] : [heading, ...lines.map((line) => `  ${oneLine(line)}`)]
}

/** Without a terminal, Docker puts a header of eight bytes before each piece of output. */
export function withoutFrames(log: Buffer): Buffer {
  const pieces: Buffer[] = []
  for (let at = 8; at <= log.length; at += log.readUInt32BE(at - 4) + 8)
    pieces.push(log.subarray(at, at + log.readUInt32BE(at - 4)))
  return Buffer.concat(pieces)
}

/** The services that the registrator has registered for the container. */
export async function instancesOf({ registry }: Resources, { host, id }: ContainerOnHost): Promise<Instance[]> {
  const { value: node } = await inRegistry(() => registry.catalog.node(host.name))
  const { value: checks } = await inRegistry(() => registry.health.node(host.name))
  return Object.values(node?.Services ?? {})
    .filter(({ Meta }) => Meta?.[containerMarks.container] && id.startsWith(Meta[containerMarks.container] as string))
    .map(({ ID }) => {
      const critical = checks.filter(({ ServiceID, Status }) => ServiceID === ID && Status === 'critical')
      return {
        isPassingInDocker: !critical.some(({ CheckID }) => CheckID === dockerCheckId(ID)),
        failedCheck: critical.find(({ CheckID }) => CheckID !== dockerCheckId(ID)),
      }
    })
}

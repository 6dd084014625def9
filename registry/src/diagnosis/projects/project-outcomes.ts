/** What has become of each project of a host that is lost, or whose services have failed over. */
import type { TakeoverShape } from '../../api/overview.ts'
import { mirrorLossText, type Takeover } from '../../api/ownership.ts'
import type { ProjectOutcomeShape } from '../../api/shapes.ts'
import { shortened } from '../../lib/counts.ts'
import type { Millis, NodeName } from '../../model.ts'
import type { ClusterState } from '../cluster-state.ts'
import { plainText } from '../plain-text.ts'
import { isServing } from './container-conditions.ts'
import { sourceHost, successorOf } from './expected-takeovers.ts'
import { isPresent, type ProjectService, runsOn } from './project-state.ts'
import { takeoverOutlook } from './running-takeovers.ts'

interface HostEvent {
  host: NodeName
  /** The running takeovers from that host. */
  running: readonly TakeoverShape[]
  /** Earlier takeovers do not belong to the event. Wall clock. */
  since: Millis
}

/** Leaves out the projects that the event does not affect. */
export function projectOutcomes(state: ClusterState, event: HostEvent): ProjectOutcomeShape[] {
  const host = state.hosts.find(({ node }) => node.name === event.host)
  const isLeaving = (service: ProjectService): boolean =>
    host !== undefined && sourceHost(service) === event.host && successorOf(service, host, state) !== undefined
  return state.projects.flatMap(({ name, services }) => {
    const running = event.running.find(({ Project }) => Project === name)
    const stranded = services.filter((each) => host?.isSilent && runsOn(each, [event.host]) && !isLeaving(each))
    const down = stranded.filter((each) => !isPresent(each))
    const finished = services.flatMap((each) => finishedTakeover(each, event) ?? [])
    const states = [
      down.length > 0 && `${namesOf(down)} ${down.length === 1 ? 'is' : 'are'} down`,
      running && `failing over to ${shortened(running.To)}, ${takeoverOutlook(running)}`,
      !running && finished.length > 0 && `failed over to ${shortened([...new Set(finished.map(({ to }) => to))])}`,
    ].filter((each) => typeof each === 'string')
    if (states.length === 0 && stranded.length === 0) return []
    return {
      Name: plainText(name),
      State: plainText(states.join('; ') || replicaText(stranded)),
      LostWrites: running || finished.length === 0 ? '' : lostWrites(finished),
    }
  })
}

function finishedTakeover({ ownership }: ProjectService, { host, since }: HostEvent): Takeover | undefined {
  const latest = ownership?.takeovers[0]
  return latest?.from === host && latest.at >= since ? latest : undefined
}

const namesOf = (services: readonly ProjectService[]): string =>
  shortened(services.map(({ qualifiedName }) => qualifiedName))

function replicaText(services: readonly ProjectService[]): string {
  const hosts = services.flatMap(({ containers }) => containers.filter(isServing)).map(({ host }) => host)
  const places = shortened([...new Set(hosts)]) || 'other hosts'
  return `${namesOf(services)} ${services.length === 1 ? 'is' : 'are'} still running on ${places}`
}

function lostWrites(takeovers: readonly Takeover[]): string {
  const cutOff = Math.max(...takeovers.map(({ loss }) => loss))
  const powerCut = Math.max(...takeovers.map(({ loss, powerCutLoss = loss }) => powerCutLoss))
  return cutOff === 0 ? 'none' : `up to ${mirrorLossText({ powerCut, cutOff }, 'table')}`
}

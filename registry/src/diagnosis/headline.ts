/** The first two sentences about a cluster, on the overview and in commands. */

import { isOwnService } from '../api/entry-point.ts'
import { count, listed, shortened, spelled } from '../lib/counts.ts'
import type { ClusterApi, ClusterState, ServiceCounts } from './cluster-state.ts'
import { toleranceSentence } from './labels.ts'
import { code, phrase } from './phrase.ts'
import { plainText } from './plain-text.ts'
import { downSites, type Problem } from './problems/problem.ts'
import { staysStopped } from './projects/failover-units.ts'
import { otherServiceCount } from './projects/other-instances.ts'
import { type ProjectService, projectServices } from './projects/project-state.ts'

export function headline({ services, projects }: ClusterState, problems: readonly Problem[]): string {
  const { length } = problems
  const lead = problems.find((each) => each.headline)?.headline
  if (lead !== undefined) return lead
  const down = downSites(problems)
  if (down.length > 0) return `${shortened(down)} ${down.length === 1 ? 'is' : 'are'} down`
  if (length > 0) return `${spelled(length)} ${length === 1 ? 'problem needs' : 'problems need'} attention`
  const containers = projectServices(projects).flatMap((each) => (each.isJob ? [] : each.containers))
  if (services.size + containers.length === 0) return 'Ready for the first service'
  const unstarted = projectServices(projects)
    .filter(hasNeverStarted)
    .map(({ qualifiedName }) => qualifiedName)
  if (unstarted.length > 0)
    return plainText(`${shortened(unstarted)} ${unstarted.length === 1 ? 'has' : 'have'} not been started`)
  if (containers.some(({ state }) => state !== 'running')) return 'No problems found'
  if (containers.some(({ condition }) => condition !== 'healthy')) return 'All services are running'
  // Without a problem, an instance that does not answer is one that starts.
  const isSure = [...services.values()].every((each) => each.unchecked === 0 && each.answering === each.instances)
  return isSure ? 'All services are healthy' : 'All services are running'
}

/** A takeover only creates the containers that were stopped. */
const hasNeverStarted = (service: ProjectService): boolean =>
  !service.isJob && !staysStopped(service) && service.containers.every(({ condition }) => condition === 'created')

export const summary = (state: ClusterState): string =>
  state.projects.length > 0 ? projectSummary(state) : catalogSummary(state)

/** Leaves out the fault tolerance of the servers, which would read as a promise about the projects. */
function projectSummary(state: ClusterState): string {
  const { projects, hosts } = state
  const containers = projectServices(projects).flatMap((each) => each.containers)
  const others = otherServiceCount(state)
  const rest = others === 0 ? '' : `${count(others, 'other service')}, `
  return `${count(projects.length, 'project')} with ${count(containers.length, 'container')}, ${rest}${count(hosts.length, 'host')}.`
}

function catalogSummary({ hosts, services: all, servers: { spare } }: ClusterState): string {
  const services = new Map([...all].filter(([name]) => !isOwnService(name)))
  const sum = (field: keyof ServiceCounts) => [...services.values()].reduce((total, each) => total + each[field], 0)
  const [instances, answering, unchecked] = [sum('instances'), sum('answering'), sum('unchecked')]
  if (instances === 0) return `${count(hosts.length, 'host')}. No services are registered yet.`
  return [
    `${count(services.size, 'service')}, ${count(instances, 'instance')}, ${count(hosts.length, 'host')}.`,
    answering < instances && `${count(answering, 'instance is', 'instances are')} in DNS.`,
    unchecked > 0 && `${count(unchecked, 'instance has', 'instances have')} no health check.`,
    answering === instances && spare > 0 && toleranceSentence(spare),
  ]
    .filter((sentence) => sentence !== false)
    .join(' ')
}

export function serviceHeadline(name: string, counts: ServiceCounts & { starting: number }): string {
  const { instances, answering, unchecked, starting } = counts
  if (starting === instances) return `${name} is starting`
  if (answering === 0) return `${name} is down`
  if (answering < instances) {
    const rest = unchecked === 0 ? '' : `, ${unchecked} without a health check`
    return `${answering} of ${instances} instances of ${name} ${answering === 1 ? 'is' : 'are'} ${unchecked === 0 ? 'healthy' : 'running'}${rest}`
  }
  if (unchecked === 0 && instances === 1) return `${name} is healthy`
  if (unchecked === 0) return `${instances === 2 ? 'Both' : `All ${instances}`} instances of ${name} are healthy`
  if (unchecked === instances) return `${name} is running, but has no health check`
  return `${name} is running, but ${unchecked} of ${instances} instances ${unchecked === 1 ? 'has' : 'have'} no health check`
}

interface NoClusterText {
  headline: string
  summary: string
  /** How many servers the cluster waits for; 0 or less if it does not say how many it needs. */
  missing: number
}

/** The headline while this agent belongs to no cluster. */
export function noClusterText({ hosts, servers: { nonVoting } }: ClusterState, api: ClusterApi): NoClusterText {
  const servers = hosts.filter(({ role, node }) => role === 'server' && !nonVoting.includes(node.name))
  const expected = Math.max(0, ...api.members('lan').map(({ tags }) => Number(tags.expect) || 0))
  const missing = expected - servers.length
  if (missing <= 0) {
    return {
      headline: `${api.identity.name} has not joined a cluster yet`,
      summary: 'The agent is still looking for a cluster. Service names do not resolve on this host until it joins.',
      missing,
    }
  }
  const uncounted =
    nonVoting.length > 0 ? ` Servers that run with -read-replica do not count: ${listed(nonVoting)}.` : ''
  const names = listed(hosts.map(({ node }) => node.name))
  return {
    headline: `Waiting for ${spelled(missing).toLowerCase()} more ${missing === 1 ? 'server' : 'servers'}`,
    summary: `${names} ${hosts.length === 1 ? 'has' : 'have'} joined so far. The cluster starts as soon as ${count(expected, 'server')} have joined.${uncounted}`,
    missing,
  }
}

/** Shown instead of services or hosts of which the reader may see none, although some may exist. */
export const nothingVisibleText = {
  headline: 'You do not have permission to see any services',
  summary: phrase`You need an ACL token that can read hosts and services, with rules such as ${code('node_prefix')} and ${code('service_prefix')}.`,
}

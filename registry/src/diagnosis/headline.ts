/** The first two sentences about a cluster, on the overview and in commands. */

import { count, listed, spelled } from '../lib/counts.ts'
import type { ClusterApi, ClusterState, ServiceCounts } from './cluster-state.ts'
import { code, phrase } from './phrase.ts'
import type { Problem } from './problems/problem.ts'

export function headline({ services }: ClusterState, { length }: readonly Problem[]): string {
  if (length > 0) return `${spelled(length)} ${length === 1 ? 'thing needs' : 'things need'} attention`
  if (services.size === 0) return 'Ready for the first service'
  // Without a problem, an instance that does not answer is one that starts.
  const isSure = [...services.values()].every((each) => each.unchecked === 0 && each.answering === each.instances)
  return isSure ? 'Everything answers' : 'Everything runs'
}

export function summary({ hosts, services, servers: { voters, spare } }: ClusterState): string {
  const sum = (field: keyof ServiceCounts) => [...services.values()].reduce((total, each) => total + each[field], 0)
  const [instances, answering, unchecked] = [sum('instances'), sum('answering'), sum('unchecked')]
  if (instances === 0)
    return `${spelled(hosts.length)} ${hosts.length === 1 ? 'host runs' : 'hosts run'}, and nothing is registered yet.`
  const are = (number: number) => `${count(number, 'instance')} ${number === 1 ? 'is' : 'are'}`
  return [
    `${count(services.size, 'service')}, ${count(instances, 'instance')}, ${count(hosts.length, 'host')}.`,
    answering < instances && `${are(answering)} in DNS.`,
    unchecked > 0 && `${are(unchecked)} not checked.`,
    answering === instances && spare > 0 && `${spelled(spare)} of the ${voters} servers may fail.`,
  ]
    .filter((sentence) => sentence !== false)
    .join(' ')
}

export function serviceHeadline(name: string, counts: ServiceCounts & { starting: number }): string {
  const { instances, answering, unchecked, starting } = counts
  if (starting === instances) return `${name} is starting`
  if (answering === 0) return `${name} does not answer`
  const all = count(instances, 'instance')
  const location = answering < instances ? ` on ${answering} of ${all}` : instances === 1 ? '' : ` on all ${all}`
  if (unchecked === 0) return `${name} answers${location}`
  return `${name} runs${location}, ${unchecked < answering ? `${unchecked} of them ` : ''}not checked`
}

interface NoClusterText {
  headline: string
  summary: string
  /** How many servers the cluster waits for; 0 or less if it does not say how many it needs. */
  missing: number
}

/** The headline while this agent belongs to no cluster. */
export function noClusterText({ hosts }: ClusterState, api: ClusterApi): NoClusterText {
  const servers = hosts.filter(({ role }) => role === 'server')
  const expected = Math.max(0, ...api.members('lan').map(({ tags }) => Number(tags.expect) || 0))
  const missing = expected - servers.length
  if (missing <= 0) {
    return {
      headline: `${api.identity.name} has not found a cluster yet`,
      summary: 'It goes on looking for one. Names of services do not resolve here until then.',
      missing,
    }
  }
  const names = listed(hosts.map(({ node }) => node.name))
  return {
    headline: `Waiting for ${spelled(missing).toLowerCase()} more ${missing === 1 ? 'server' : 'servers'}`,
    summary: `${names} ${hosts.length === 1 ? 'is' : 'are'} here. The cluster begins as soon as ${count(expected, 'server')} have found each other.`,
    missing,
  }
}

/** Shown instead of services or hosts of which the reader may see none, although some may exist. */
export const nothingVisibleText = {
  headline: 'You may see no service here',
  summary: phrase`It takes a token with rules about hosts and services: ${code('node_prefix')} and ${code('service_prefix')}.`,
}

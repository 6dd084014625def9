/** The first two sentences about a cluster, on the overview and in commands. */

import { count, listed, spelled } from '../words/counts.ts'
import type { ClusterState, ClusterSurface } from './cluster-state.ts'
import { code, phrase } from './phrase.ts'
import type { Problem } from './problems/problem.ts'

export function headline({ services }: ClusterState, { length }: readonly Problem[]): string {
  if (length === 0) return services.size === 0 ? 'Ready for the first service' : 'Everything answers'
  return `${spelled(length)} ${length === 1 ? 'thing needs' : 'things need'} attention`
}

export function summary({ hosts, services, servers: { voters, spare } }: ClusterState): string {
  let instances = 0
  let answering = 0
  for (const counts of services.values()) {
    instances += counts.instances
    answering += counts.answering
  }
  if (instances === 0)
    return `${spelled(hosts.length)} ${hosts.length === 1 ? 'host runs' : 'hosts run'}, and nothing is registered yet.`
  const all = `${count(services.size, 'service')}, ${count(instances, 'instance')}, ${count(hosts.length, 'host')}.`
  if (answering < instances) return `${all} ${count(answering, 'instance')} ${answering === 1 ? 'answers' : 'answer'}.`
  return spare > 0 ? `${all} ${spelled(spare)} of the ${voters} servers may fail.` : all
}

export function serviceHeadline(name: string, answering: number, all: number): string {
  if (answering === 0) return `${name} does not answer`
  if (answering < all) return `${name} answers on ${answering} of ${count(all, 'instance')}`
  return all === 1 ? `${name} answers` : `${name} answers on all ${count(all, 'instance')}`
}

interface UnfoundedWords {
  headline: string
  summary: string
  /** Servers that the cluster waits for; 0 or less: it does not say how many it needs. */
  missing: number
}

/** While this agent belongs to no cluster. */
export function unfoundedWords({ hosts }: ClusterState, surface: ClusterSurface): UnfoundedWords {
  const servers = hosts.filter(({ role }) => role === 'server')
  const expected = Math.max(0, ...surface.members('lan').map(({ tags }) => Number(tags.expect) || 0))
  const missing = expected - servers.length
  if (missing <= 0) {
    return {
      headline: `${surface.identity.name} has not found a cluster yet`,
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

/** In place of services or hosts of which the reader may see none: there may well be some. */
export const nothingToSeeWords = {
  headline: 'You may see no service here',
  summary: phrase`It takes a token with rules about hosts and services: ${code('node_prefix')} and ${code('service_prefix')}.`,
}

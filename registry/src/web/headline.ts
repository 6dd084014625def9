/** The first two sentences about a cluster, on the overview and in commands. */

import { count, spelled } from '../words/counts.ts'
import type { ClusterState } from './cluster-state.ts'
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

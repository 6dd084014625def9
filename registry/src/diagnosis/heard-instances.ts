/**
 * Instances judged by gossip's view of their hosts. While there is no leader, nobody writes into the catalog that a
 * host was lost: its instances pass there, and DNS goes on answering with them.
 */

import { count, listed } from '../lib/counts.ts'
import { type Instance, serfHealthId } from '../model.ts'
import { caseFolded } from '../store/table.ts'
import type { ClusterApi } from './cluster-state.ts'

export function heardInstances(instances: readonly Instance[], api: ClusterApi): readonly Instance[] {
  if (api.leader() !== '') return instances
  const failed = api.members('lan').filter(({ status }) => status === 'failed')
  const lost = new Set(failed.map(({ name }) => caseFolded(name)))
  return instances.map((instance) => {
    if (!lost.has(caseFolded(instance.node.name))) return instance
    const checks = instance.checks.map((check) =>
      check.id === serfHealthId ? { ...check, status: 'critical' as const } : check,
    )
    return { ...instance, checks }
  })
}

/** @param lost instances of lost hosts that are still in DNS */
export function lostSentence(lost: readonly Instance[]): string {
  const hosts = [...new Set(lost.map(({ node }) => node.name))]
  const [verb, whose] = hosts.length === 1 ? ['is', 'Its'] : ['are', 'Their']
  const subject = lost.length === 1 ? `${whose} instance remains` : `${whose} ${count(lost.length, 'instance')} remain`
  return `${listed(hosts)} ${verb} unreachable. ${subject} in DNS until the cluster has a leader.`
}

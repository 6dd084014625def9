/** Names that the containers of multi-host projects ask DNS for in vain, from the notices of `registrator network`. */
import { failedLookupNotice } from '../../api/container-reports.ts'
import type { Notice } from '../../api/notices.ts'
import { count, shortened } from '../../lib/counts.ts'
import type { ClusterState } from '../cluster-state.ts'
import type { MissingName } from '../missing-names.ts'
import { phrase, time } from '../phrase.ts'
import { conditionSentence, containerName, isServing } from './container-conditions.ts'
import { isSameService, projectServices } from './project-state.ts'

export function failedLookups({ hosts, projects }: ClusterState): MissingName[] {
  const all = hosts.flatMap(({ node, notices }) =>
    notices.flatMap((notice) => (notice.kind === failedLookupNotice ? { ...notice, host: node.name } : [])),
  )
  return [...Map.groupBy(all, ({ subject }) => subject).values()].flatMap((notices) => {
    const [{ service: wanted, facts }] = notices as unknown as [Notice]
    const { project = '', name = '' } = facts
    const { containers = [] } =
      projectServices(projects).find((each) => each.project === project && isSameService(each.name, name)) ?? {}
    const isHidden = (host: string) =>
      containers.some((each) => each.host === host) && !containers.some((each) => each.host === host && isServing(each))
    if (containers.some(isServing) && !notices.some(({ host }) => isHidden(host))) return []
    const times = notices.reduce((sum, each) => sum + (Number(each.facts.times) || 1), 0)
    const since = Math.min(...notices.map((each) => each.since))
    // Only the containers that the reader may see are named.
    const clients = projectServices(projects)
      .flatMap((each) => (each.project === project ? each.containers : []))
      .filter((each) =>
        notices.some(({ host, facts }) => host === each.host && facts.clients?.split(' ').includes(each.name)),
      )
      .map(containerName)
    const down = containers.filter((each) => !isServing(each))
    return {
      name,
      project,
      wanted,
      times,
      since,
      // A service whose containers are known in detail has its own problem.
      lacking: down.some(({ isBasic, condition }) => !isBasic || condition === 'unknown') ? 'health' : 'container',
      hosts: notices.map(({ host }) => host),
      isPersistent: notices.some((each) => each.facts.persistent === 'true'),
      asked: phrase`Queried ${times < 10 ? 'at least once' : `at least ${count(times, 'time')}`} since ${time(since)} by ${shortened(clients) || 'a container'}.`,
      why: () =>
        down.length === 0
          ? `The project ${project} has no container named ${name} in a network that the client shares.`
          : `${shortened(down.map(conditionSentence))}.`,
    }
  })
}

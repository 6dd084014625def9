/** The data behind the three answers of the overview. Whatever this agent cannot confirm counts as unknown, never as well. */
import type { OverviewShape } from '../../api/overview.ts'
import type { Millis } from '../../model.ts'
import { ChangeTimes, type ClusterApi, type ClusterState, hidesRows } from '../cluster-state.ts'
import type { Problem } from '../problems/problem.ts'
import { otherServiceCount } from '../projects/other-instances.ts'
import { runningTakeovers } from '../projects/running-takeovers.ts'
import { declaredSites } from '../sites.ts'
import { backupAges } from './backup-ages.ts'
import { hostLosses } from './host-losses.ts'
import { projectLine } from './project-lines.ts'
import { siteHealth } from './site-health.ts'

/** Undefined for a cluster without projects. @param now wall clock */
export function overviewOf(
  api: ClusterApi,
  state: ClusterState,
  problems: readonly Problem[],
  now: Millis,
): OverviewShape | undefined {
  if (state.allProjects.length === 0) return undefined
  // Events and standbys are filtered for every token with limited rules, even if those rules cover all current rows.
  const isRestricted = hidesRows(api.view) || api.view.clusterEvents().leftOut === true
  const Uncertainty = uncertaintyOf(state, isRestricted)
  const sites = declaredSites(state)
  const Takeovers = Uncertainty === '' ? runningTakeovers(state, new ChangeTimes(api.view), now) : []
  const overview: OverviewShape = {
    Uncertainty,
    Sites: siteHealth(state, sites, problems, Uncertainty === ''),
    HostLosses: Uncertainty === '' ? hostLosses(api, state, sites, now) : [],
    OtherServices: otherServiceCount(state),
    Backups: backupAges(state, isRestricted, now),
    ...(Takeovers.length > 0 && { Takeovers }),
  }
  return { ...overview, Projects: state.allProjects.map((each) => projectLine(each, overview, state.hosts, now)) }
}

function uncertaintyOf({ hasLeader, servers, isolation }: ClusterState, isRestricted: boolean): string {
  if (isRestricted) return 'These answers need a token that can read all hosts and services'
  if (!hasLeader || servers.spare < 0)
    return 'Without a leader, this host gets no current reports, and no service can fail over'
  return isolation === undefined ? '' : 'This host reaches no other host, so it gets no current reports'
}

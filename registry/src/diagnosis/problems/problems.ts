/** Everything that needs attention. One failure is one problem, with all that follows from it. */

import type { ChangeTimes, ClusterState } from '../cluster-state.ts'
import type { OwnFacts } from '../own-facts.ts'
import { openCluster } from './access-problems.ts'
import { backupProblems } from './backup-problems.ts'
import { backupTestProblems } from './backup-test-problems.ts'
import { certificateProblems } from './certificate-problems.ts'
import { buildProblems, leaderProblems, serverProblems, voteProblems } from './cluster-problems.ts'
import { conflictProblems } from './conflict-problems.ts'
import { containerProblems } from './container-problems.ts'
import { diskProblems, slowDisks } from './disk-problems.ts'
import { dockerHostProblems } from './docker-host-problems.ts'
import { failoverProblems } from './failover-problems.ts'
import { foldedProblems } from './folded-problems.ts'
import { silentHosts, unsyncedHosts, unwellHosts } from './host-problems.ts'
import { imageProblems } from './image-problems.ts'
import { instanceProblems } from './instance-problems.ts'
import { jobProblems } from './job-problems.ts'
import { loginProblems } from './login-problems.ts'
import { messageProblems } from './message-problems.ts'
import { missingNameProblems } from './missing-name-problems.ts'
import { nameProblems } from './name-problems.ts'
import { lostUplink, relayedNeighbours } from './path-problems.ts'
import { downSites, type Problem } from './problem.ts'
import { projectProblems } from './project-problems.ts'
import { publicPortProblems } from './public-port-problems.ts'
import { registrationProblems } from './registration-problems.ts'
import { resourceProblems } from './resource-problems.ts'
import { rotationProblems } from './rotation-problems.ts'
import { ruleProblems } from './rule-problems.ts'
import { serviceBackupProblems, unfinishedRestores } from './service-backup-problems.ts'
import { siteProblems } from './site-problems.ts'
import { voterProblems } from './voter-problems.ts'

/** The problems of the cluster, and those of this agent alone. */
export function allProblems(agent: string, state: ClusterState, times: ChangeTimes, facts: OwnFacts): Problem[] {
  const problems = [...ownProblems(agent, facts), ...clusterProblems(state, times, facts.clock.wall())]
  return problems.sort((one, other) => Number(downSites([other]).length > 0) - Number(downSites([one]).length > 0))
}

/** The problems that only this agent knows. */
export function ownProblems(agent: string, facts: OwnFacts): Problem[] {
  return [
    ...diskProblems(agent, facts),
    ...certificateProblems(agent, facts),
    ...backupProblems(agent, facts),
    ...messageProblems(agent, facts),
  ]
}

/** The cluster's problems, the worst first. @param now wall clock */
export function clusterProblems(state: ClusterState, times: ChangeTimes, now: number): Problem[] {
  const { registrators, services, instances, planned, warnings } = instanceProblems(state, times, now)
  const uplink = lostUplink(state)
  const problems = [
    // These come first: on a host that they cut off, the leader and the other hosts only seem to be lost.
    ...dockerHostProblems(state),
    ...(uplink.length > 0 ? uplink : leaderProblems(state)),
    ...silentHosts(state, times),
    ...unsyncedHosts(state),
    ...registrationProblems(state),
    ...loginProblems(state),
    ...projectProblems(state),
    ...conflictProblems(state),
    ...services,
    ...registrators,
    ...failoverProblems(state, now),
    ...voterProblems(state),
    ...unfinishedRestores(state),
    ...serviceBackupProblems(state, now),
    ...backupTestProblems(state, now),
    ...jobProblems(state, now),
    ...containerProblems(state),
    ...unwellHosts(state),
    ...instances,
    ...serverProblems(state),
    ...voteProblems(state),
    ...relayedNeighbours(state),
    ...slowDisks(state),
    ...planned,
    ...warnings,
    ...nameProblems(state),
    ...buildProblems(state),
    ...imageProblems(state),
    ...openCluster(state),
    ...rotationProblems(state.rotation),
    ...publicPortProblems(state),
    ...ruleProblems(state),
  ]
  problems.push(...missingNameProblems(state, problems), ...resourceProblems(state, problems))
  // A host that is cut off cannot tell what visitors see.
  if (uplink.length === 0 && state.isolation === undefined) problems.unshift(...siteProblems(state, problems))
  const folded = foldedProblems(problems, state, times, now)
  return [...folded.filter(({ tone }) => tone === 'bad'), ...folded.filter(({ tone }) => tone === 'warn')]
}

/**
 * Decides whether a host may run this release in a cluster. The scripts and `docker rollcall` make this check before they upgrade or add a
 * host, so no other code needs to work with programs from before the previous release. Pure.
 */
import type { ClusterReleases } from './questions.ts'

/** The repository has no tags, so the user needs the commit. */
export const previousRelease = { version: '0.9.0', commit: '62e6ff09', level: 9 }

const compareWithPrevious = (version: string): number =>
  version.localeCompare(previousRelease.version, 'en', { numeric: true })

export const isTooOld = (version: string): boolean => compareWithPrevious(version) < 0

/**
 * The level alone is not enough, because several releases share a level.
 * @param cluster undefined for a cluster without a leader. Such a cluster counts as stopped, and its data may be of any release
 * @param host the name of a member to upgrade, or of a new host
 * @returns the obstacle and the steps that remove it
 */
export function upgradeObstacle(cluster: ClusterReleases | undefined, host: string): string | undefined {
  if (cluster === undefined) return undefined
  const agents = cluster.agents.filter(({ status }) => status !== 'none')
  const upgraded = agents.filter(({ version }) => compareWithPrevious(version) > 0)
  if (upgraded.some(({ name }) => name === host)) return undefined

  // When a stopped cluster starts with this release, gossip may still have the former versions of the hosts that are down.
  const outdated = agents.filter(
    ({ version, status }) => isTooOld(version) && (status === 'alive' || upgraded.length === 0),
  )
  const running = agents.filter(({ status }) => status === 'alive')
  const hasCurrentHost = running.some(({ version }) => !isTooOld(version))
  // A leader of this release raises the level by itself, a moment after its election.
  const raisesLevel = running.length > 0 && running.every((agent) => upgraded.includes(agent))
  const hasLevel = cluster.level >= previousRelease.level || raisesLevel
  // Nobody can take a cluster with upgraded hosts through the previous release.
  if (hasLevel && upgraded.length > 0 && outdated.some(({ name }) => name === host)) return undefined
  const returningHost = hasLevel && hasCurrentHost && outdated.length === 1 ? outdated[0]?.name : undefined
  if (hasLevel && (outdated.length === 0 || returningHost === host)) return undefined

  const facts = outdated.map(({ name, version }) => `${name} runs Rollcall ${version}`)
  if (!hasLevel) facts.push(`the cluster is at data format level ${cluster.level}`)
  return explanation(facts, returningHost)
}

function explanation(facts: string[], returningHost: string | undefined): string {
  const { version, commit, level } = previousRelease
  const remedy = returningHost ? `Either upgrade ${returningHost} first, or take these steps` : 'Take these steps first'
  return `this release requires a cluster of ${version} or later at data format level ${level}, but ${facts.join(', ')}. ${remedy} (docs/guides/upgrade.md):
  1. Check out release ${version} with "git checkout ${commit}", and build its plugin.
  2. Upgrade all hosts, and all machines that deploy, to ${version}.
  3. Start or remove any failed host, and run "registry operator levels -raise".
  4. Run "docker rollcall protect", return to this release, and run this command again`
}

/** @param version the release that a rollback would start. @returns why that release cannot read the cluster's data */
export function rollbackObstacle(cluster: ClusterReleases | undefined, version: string): string | undefined {
  if (cluster === undefined || cluster.level <= previousRelease.level || compareWithPrevious(version) > 0)
    return undefined
  return `cannot roll back to ${version}, because the cluster is at data format level ${cluster.level}, which that release cannot read. Nothing was changed on this host; see "Roll back" in docs/guides/upgrade.md`
}

/**
 * Projects that have the same sites or names. `up` refuses a new conflict, so such projects were deployed by an earlier release, or
 * without the plugin. Both keep running.
 */
import { markOf } from '../../api/container-meta.ts'
import {
  type Claim,
  type Conflict,
  claimsOf,
  claimText,
  conflictsBetween,
  sharingLabel,
  sharingTag,
} from '../../api/traefik/claims.ts'
import { labelsOfTags } from '../../api/traefik/labels.ts'
import { shortened } from '../../lib/counts.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { ClusterState } from '../cluster-state.ts'
import { projectAddress } from '../links.ts'
import { code, phrase } from '../phrase.ts'
import { projectServices } from '../projects/project-state.ts'
import type { Problem } from './problem.ts'

type ProjectClaim = Claim & { project: string }

export function conflictProblems(state: ClusterState): Problem[] {
  const claims = claimsOfProjects(state)
  const conflicts = conflictsBetween(claims, claims).filter(({ own, other }) => own.project < other.project)
  return [...Map.groupBy(conflicts, ({ own, other }) => `${own.project}/${other.project}`)].map(([pair, each]) => {
    const [first = '', second = ''] = pair.split('/')
    return conflictProblem(first, second, each)
  })
}

function claimsOfProjects({ hosts, projects }: ClusterState): ProjectClaim[] {
  const projectOf = new Map<string | undefined, string>()
  for (const { project, containers } of projectServices(projects))
    for (const { id } of containers) projectOf.set(id, project)
  const claims: ProjectClaim[] = []
  const seen = new Set<string>()
  for (const { service } of hosts.flatMap(({ instances }) => instances)) {
    const project = projectOf.get(markOf(service, 'container')?.slice(0, 12))
    const tags = service.tags ?? []
    const labels = { ...labelsOfTags(tags), [sharingLabel]: `${tags.includes(sharingTag)}` }
    // Only a name from SERVICE_NAME has no application. The registrator keeps the other names apart.
    const names = markOf(service, 'application') === undefined ? [service.name] : []
    const replica = JSON.stringify([project, labels, names])
    if (project === undefined || seen.has(replica)) continue
    seen.add(replica)
    claims.push(...claimsOf(labels, names).map((claim) => ({ ...claim, project })))
  }
  return claims
}

function conflictProblem(first: string, second: string, conflicts: readonly Conflict<Claim, Claim>[]): Problem {
  const subjects = conflicts.map(({ own, other, overlap }) => claimText(overlap === 'outranks' ? other : own))
  const concernsTraefik = conflicts.some(({ own }) => own.kind !== 'catalog')
  const consequence = concernsTraefik
    ? 'Visitors can reach the wrong project, or no project.'
    : 'A DNS query can return either project.'
  const ranking =
    conflicts.some(({ overlap }) => overlap !== 'same') && ' Give the rule with the longer path the higher priority.'
  return {
    id: `conflict/${first}/${second}`,
    topic: 'services',
    tone: concernsTraefik ? 'bad' : 'warn',
    affectedProjects: [first, second],
    title: `Projects ${first} and ${second} both have ${shortened([...new Set(subjects)])}`,
    detail: phrase`${consequence} Give one project other names in its labels, and deploy it again.${ranking} If both are meant to answer the same requests, add the label ${code(`${sharingLabel}: "true"`)} to both services.`,
    next: {
      address: projectAddress(second),
      label: 'View project',
      command: `docker rollcall status ${shellWord(second)}`,
    },
  }
}

/**
 * Grants a project the sites and names that nobody else has. What the project had at the beginning of the command counts as granted, and
 * so does a conflict that it had. Only a new claim costs requests.
 */
import { type Claim, claimsOf, claimText, conflictsBetween } from 'registry/traefik-claims'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import type { HostContainer } from 'rollcall-core/model/observed-record'
import type { ClaimConflict, ClaimDecision, ForeignClaim } from '../../model/claims/container-claims.ts'
import type { Resources } from '../../resources/resources.ts'
import { earlierReservations, reserveClaims, withdrawReservation } from '../../store/claim-reservations.ts'
import { surveyClaims } from './claim-survey.ts'
import { containersOf, type ProjectState } from './project-state.ts'

export class ProjectClaims {
  /** The labels of the containers that a rollback or a restore brings back. */
  readonly returningLabels: Labels[] = []
  readonly #resources: Resources
  readonly #project: string
  readonly #session: string | undefined
  /** A restore removes these containers before it creates their successors. */
  readonly #formerContainers: HostContainer[]
  readonly #granted = new Set<string>()

  /** @param session that of the project's lock. Without a session, nothing is reserved */
  constructor(resources: Resources, state: ProjectState, session?: string) {
    this.#resources = resources
    this.#project = state.name
    this.#session = session
    this.#formerContainers = containersOf(state)
  }

  /** Without conflicts, the claims are the project's until its lock ends. */
  async request(claims: readonly Claim[]): Promise<ClaimDecision> {
    const former = this.#formerContainers.flatMap(({ container }) => claimsOf(container.Labels))
    const known = new Set([...this.#granted, ...former.map(keyOf)])
    const added = claims.filter((claim) => !known.has(keyOf(claim)))
    if (added.length === 0) return { conflicts: [], others: [] }

    const { registry } = this.#resources
    const project = this.#project
    const reservation = this.#session && (await reserveClaims(registry, this.#session, { project, claims: added }))
    const reserved = (await earlierReservations(registry, reservation)).filter((each) => each.project !== project)
    const held = await surveyClaims(
      this.#resources,
      added.flatMap(({ kind, name }) => (kind === 'catalog' ? name : [])),
    )
    const others: ForeignClaim[] = [
      ...held.filter((claim) => claim.project !== project),
      ...reserved.flatMap((each) => each.claims.map((claim) => ({ ...claim, holder: `project ${each.project}` }))),
    ]
    const own = [...former, ...held.filter((claim) => claim.project === project)]
    const existing = new Set(conflictsBetween(own, others).map(conflictKeyOf))
    const conflicts = conflictsBetween(added, others).filter((conflict) => !existing.has(conflictKeyOf(conflict)))

    if (conflicts.length === 0) for (const claim of added) this.#granted.add(keyOf(claim))
    else if (reservation) await withdrawReservation(registry, reservation)
    return { conflicts, others }
  }
}

/** A project that stops sharing a name adds nothing. */
const keyOf = (claim: Claim): string => JSON.stringify({ ...claim, isShared: undefined })

const conflictKeyOf = ({ other, overlap }: ClaimConflict): string => `${other.holder} ${claimText(other)} ${overlap}`

/** The claims that follow from a container's labels and variables, and the claims of others that they may conflict with. Pure. */
import { isTrue, metadataOf, splitList, valuesOfSetting } from 'registrator/service-settings'
import { type Claim, type Conflict, claimsOf, withoutProvider } from 'registry/traefik-claims'
import { labelsOfTags } from 'registry/traefik-labels'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'

export interface ContainerSettings {
  labels: Labels
  /** `NAME=VALUE` */
  env: string[]
}

/** `holder` is `project shop`, `container web`, or `service web of the catalog`. */
export type ForeignClaim = Claim & { holder: string }

export type ClaimConflict = Conflict<Claim, ForeignClaim>

export interface ClaimDecision {
  /** The conflicts that the claims would add. */
  conflicts: ClaimConflict[]
  /** Empty if no claim is new. */
  others: readonly ForeignClaim[]
}

export const settingsOfService = ({ labels = {}, environment = {} }: ComposeService): ContainerSettings => ({
  labels,
  env: Object.entries(environment).map(([name, value]) => `${name}=${value ?? ''}`),
})

/** @param projectLabels those of all services of the project. A container also claims a middleware of these services that it names */
export function claimsOfContainer(settings: ContainerSettings, projectLabels: readonly Labels[] = []): Claim[] {
  const tags = valuesOfSetting(settings, 'tags').flatMap(splitList)
  const labels = { ...settings.labels, ...labelsOfTags(tags) }
  const own = claimsOf(labels, chosenNamesOf(settings))
  const named = Object.entries(labels).flatMap(([key, value]) =>
    /^traefik\..*\.middlewares$/i.test(key) ? splitList(withoutProvider(value.toLowerCase())) : [],
  )
  const isMiddleware = (claim: Claim, name: string): boolean => claim.kind === 'middlewares' && claim.name === name
  const borrowed = named
    .filter((name) => !own.some((claim) => isMiddleware(claim, name)))
    .flatMap((name) => projectLabels.flatMap((each) => claimsOf(each)).find((claim) => isMiddleware(claim, name)) ?? [])
  return [...own, ...borrowed]
}

/** The names in the catalog that `SERVICE_NAME` asks for. */
export function chosenNamesOf(settings: ContainerSettings): string[] {
  const { values } = metadataOf(settings, { containerPort: 0, protocol: 'tcp' })
  return isTrue(values.get('ignore')) ? [] : valuesOfSetting(settings, 'name').flatMap(splitList)
}

/** The claims that follow from a container's labels and variables, and the claims of others that they may conflict with. Pure. */
import { isTrue, splitList, valuesOfSetting } from 'registrator/service-settings'
import { type Claim, type Conflict, claimsOf } from 'registry/traefik-claims'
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

export const settingsOfService = ({ labels = {}, environment = {} }: ComposeService): ContainerSettings => ({
  labels,
  env: Object.entries(environment).map(([name, value]) => `${name}=${value ?? ''}`),
})

export function claimsOfContainer(settings: ContainerSettings): Claim[] {
  const tags = valuesOfSetting(settings, 'tags').flatMap(splitList)
  return claimsOf({ ...settings.labels, ...labelsOfTags(tags) }, chosenNamesOf(settings))
}

/** The names in the catalog that `SERVICE_NAME` asks for. */
export function chosenNamesOf(settings: ContainerSettings): string[] {
  const isIgnored =
    isTrue(settings.labels.SERVICE_IGNORE) || settings.env.some((line) => /^SERVICE_IGNORE=(1|true)$/.test(line))
  return isIgnored ? [] : valuesOfSetting(settings, 'name').flatMap(splitList)
}

/** The message that refuses a service whose claims conflict with the claims of others. The message has lines for either intention. Pure. */
import { shownTag } from 'registry/secrets'
import { claimText, sharingLabel } from 'registry/traefik-claims'
import { routeText } from 'registry/traefik-routes'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import { listOf, union } from 'rollcall-core/model/lists'
import { isOwnLabel } from '../settings/known-labels.ts'
import type { ClaimConflict, ContainerSettings, ForeignClaim } from './container-claims.ts'
import { hasTakenName, ownCatalogNames, proposedLabels } from './separated-labels.ts'

interface RefusedService {
  project: string
  service: string
  /** Without the labels of the image. */
  settings: ContainerSettings
  imageLabels: Labels
  conflicts: ClaimConflict[]
  /** The claims of all others, which the advice must avoid. */
  others: readonly ForeignClaim[]
}

export function conflictRefusal(refused: RefusedService): string {
  const { service, conflicts } = refused
  return [...conflictSentences(service, conflicts), ...sharingAdvice(refused), ...separationAdvice(refused)].join('\n')
}

/** One sentence for each holder, and one for each route whose priority is in the way. */
export function conflictSentences(service: string, conflicts: readonly ClaimConflict[]): string[] {
  const equal = conflicts.filter(({ overlap }) => overlap === 'same')
  const taken = [...Map.groupBy(equal, ({ other }) => other.holder)].map(
    ([holder, each]) => `${service} asks for ${listOf(each.map(({ own }) => claimText(own)))}, which ${holder} has.`,
  )
  const ranked = conflicts.flatMap(({ own, other, overlap }) => {
    if (overlap === 'same' || own.kind !== 'route' || other.kind !== 'route') return []
    return overlap === 'outranks'
      ? `The rule of ${service} for ${routeText(own.route)} would take the visitors of ${routeText(other.route)} from ${other.holder}, because its priority is not lower.`
      : `The rule of ${other.holder} for ${routeText(other.route)} would take the visitors of ${routeText(own.route)} from ${service}, because its priority is not lower.`
  })
  return union(taken, ranked)
}

function sharingAdvice({ service, settings, conflicts }: RefusedService): string[] {
  const sharable = conflicts.filter(
    ({ own, overlap }) =>
      overlap === 'same' &&
      (own.kind === 'route' || own.kind === 'catalog' || (own.kind === 'services' && own.definition === undefined)),
  )
  if (sharable.length === 0) return []
  const unlabelled = sharable.flatMap(({ other }) => (other.isShared ? [] : `the service of ${other.holder}`))
  const places = listOf([...(sharable[0]?.own.isShared ? [] : [service]), ...unlabelled])
  const order =
    unlabelled.length > 0 && settings.labels[sharingLabel] === undefined ? ', and deploy the other project first' : ''
  return [`If both are meant to answer the same requests, add the label ${sharingLabel}: "true" to ${places}${order}.`]
}

function separationAdvice({ project, service, settings, imageLabels, conflicts, others }: RefusedService): string[] {
  if (hasTakenName(imageLabels, conflicts))
    return [
      `The image of ${service} sets these names. Build the image without its Traefik labels, or add the label traefik.enable: "false".`,
    ]
  const own = Object.entries(settings.labels).filter(
    ([key]) => !key.startsWith('com.docker.compose.') && !isOwnLabel(key),
  )
  const written = Object.fromEntries(own)
  const all = {
    ...proposedLabels({ ...imageLabels, ...written }, { conflicts, others }, project),
    ...ownCatalogNames(project, settings, conflicts),
  }
  const proposed = Object.entries(all).filter(([key, value]) => key in written || imageLabels[key] !== value)
  if (proposed.length === own.length && proposed.every(([key, value]) => written[key] === value))
    return [`To keep them apart, choose other names in the labels or the SERVICE_TAGS of ${service}.`]
  const hasExample = proposed.some(([key, value]) => /\.rule$/i.test(key) && !Object.values(written).includes(value))
  return [
    `To keep them apart, replace the labels of ${service} with these lines${hasExample ? ", and put your site's name into the rule" : ''}. If several projects use this file, write the labels as a list, with \${COMPOSE_PROJECT_NAME} in the names:`,
    '',
    'services:',
    `  ${JSON.stringify(service)}:`,
    '    labels: !override',
    ...proposed.map(([key, value]) => `      - ${labelLine(key, value)}`),
    '',
  ]
}

function labelLine(key: string, value: string): string {
  const label = `${key}=${value}`
  if (shownTag(label) !== label) return `${JSON.stringify(`${key}=`)}  # keep your value`
  return JSON.stringify(label.replaceAll('$', '$$$$'))
}

/** Reads the labels for Traefik, which ignores the case of their keys. Pure. */
import { typedTruth } from 'registry/typed-values'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import { union } from 'rollcall-core/model/lists'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'

const valueIn = (labels: Labels, key: string): string | undefined =>
  Object.entries(labels).find(([each]) => each.toLowerCase() === key.toLowerCase())?.[1]

/** The value of `traefik.enable`. Rollcall's Traefik serves a container only if the value is true. */
export function traefikSwitchOf(labels: Labels = {}): boolean | undefined {
  const value = valueIn(labels, 'traefik.enable')
  return value === undefined ? undefined : typedTruth(value).value
}

/** Whether Traefik serves the service, because of a label or of a tag for the catalog. */
export function isSite({ labels, environment }: ComposeService): boolean {
  const hasTag = Object.entries({ ...environment, ...labels }).some(
    ([key, value]) => /^SERVICE_(\d.*_)?TAGS$/i.test(key) && /traefik\.enable=true/i.test(value ?? ''),
  )
  return hasTag || traefikSwitchOf(labels) === true
}

/** The names of the HTTP routers or services that the labels define. */
export function traefikNamesIn(kind: 'routers' | 'services', labels: Labels = {}): string[] {
  const pattern = new RegExp(`^traefik\\.http\\.${kind}\\.([^.]+)\\.`, 'i')
  return union(Object.keys(labels).flatMap((key) => pattern.exec(key)?.[1] ?? []))
}

export const portLabelOf = (traefikService: string): string =>
  `traefik.http.services.${traefikService}.loadbalancer.server.port`

/** A service of Traefik that leads to the labelled container. */
export interface SiteTarget {
  name: string
  /** The value of the port's label. */
  port: string | undefined
}

/** Without a service in the labels, the first router that names no service of another container gets a service of the same name. */
export function siteTargetsOf(labels: Labels = {}): SiteTarget[] {
  const services = traefikNamesIn('services', labels)
  const routers = traefikNamesIn('routers', labels).filter(
    (router) => !valueIn(labels, `traefik.http.routers.${router}.service`),
  )
  const names = services.length > 0 ? services : routers.sort().slice(0, 1)
  return names.map((name) => ({ name, port: valueIn(labels, portLabelOf(name))?.trim() || undefined }))
}

/** Groups Traefik's labels by the router, service or middleware that they define. Traefik ignores the case of the keys. Pure. */

export type TraefikProtocol = 'http' | 'tcp' | 'udp'

/** All labels that begin with `traefik.<protocol>.<kind>.<name>.` */
export interface TraefikElement {
  protocol: TraefikProtocol
  /** In lower case: `routers`, `services` or `middlewares`, unless the label is misspelled. */
  kind: string
  /** In lower case. */
  name: string
  /** By the rest of the key in lower case, such as `tls.certresolver`. */
  settings: Map<string, TraefikLabel>
}

export interface TraefikLabel {
  /** As written. */
  key: string
  value: string
}

const keyPattern = /^traefik\.(http|tcp|udp)\.([^.]+)\.([^.]+)\.(.+)$/s

/** In the order of the keys. */
export function traefikElements(labels: Readonly<Record<string, string>>): TraefikElement[] {
  const elements = new Map<string, TraefikElement>()
  for (const key of Object.keys(labels).sort()) {
    const [, protocol, kind, name, property] = keyPattern.exec(key.toLowerCase()) ?? []
    if (!protocol || !kind || !name || !property) continue
    const element = { protocol: protocol as TraefikProtocol, kind, name, settings: new Map() }
    const { settings } = elements.getOrInsert(`${protocol}.${kind}.${name}`, element)
    settings.set(property, { key, value: labels[key] ?? '' })
  }
  return [...elements.values()]
}

/** '' if the label is missing. @param property in lower case */
export const settingOf = ({ settings }: TraefikElement, property: string): string =>
  settings.get(property)?.value.trim() ?? ''

/** The labels that the tags of a service in the catalog stand for. */
export const labelsOfTags = (tags: readonly string[]): Record<string, string> =>
  Object.fromEntries(tags.flatMap((tag) => (tag.startsWith('traefik.') ? [tag.split(/=(.*)/s)] : [])))

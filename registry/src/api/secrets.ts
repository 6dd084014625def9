/** Which names and values look like secrets. The registrator does not publish such variables, and pages do not show such values. */

const secretWords =
  /password|secret|token|key|credential|base64|private|user|(?<![a-z])(pass(wd|phrase)?|pwd|hex|salt|jwt|auth)(?![a-z])/i
/** `postgres://app:PASSWORD@db` */
const urlWithPassword = /:\/\/[^/@\s:]*:[^/@\s]+@/

/** A secret parameter in the query of a URL, or in the connection string of a database. */
const secretParameter = /(\b\w*(?:password|passwd|pwd|secret|token|api_?key)=)[^\s&;"]+/gi

export function looksSecret(name: string, value: string): boolean {
  return secretWords.test(name) || urlWithPassword.test(value) || value.search(secretParameter) >= 0
}

export const hiddenValue = '…'

/** A tag of the form `KEY=VALUE` without a value that looks secret, such as the hashes of Traefik's `basicauth.users`. */
export function shownTag(tag: string): string {
  const [, key, value = ''] = /^([^=]+)=(.+)$/s.exec(tag) ?? []
  if (key === undefined) return tag
  // The parts before the last one name routers and middlewares, which may be called `keycloak`.
  const property = key
    .replace(/\[\d+\]$/, '')
    .split('.')
    .at(-1) as string
  return looksSecret(property, value) || /^authorization$/i.test(property) ? `${key}=${hiddenValue}` : tag
}

/** Hides secrets in a text such as the output of a check, which may contain the requested URL. */
export function shownText(text: string): string {
  return text.replace(secretParameter, `$1${hiddenValue}`)
}

/** The cause of an event: the output of a check, or the new tags of a service. A piece without a key goes on with the tag before it. */
export function shownCause(cause: string): string {
  return shownText(cause).replace(/(?<=new tags ).*/s, (tags) =>
    tags
      .split(/, (?=[\w.[\]-]+=)/)
      .map(shownTag)
      .join(', '),
  )
}

/** The service with its Meta and tags as pages may show them; the same object if they have no secret. */
export function withoutSecrets<Service extends { tags: string[]; meta: Record<string, string> | null }>(
  service: Service,
): Service {
  const { tags, meta } = service
  let shown = meta
  for (const key in meta) if (looksSecret(key, meta[key] as string)) shown = { ...shown, [key]: hiddenValue }
  const hidesTag = tags.some((tag) => shownTag(tag) !== tag)
  return shown === meta && !hidesTag ? service : { ...service, meta: shown, tags: tags.map(shownTag) }
}

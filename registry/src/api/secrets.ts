/**
 * Which names and values look like secrets, and how they are redacted. The registrator does not publish such variables. Checks, logs,
 * commands, pages and notifications redact with these functions. A secret without a recognizable name or place is not found.
 */
import { urlDecoded } from '../lib/values.ts'

const secretWords =
  /password|secret|token|key|credential|base64|private|user|(?<![a-z])(pass(wd|phrase)?|pwd|hex|salt|jwt|auth)(?![a-z])/i
/** `postgres://app:PASSWORD@db` */
const urlWithPassword = /:\/\/[^/@\s:]*:[^/@\s]+@/

/** A secret parameter in the query of a URL, or in the connection string of a database. */
const secretParameter = /(\b\w*(?:password|passwd|pwd|secret|token|api_?key)=)[^\s&;"]*[^\s&;"\\]/gi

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

/** Parts of names that `secretWords` finds, but that do not announce a secret in a request, as in `User-Agent`. */
const harmlessWords = /user|key(?:space|cloak|word)/gi

/** Whether the name of a query parameter or an HTTP header announces a secret. */
export const isSecretName = (name: string): boolean =>
  secretWords.test(name.replace(harmlessWords, '-')) || /authorization|cookie|signature|^sig$/i.test(name)

/** What follows `://user:` up to the `@`, or up to the end of a shortened text. A port or an image's tag is not a password. */
const urlPassword =
  /(:\/\/[^/@\s:["'<]*:)(?!\d+[/?",…]|\d{2,5}['<);])(?:(?:[^/\s]+|[^@\s"]{1,128})(?=@(?!sha256:))|[^/@\s]+(?=…$))/g
const urlQuery = /(:\/\/[^\s?"]*)(\?[^\s"]*)?/g
/** The value ends before the colon or comma of the surrounding sentence, and before the backslash that escapes a quote in JSON. */
const queryParameter = /([?&;])([^=?&;]+=)[^&;]*[^&;:,\\]/g

/** Redacts the passwords and secret query values of the URLs in a text, and changes nothing else. `***` is Go's placeholder. */
export function withoutUrlSecrets(text: string): string {
  if (!text.includes('://')) return text
  return text.replace(urlPassword, '$1***').replace(urlQuery, (_, start, query = '') => start + shownQuery(query))
}

const shownQuery = (query: string): string =>
  query.replace(queryParameter, (whole, separator, name) =>
    isSecretName(name.slice(0, -1)) ? `${separator}${name}${hiddenValue}` : whole,
  )

/** Redacts one URL, which may lack its scheme or contain spaces. */
export const shownUrl = (url: string): string =>
  withoutUrlSecrets(url.replace(/^((?:\w+:\/\/)?[^/?#@:]*:)[^/?#]*@/, '$1***@'))

/** A URL without its credentials and query, for a URL in which any parameter may be a secret. */
export function bareUrl(address: string): string {
  const url = URL.parse(address)
  return url === null ? 'an invalid address' : `${url.protocol}//${url.host}${url.pathname === '/' ? '' : url.pathname}`
}

/** `Authorization: Bearer VALUE` and `X-Api-Key: VALUE`, as `curl -v` prints them. */
const secretHeader =
  /(\bauthorization: (?:basic|bearer|token) |\bcookie: (?=[\w.-]+=)|\bx-[\w-]{0,40}(?:key|token|secret): )[^\r\n"']+/gi
const secretJsonField =
  /("[\w-]{0,40}(?:password|passwd|secret|token|api[_-]?key|authorization|cookie)": ?\[?")(?:[^"\\]|\\.)+/gi

/** Redacts a text for people, such as the output of a check or a log message: URLs, connection strings, headers and JSON fields. */
export function shownText(text: string): string {
  return [secretParameter, secretHeader, secretJsonField].reduce(
    (rest, secret) => rest.replace(secret, `$1${hiddenValue}`),
    withoutUrlSecrets(text),
  )
}

/** The fields of a log entry as JSON values, with every text redacted. An error becomes its message. */
export function shownFields(fields: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const shown = (_: string, value: unknown): unknown => {
    const plain = value instanceof Error ? value.message : value
    return typeof plain === 'string' ? shownText(plain) : plain
  }
  return JSON.parse(JSON.stringify(fields, shown))
}

const echoLengthMin = 4

/** Redacts the parts of a request that its response repeats, also if the response has decoded them. */
export function withoutEchoes(response: string, secrets: readonly string[]): string {
  const forms = secrets
    .flatMap((secret) => [secret, urlDecoded(secret)])
    .filter(({ length }) => length >= echoLengthMin)
  forms.sort((one, other) => other.length - one.length)
  return forms.reduce((rest, form) => rest.replaceAll(form, hiddenValue), response)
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

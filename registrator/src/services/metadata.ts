/**
 * The settings of a container's port, from environment and labels: `SERVICE_<key>` for all ports, `SERVICE_<port>_<key>` for one,
 * `SERVICE_<port>_<udp|tcp|sctp>_<key>` for one protocol of it, `SERVICE_<from>-<to>_<key>` for a range. The most specific setting
 * wins, in any order; among equally specific ones a label overrides the environment. The prefix is case-sensitive, keys are
 * converted to lower case, and an empty value counts as set. Values count without the blanks and quotes around them.
 */
import { typedText, typedTruth } from 'registry/typed-values'
import type { Container, ExposedPort, Protocol } from '../docker/container.ts'

export interface Metadata {
  values: ReadonlyMap<string, string>
  /** Keys that were set for this port or for a range that contains it. */
  ofPort: ReadonlySet<string>
  /** Keys whose value is that of a variable, and not of a label. */
  ofVariables: ReadonlySet<string>
}

/** Default prefix of the settings. */
export const servicePrefix = 'SERVICE_'

type Configured = Pick<Container, 'env' | 'labels'>

interface Setting {
  key: string
  value: string
  isVariable: boolean
  /** The port, or first of a range, as written; undefined for all ports. `to` and `protocol` are likewise optional. */
  from: string | undefined
  to: string | undefined
  protocol: string | undefined
}

export function metadataOf(container: Configured, exposed: ExposedPort, prefix = servicePrefix): Metadata {
  const { containerPort: port, protocol } = exposed
  const chosen = new Map<string, Setting>()
  for (const setting of settingsOf(container, prefix)) {
    const { key, from, to } = setting
    // Compare as text: SERVICE_080_NAME does not apply to port 80.
    const inRange = to === undefined ? from === String(port) : Number(from) <= port && port <= Number(to)
    if (from !== undefined && (!inRange || (setting.protocol ?? protocol) !== protocol)) continue
    if (narrowness(setting) >= narrowness(chosen.get(key) ?? setting)) chosen.set(key, setting)
  }
  const settings = [...chosen.values()]
  return {
    values: new Map(settings.map(({ key, value }) => [key, value])),
    ofPort: new Set(settings.flatMap(({ key, from }) => (from === undefined ? [] : key))),
    ofVariables: new Set(settings.flatMap(({ key, isVariable }) => (isVariable ? key : []))),
  }
}

function narrowness({ from, to, protocol }: Setting): number {
  return from === undefined ? 0 : (to === undefined ? 3 : 1) + (protocol === undefined ? 0 : 1)
}

/** The ports that have a name of their own: `SERVICE_8123_NAME`. */
export function namedPorts(container: Configured, prefix: string): ExposedPort[] {
  return settingsOf(container, prefix).flatMap(({ key, value, from, to, protocol = 'tcp' }) =>
    key === 'name' && value !== '' && to === undefined && /^[1-9]/.test(from ?? '') && Number(from) <= 65535
      ? { containerPort: Number(from), protocol: protocol as Protocol }
      : [],
  )
}

/** The values that a setting has for any port. @param key in lower case */
export function valuesOfSetting(container: Configured, key: string): string[] {
  const settings = settingsOf(container, servicePrefix).filter((setting) => setting.key === key)
  const byPorts = new Map(settings.map(({ from, to, protocol, value }) => [`${from}-${to}/${protocol}`, value]))
  return [...byPorts.values()].filter((value) => value !== '')
}

/** Later settings override earlier ones. Labels are sorted, as engines list them in any order. */
function settingsOf({ env, labels }: Configured, prefix: string): Setting[] {
  const settingOf = (written: string, value: string, isVariable: boolean): Setting => {
    const rest = written.slice(prefix.length).toLowerCase()
    // With a prefix that ends with a dot, the rest of the name is separated by dots, too: `com.example.80.name`.
    const name = prefix.endsWith('.') ? rest.replaceAll('.', '_') : rest
    const [, from, to, protocol, key = name] = /^(\d+)(?:-(\d+))?_(?:(tcp|udp|sctp)_)?(.+)$/.exec(name) ?? []
    // The quotes of a command are for its shell.
    return { key, value: /^check_(script|cmd)$/.test(key) ? value : typedText(value), isVariable, from, to, protocol }
  }
  const variables = env.filter((line) => line.startsWith(prefix) && line.indexOf('=') > 0)
  const own = Object.keys(labels).filter((label) => label.startsWith(prefix))
  return [
    ...variables.map((line) => settingOf(line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1), true)),
    ...own.sort().map((label) => settingOf(label, labels[label] as string, false)),
  ]
}

/** Variables and labels that would be settings in another letter case, or with one more letter. */
export function misspelledSettings({ env, labels }: Configured, prefix: string): string[] {
  return [...env.map((line) => line.split('=', 1)[0] as string), ...Object.keys(labels)].flatMap((name) => {
    if (!name.toLowerCase().startsWith(prefix.toLowerCase())) return []
    const rest = name.slice(prefix.length)
    if (/^(\d+_)?tag$/i.test(rest))
      return `${name} is not a known setting; did you mean ${prefix}${rest.toUpperCase()}S?`
    const isMeant = !name.startsWith(prefix) && /^(\d+_)?(name|tags|ignore|check_\w+)$/i.test(rest)
    return isMeant ? `${name} is not a known setting; did you mean ${prefix}${rest.toUpperCase()}?` : []
  })
}

/** Splits at commas; `\,` is a comma inside an item. Trims the items and drops empty ones. */
export function splitList(text: string): string[] {
  return text
    .split(/(?<!\\),/)
    .map((item) => typedText(item.replaceAll('\\,', ',')))
    .filter((item) => item !== '')
}

/** As in gliderlabs/registrator, any text switches a setting on, except for the usual spellings of false. */
export function isTrue(text: string | undefined): boolean {
  return text !== undefined && text !== '' && typedTruth(text).value !== false
}

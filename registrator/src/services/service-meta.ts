/**
 * The Meta of a service. Everybody who reaches an agent may read it, and snapshots keep it. Variables are there for the program in the
 * container, so they need `SERVICE_META_…` to be published. Clusters with names of images go on publishing the others, as
 * gliderlabs/registrator does, unless they look secret.
 */
import { containerMarks, type NamingScheme } from 'registry/container-marks'
import { looksSecret } from 'registry/secrets'
import type { Metadata } from './metadata.ts'

type Marks = Partial<Record<keyof typeof containerMarks, string | undefined>>

interface MetaSources {
  metadata: Metadata
  /** Attributes from labels for other programs; settings win. */
  attributes: ReadonlyMap<string, string>
  /** Marks are written where there is room: the container's own metadata comes first. */
  marks: Marks
}

interface ServiceMeta {
  meta: Record<string, string>
  /** Variables that are not published, without the prefix. */
  withheld: string[]
}

const settingKeys = new Set([
  ...['id', 'name', 'tags', 'ignore', 'enable_tag_override', 'weight_passing', 'weight_warning'],
  ...['ip', 'network', 'all_bindings'],
])

/** Consul's limits: 64 pairs, keys of 128 and values of 512 bytes. Three of the 64 pairs are the owner's mark. */
const metaPairsMax = 64 - 3
const metaKeyMax = 128
const metaValueMax = 512

/** Keys and values are changed to fit Consul's limits: one invalid key would fail the whole registration. */
export function serviceMeta(
  { metadata: { values, ofVariables }, attributes, marks }: MetaSources,
  { naming, prefix }: { naming: NamingScheme; prefix: string },
  warn: (warning: string) => void,
): ServiceMeta {
  const published = new Map<string, string>()
  const [withheld, variables]: [string[], string[]] = [[], []]
  for (const [key, value] of values) {
    if (settingKeys.has(key) || key.startsWith('check_')) continue
    const wanted = /^meta_(.+)$/s.exec(key)?.[1]
    const isWithheld = naming === 'project' ? wanted === undefined : looksSecret(key, value)
    if (ofVariables.has(key) && isWithheld) {
      withheld.push(key)
      continue
    }
    if (wanted === undefined || naming !== 'project') published.set(key, value)
    if (wanted !== undefined && (naming === 'project' || !values.has(wanted))) published.set(wanted, value)
    if (wanted === undefined && ofVariables.has(key)) variables.push(legalKey(key))
  }
  const meta: Record<string, string> = {}
  for (const [key, value] of new Map([...published, ...attributes, ...published])) {
    if (key === '') {
      warn(`${prefix} is ignored, because it has no attribute name after the prefix`)
      continue
    }
    if (Object.keys(meta).length === metaPairsMax) {
      warn(`a service can have at most ${metaPairsMax} attributes, so ${key} and all later attributes are ignored`)
      break
    }
    if (legalKey(key) !== key) warn(`attribute ${key} is registered as ${legalKey(key)}`)
    if (Buffer.byteLength(value) > metaValueMax) warn(`attribute ${key} is truncated to ${metaValueMax} bytes`)
    meta[legalKey(key)] = legalValue(value)
  }
  for (const [mark, value] of Object.entries({ ...marks, variables: variables.join(',') || undefined })) {
    if (value === undefined || Object.keys(meta).length === metaPairsMax) continue
    meta[containerMarks[mark as keyof Marks]] = legalValue(value)
  }
  return { meta, withheld }
}

function legalKey(key: string): string {
  return key
    .replace(/[^A-Za-z0-9_-]/g, '_')
    .replace(/^consul-/, 'consul_')
    .slice(0, metaKeyMax)
}

function legalValue(value: string): string {
  if (Buffer.byteLength(value) <= metaValueMax) return value.toWellFormed()
  const bytes = Buffer.from(value).subarray(0, metaValueMax)
  // In stream mode the decoder drops an incomplete character at the end.
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes, { stream: true })
}

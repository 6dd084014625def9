/**
 * Brings the fields of a configuration entry into the form in which Consul answers: `mesh_gateway = [{…}]` becomes `MeshGateway: {…}`.
 * There is no schema for each kind: a name has one type wherever it stands, and a field with an unknown name is kept as it is.
 */
import { BadRequest } from '../../../errors.ts'
import { formatDuration, parseDuration } from '../../../formats/duration.ts'
import { isRecord } from '../../../lib/values.ts'
import { normalizedName } from '../../json/decode-json.ts'

export type EntryFields = Record<string, unknown>

/**
 * All lists of objects, all names with an irregular spelling, and every field that is no text in the kinds that go into archives
 * for Consul (`config-records.ts`), which refuses a value of another type.
 */
const names = {
  object: `CookieConfig Defaults Destination Expose HTTP JSONWebKeySet JWKSCluster JWT LeastRequestConfig Limits LoadBalancer Match
    MeshGateway PassiveHealthCheck Redirect RequestHeaders ResponseHeaders RingHashConfig SDS TLS TLSCertificates TransparentProxy
    TrustedCA UpstreamConfig URLRewrite`,
  objects: `Certificates Conditions Consumers EnvoyExtensions ExtProc HashPolicies Header Headers Listeners Locations Matches Overrides
    Parents Paths Permissions Providers Query QueryParam Routes Rules Services Sources Splits Targets VerifyClaims`,
  /** The keys of these three kinds of objects are chosen by the user. */
  namedObjects: 'Failover Subsets',
  namedTexts: 'Add LegacyMeta Meta Set',
  anything: 'Arguments Config',
  text: `Action CAFile Description EnvoyClusterJSON EnvoyListenerJSON ExternalSNI JSONFormat JWKS Kind LegacyCreateTime LegacyID
    LegacyUpdateTime MutualTLSMode Name Namespace Partition Peer Protocol SNI TLSMaxVersion TLSMinVersion Type URI`,
  texts: 'Addresses CipherSuites Datacenters Hosts Methods Remove RetryOn',
  whole: `ChoiceCount ConnectTimeoutMs EnforcingConsecutive5xx ListenerPort LocalConnectTimeoutMs LocalPathPort LocalRequestTimeoutMs
    MaxConcurrentRequests MaxConnections MaxEjectionPercent MaxFailures MaximumRingSize MaxInboundConnections MaxPendingRequests
    MaxRequestHeadersKB MinimumRingSize NumRetries OutboundListenerPort Port`,
  wholes: 'RetryOnStatusCodes',
  number: 'Weight',
  boolean: `AllowEnablingPermissiveMutualTLS Checks DialedDirectly Enabled Invert OnlyPassing ParsedFromCheck Present
    RetryOnConnectFailure SanitizeXForwardedClientCert Session SourceIP Terminal UseSNI`,
  duration:
    'BaseEjectionTime BaseInterval CacheDuration ConnectTimeout IdleTimeout Interval MaxInterval RequestTimeout TTL',
} as const
type FieldType = keyof typeof names

const known = new Map(
  Object.entries(names).flatMap(([type, all]) =>
    all.split(/\s+/).map((name) => [normalizedName(name), { name, type: type as FieldType }] as const),
  ),
)

/** The places in newer kinds where a name has another type. */
const exceptions = /(?:Locations\.(?:Header|QueryParam)|ExtProc\.Overrides|(?:Headers|Query|Path)\.Match)$/
/** Consul answers with a text for these durations, and with nanoseconds for the others. */
const durationTexts = /^(?:Routes\.Destination\.)?\w+Timeout$/
const depthMax = 32

/** @param path the names from the entry on, with dots and without positions in lists */
export function fieldType(path: string): FieldType | undefined {
  return exceptions.test(path) ? undefined : known.get(normalizedName(path.slice(path.lastIndexOf('.') + 1)))?.type
}

export function mapValues(object: EntryFields, change: (value: unknown, name: string) => unknown): EntryFields {
  const changed = Object.entries(object).map(([name, value]) => [name, change(value, name)])
  return Object.fromEntries(changed.filter(([, value]) => value !== undefined))
}

/**
 * @param isHcl HCL puts every object into a list: a list of one object with an unknown name is taken for that object
 * @throws BadRequest that names the field
 */
export function entryFields(given: unknown, isHcl = false): EntryFields {
  if (!isRecord(given)) throw new BadRequest('expected one object with Kind and Name')
  expectShallow(given, 0)
  return fields(given, '')

  function fields(object: EntryFields, parent: string): EntryFields {
    const found = new Map<string, unknown>()
    for (const [key, value] of Object.entries(object)) {
      const name =
        known.get(normalizedName(key))?.name ?? key.replace(/(?:^|_)([a-z\d])/g, (_, first) => first.toUpperCase())
      const path = parent === '' ? name : `${parent}.${name}`
      if (found.has(name))
        throw new BadRequest(`'${path}' is specified twice with different spellings; specify it only once`)
      found.set(name, value === null ? null : typed(value, fieldType(path), path))
    }
    return Object.fromEntries(found)
  }

  /** Converts fields with an unknown name, or without a path: those that the user has named. */
  function untyped(value: unknown, path?: string): unknown {
    if (isHcl && Array.isArray(value) && value.length === 1 && isRecord(value[0])) return untyped(value[0], path)
    if (Array.isArray(value)) return value.map((each) => untyped(each, path))
    if (!isRecord(value)) return value
    return path === undefined ? mapValues(value, (each) => untyped(each)) : fields(value, path)
  }

  /** Converts as leniently as Consul: one value stands for a list, and `"80"` for a number. */
  function typed(value: unknown, type: FieldType | undefined, path: string): unknown {
    const wrong = (expected: string): never => {
      const received = typeof value === 'object' ? '' : `, received ${JSON.stringify(value)}`
      throw new BadRequest(`'${path}' expected ${expected}${received}`)
    }
    const all = [value].flat()
    const blocks = () => (all.every(isRecord) ? Object.fromEntries(all.flatMap(Object.entries)) : wrong('an object'))
    const number = typeof value === 'string' && /^\d+(?:\.\d+)?$/.test(value) ? Number(value) : value
    const upTo = (most: number) => typeof number === 'number' && number >= 0 && number <= most
    switch (type) {
      case undefined:
        return untyped(value, path)
      case 'object':
        return all.length > 1 ? wrong('a single object') : fields(blocks(), path)
      case 'objects':
      case 'texts':
      case 'wholes':
        return all.map((each) => typed(each, type.slice(0, -1) as FieldType, path))
      case 'namedObjects':
        return mapValues(blocks(), (each) => typed(each, 'object', path))
      case 'namedTexts':
        return mapValues(blocks(), (each) => typed(each ?? '', 'text', path))
      case 'anything':
        return untyped(blocks())
      case 'text':
        return typeof value === 'object' ? wrong('a string') : String(value)
      case 'whole':
        return upTo(0xffff_ffff) && Number.isInteger(number) ? number : wrong('a whole number from 0 to 4294967295')
      case 'number':
        return upTo(0xffff_ffff) ? number : wrong('a number from 0 to 4294967295')
      case 'boolean':
        return /^(?:true|false)$/.test(String(value)) ? String(value) === 'true' : wrong('true or false')
      case 'duration': {
        const length = nanosecondsOf(value) ?? wrong('a duration such as "5s"')
        return durationTexts.test(path) ? formatDuration(length / 1e6) : length
      }
    }
  }
}

/** Undefined if the value is no duration. */
export function nanosecondsOf(value: unknown): number | undefined {
  try {
    const length = typeof value === 'string' ? Math.round(parseDuration(value || '0s') * 1e6) : value
    return Number.isSafeInteger(length) && (length as number) >= 0 ? (length as number) : undefined
  } catch {
    return undefined
  }
}

function expectShallow(value: unknown, depth: number): void {
  if (depth > depthMax) throw new BadRequest(`brackets must not be nested more than ${depthMax} levels deep`)
  if (typeof value === 'object' && value !== null)
    for (const each of Object.values(value)) expectShallow(each, depth + 1)
}

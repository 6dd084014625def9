/**
 * Services and checks in configuration files: `service`, `services`, `check`, `checks`, in snake_case or CamelCase. Names and
 * types of fields are validated before the rules for registrations over HTTP apply, so that a mistake names its file, its
 * key, the value and the expected type.
 */
import type { Definitions, ScriptRules } from '../agent/local/definitions.ts'
import { checkFields } from '../api/check-types.ts'
import { parseDuration } from '../formats/duration.ts'
import type { CheckDefinition } from '../health/check-definition.ts'
import { normalizedName } from '../http/json/decode-json.ts'
import {
  addressWarnings,
  checkRegistration,
  type ScriptPolicy,
  type ServiceWithChecks,
  serviceRegistration,
} from '../http/json/registration.ts'
import { isProxyKind } from '../http/json/service-fields.ts'
import { isRecord } from '../lib/values.ts'
import { type CheckId, consulServiceId, type ServiceId } from '../model.ts'
import { nullsAsEmpty } from './option-values.ts'

/** The value of `service`, `services`, `check` or `checks` in a file, not validated. */
export interface RawDefinition {
  path: string
  key: string
  value: unknown
}

type Shape = 'text' | 'words' | 'number' | 'boolean' | 'duration' | 'texts' | 'map' | 'headers' | FieldShapes
export type FieldShapes = { readonly [name: string]: Shape | readonly [FieldShapes] }

/** A hint for the message about an invalid duration: if it has a number, the unit is wrong or missing. */
export const durationUnitsHint = (duration: string) =>
  /\d/.test(duration) ? '; use the units ms, s, m and h, for example "1h30m"' : ''

const expected = {
  text: 'a string',
  number: 'an integer',
  boolean: 'true or false',
  duration: 'a duration such as "10s"',
  texts: 'a list of strings',
  words: 'a list of strings such as ["/bin/echo", "hello"]',
  map: 'an object with string values',
  headers: 'an object whose values are lists of strings',
} as const

/** The fields of a check by normalized name: lower case, without underscores. */
const checkShapes: FieldShapes = {
  ...Object.fromEntries(Object.entries(checkFields).map(([name, shape]) => [normalizedName(name), shape])),
  id: 'text',
  serviceid: 'text',
  token: 'text',
  script: 'text',
  scriptargs: 'texts',
  shell: 'text',
}

const serviceFields: FieldShapes = {
  id: 'text',
  name: 'text',
  kind: 'text',
  tags: 'texts',
  meta: 'map',
  port: 'number',
  ports: [{ name: 'text', port: 'number', default: 'boolean' }],
  address: 'text',
  socketpath: 'text',
  locality: { region: 'text', zone: 'text' },
  token: 'text',
  enabletagoverride: 'boolean',
  weights: { passing: 'number', warning: 'number' },
  check: checkShapes,
  checks: [checkShapes],
}

export function isDefinitionKey(key: string): boolean {
  return ['service', 'services', 'check', 'checks', 'watches'].includes(key)
}

/** Reads services and checks, not watches. Skips invalid definitions and adds their errors to `mistakes`. */
export function readDefinitions(
  given: readonly RawDefinition[],
  rules: ScriptRules,
  errors: string[],
  warnings: string[] = [],
): Definitions {
  const scripts: ScriptPolicy = rules.files
    ? 'allowed'
    : {
        refusal:
          "Scripts are disabled on this agent; to enable, configure 'enable_script_checks' or 'enable_local_script_checks' to true",
      }
  const services: ServiceWithChecks[] = []
  const checks: CheckDefinition[] = []
  const tokens = { services: new Map<ServiceId, string>(), checks: new Map<CheckId, string>() }
  const proxies = new Set<unknown>()
  const paths = new Map<string, string>()
  const warnOfRepeat = (what: string, path: string) => {
    const before = paths.get(what)
    paths.set(what, path)
    if (before === undefined) return
    const locations = before === path ? `twice in ${path}` : `in ${before} and in ${path}`
    warnings.push(
      `${what} is defined ${locations}; the last definition is used. Remove one definition, or change its ID`,
    )
  }
  for (const { path, key, value } of given) {
    if (key === 'watches') continue
    const many = Array.isArray(value)
    for (const [nth, written] of (many ? value : [value]).entries()) {
      const where = many ? `${key}[${nth}]` : key
      const say = (what: string) => errors.push(`failed to parse ${path}: ${what}`)
      const isService = key.startsWith('service')
      const each = isService ? asRegistration(written) : withCheckName(written)
      if (!validateFields(each, isService ? serviceFields : checkShapes, where, say)) continue
      const warn = (error: string) => void warnings.push(`${path}: ${where}${nameOf(each)}: ${error}`)
      try {
        const token = tokenOf(each)
        const kind = isService ? String(fieldOf(each, 'kind')) : ''
        if (isProxyKind(kind)) {
          // As an ordinary service, a proxy would get clients that cannot talk to it.
          proxies.add(fieldOf(each, 'id') || fieldOf(each, 'name'))
          warnings.push(`${path}: ${where}${nameOf(each)} is ignored: its kind is "${kind}", and ${noMesh}`)
        } else if (isService) {
          for (const name of meshKeys.filter((name) => fieldOf(written, name))) {
            warnings.push(`${path}: ${where}${nameOf(each)}: "${name}" has no effect: ${noMesh}`)
          }
          const defined = serviceRegistration(each, scripts, warn)
          const { id, address } = defined.service
          services.push(defined)
          warnOfRepeat(`service "${id}"`, path)
          warnings.push(...addressWarnings(id, address).map((warning) => `${path}: ${warning}`))
          if (token !== '') tokens.services.set(id, token)
        } else {
          const check = checkRegistration(each, scripts, warn)
          checks.push(check)
          warnOfRepeat(`check "${check.id}"`, path)
          if (token !== '') tokens.checks.set(check.id, token)
        }
      } catch (error) {
        const { message } = error as Error
        const remedy = message === 'Invalid service address' ? addressHint : ''
        say(`${where}${nameOf(each)}: ${message}${remedy}`)
      }
    }
  }
  return { services, checks: checks.filter(({ serviceId }) => !proxies.has(serviceId)), tokens }
}

const meshKeys = ['connect', 'proxy']
const noMesh = 'Rollcall has no service mesh'

/** A service of a file as an agent takes it: without the mesh, and with the values that Consul supplies for a file. */
export function asRegistration(definition: unknown): unknown {
  if (!isRecord(definition)) return definition
  const kept = Object.entries(definition).filter(([name]) => !meshKeys.includes(normalizedName(name)))
  return Object.fromEntries(kept.map(([name, value]) => [name, registeredValue(normalizedName(name), value)]))
}

function registeredValue(field: string, value: unknown): unknown {
  if (field === 'tags' || field === 'meta') return nullsAsEmpty(value)
  if (!isRecord(value)) return value
  // The reader of files has unwrapped a list of one port.
  if (field === 'ports') return [value]
  return field === 'weights' ? withDefault(withDefault(value, 'passing', 1), 'warning', 1) : value
}

/** Consul requires the name of a check only over HTTP. */
const withCheckName = (check: unknown): unknown =>
  isRecord(check) ? withDefault(check, 'name', fieldOf(check, 'id') || fieldOf(check, 'checkid') || '') : check

function withDefault(definition: object, field: string, value: unknown): object {
  if ((fieldOf(definition, field) ?? '') !== '') return definition
  const others = Object.entries(definition).filter(([name]) => normalizedName(name) !== field)
  return { ...Object.fromEntries(others), [field]: value }
}

/** @param field a normalized name */
function fieldOf(definition: unknown, field: string): unknown {
  return Object.entries(definition as object).find(([name]) => normalizedName(name) === field)?.[1]
}

const isToken = (name: string) => normalizedName(name) === 'token'

/** The secret with which the agent writes the definition to the catalog; '' for none. */
function tokenOf(definition: unknown): string {
  return String(fieldOf(definition, 'token') ?? '').trim()
}

const addressHint =
  "; Consul accepts this address but never lists the service. Omit the address to use the node's address"

/** Drops the service "consul", which files for Consul may define: every server registers it itself. */
export function withoutConsulService({ services, ...rest }: Definitions, warnings: string[]): Definitions {
  const others = services.filter(({ service }) => service.id !== consulServiceId)
  if (others.length < services.length) {
    warnings.push(
      `service "${consulServiceId}" is ignored: this ID is reserved for the servers; choose a different ID for your service`,
    )
  }
  return { services: others, ...rest }
}

function nameOf(value: unknown): string {
  const { name, Name = name } = value as { name?: unknown; Name?: unknown }
  return typeof Name === 'string' && Name !== '' ? ` ("${Name}")` : ''
}

/** Whether all fields are known and have the expected types. Reports each one that is not. */
export function validateFields(
  value: unknown,
  fields: FieldShapes,
  where: string,
  say: (what: string) => void,
): boolean {
  if (!isRecord(value)) {
    say(`${where}: expected an object, received ${JSON.stringify(value)}`)
    return false
  }
  let fine = true
  for (const [name, member] of Object.entries(value)) {
    const at = `${where}.${name}`
    const shape = shapeOf(fields, name, member)
    if (shape === 'unknown') {
      fine = false
      say(`invalid config key ${at}`)
    } else if (member === null) continue
    else if (typeof shape === 'string') {
      if (isOf(shape, member)) continue
      fine = false
      const units = shape === 'duration' && typeof member === 'string' ? durationUnitsHint(member) : ''
      const isSecret = isToken(name) || (shape === 'headers' && /"authorization":/i.test(JSON.stringify(member)))
      const received = isSecret ? 'an invalid value (hidden)' : JSON.stringify(member)
      say(`${at}: expected ${expected[shape]}, received ${received}${units}`)
    } else if (!Array.isArray(shape)) fine = validateFields(member, shape as FieldShapes, at, say) && fine
    else if (!Array.isArray(member)) {
      fine = false
      say(`${at}: expected a list of objects, received ${JSON.stringify(member)}`)
    } else
      for (const [nth, item] of member.entries()) fine = validateFields(item, shape[0], `${at}[${nth}]`, say) && fine
  }
  return fine
}

function shapeOf(fields: FieldShapes, name: string, member: unknown): FieldShapes[string] | 'unknown' {
  const plain = normalizedName(name)
  // Any name is valid as the tag of an address.
  if (fields === serviceFields && plain === 'taggedaddresses' && isRecord(member ?? {})) {
    return Object.fromEntries(Object.keys(member ?? {}).map((tag) => [normalizedName(tag), addressFields]))
  }
  return Object.hasOwn(fields, plain) ? fields[plain]! : 'unknown'
}

const addressFields: FieldShapes = { address: 'text', port: 'number' }

function isOf(shape: keyof typeof expected, value: unknown): boolean {
  switch (shape) {
    case 'number':
      return Number.isSafeInteger(value)
    case 'boolean':
      return typeof value === 'boolean'
    case 'duration':
      return isDuration(value)
    case 'texts':
      return isTexts(value)
    case 'words':
      return isTexts(value) || (typeof value === 'string' && /^\S+$/.test(value))
    case 'map':
      return isRecord(value) && Object.values(value).every((member) => typeof member === 'string')
    case 'headers':
      return isRecord(value) && Object.values(value).every(isTexts)
    default:
      return typeof value === 'string'
  }
}

function isDuration(value: unknown): boolean {
  if (typeof value !== 'string') return false
  try {
    parseDuration(value)
    return true
  } catch {
    return false
  }
}

function isTexts(value: unknown): boolean {
  return Array.isArray(value) && value.every((item) => typeof item === 'string')
}

/**
 * Parses registrations of services and checks with an agent: JSON in all of Consul's spellings, with Consul's defaults
 * and error messages. The definitions in configuration files are parsed here too.
 */

import { isDeepStrictEqual } from 'node:util'
import { checkFields, type GivenCheck, isPeriodic, kindOf, runsProgram } from '../../api/check-types.ts'
import type { ServiceRegistration } from '../../api/shapes.ts'
import { BadRequest, Refused } from '../../errors.ts'
import { hostMistake, isHost } from '../../formats/typed-values.ts'
import type { CheckDefinition } from '../../health/check-definition.ts'
import type { CheckStatus, ServiceAddress, ServiceDefinition } from '../../model.ts'
import { checkLimitError } from './check-limits.ts'
import { JsonFields } from './decode-json.ts'
import { expectUsable, expectWellFormed, type OnWarning, refuse, serviceAddress } from './service-fields.ts'

export interface ServiceWithChecks {
  service: ServiceDefinition
  checks: CheckDefinition[]
}

/** Whether a definition from this source may run a program; if not, the message to reject it with. */
export type ScriptPolicy = 'allowed' | { refusal: string }

export const remoteScriptsDisabled: ScriptPolicy = {
  refusal: "Scripts are disabled on this agent from remote calls; to enable, configure 'enable_script_checks' to true",
}

/** `PUT /v1/agent/service/register`. @throws BadRequest, Refused */
export function serviceRegistration(
  body: unknown,
  scripts: ScriptPolicy = remoteScriptsDisabled,
  onWarning = refuse,
): ServiceWithChecks {
  const fields = new JsonFields(body, '')
  const service = readService(fields)
  const tooMany = checkLimitError(fields.list('Checks').length, service)
  if (tooMany !== undefined) onWarning(tooMany)
  const single = readCheck(fields.object('Check', ''))
  const given = [
    // Clients that know the field also send it empty.
    ...(isDeepStrictEqual(single, emptyCheck) ? [] : [single]),
    ...fields.list('Checks').map((check) => readCheck(new JsonFields(check, ''))),
  ]
  expectUsable(fields, service, 'agent', onWarning)
  if (service.name === '') throw new BadRequest('Missing service name')
  if (isUnspecifiedAddress(service.address)) throw new BadRequest('Invalid service address')
  const wrongWeights = weightsError(service.weights)
  if (wrongWeights !== undefined) throw new BadRequest(`Invalid Weights: ${wrongWeights}`)
  const wrongMeta = metadataError(service.meta)
  if (wrongMeta !== undefined) throw new BadRequest(`Invalid Service Meta: ${wrongMeta}`)
  for (const check of given) validateCheck(check, onWarning)
  for (const { Status } of given) {
    if (!isStatus(Status)) throw new BadRequest("Status for checks must 'passing', 'warning', 'critical'")
  }
  const checks = given.map((check, nth) => {
    // As in Consul, `service:ID` for a single check, `service:ID:1` and so on for several.
    const id = check.CheckID || `service:${service.id}${given.length > 1 ? `:${nth + 1}` : ''}`
    return checkDefinition(check, id, check.Name || `Service '${service.name}' check`, service.id)
  })
  for (const check of checks) rejectScripts(check, scripts)
  for (const { id } of [service, ...checks]) expectWellFormed(id, onWarning)
  return { service: withTaggedAddresses(service), checks }
}

/** `PUT /v1/agent/check/register`. @throws BadRequest, Refused */
export function checkRegistration(
  body: unknown,
  scripts: ScriptPolicy = remoteScriptsDisabled,
  onWarning = refuse,
): CheckDefinition {
  const fields = new JsonFields(body, '')
  const check = readCheck(fields)
  if (check.Name === '') throw new BadRequest('Missing check name')
  if (!isStatus(check.Status)) throw new BadRequest('Bad check status')
  validateCheck(check, onWarning)
  const definition = checkDefinition(check, check.CheckID || check.Name, check.Name, fields.text('ServiceID'))
  rejectScripts(definition, scripts)
  expectWellFormed(definition.id, onWarning)
  return definition
}

/** Each warning is a line in the log. */
const warningsMax = 20

/**
 * Warnings about names that DNS cannot ask for, and addresses that lead nowhere; like Consul, we accept the registration. Unlike
 * Consul, not about underscores: DNS answers such names.
 */
export function dnsWarnings(service: Pick<ServiceDefinition, 'name' | 'tags' | 'address' | 'ports'>): string[] {
  const { name, tags, address, ports = [] } = service
  const warnings = addressWarnings(name, address)
  const look = (what: string, label: string) => {
    if (warnings.length >= warningsMax) return
    const problem = /[^A-Za-z0-9_-]/.test(label)
      ? 'due to invalid characters. Valid characters include all alpha-numerics, dashes and underscores.'
      : label.length > 63
        ? 'due to it being too long. Valid lengths are between 1 and 63 bytes.'
        : undefined
    if (problem) warnings.push(`${what} ${JSON.stringify(label)} will not be discoverable via DNS ${problem}`)
  }
  look('Service name', name)
  // Tags like `traefik.enable=true` are settings for other programs, and not meant for DNS.
  for (const tag of tags) if (!/^(urlprefix-|[^=]+=)/.test(tag)) look('Service tag', tag)
  for (const port of ports) look('Service port', port.name)
  return warnings
}

/** One warning if DNS would answer with a name that leads nowhere. @param address '' is that of the node */
export function addressWarnings(service: string, address: string): string[] {
  if (address === '' || isHost(address)) return []
  return [
    `the service ${JSON.stringify(service)} will not be reachable through DNS: its address ${hostMistake(address)}`,
  ]
}

function readService(fields: JsonFields<keyof ServiceRegistration>): ServiceDefinition {
  const name = fields.text('Name')
  return {
    id: fields.text('ID') || name,
    name,
    tags: fields.texts('Tags'),
    address: fields.text('Address'),
    ...serviceAddress(fields, 'digits'),
    taggedAddresses: serviceAddresses(fields),
    meta: fields.textMap('Meta'),
    weights: weightsOf(fields),
    enableTagOverride: fields.boolean('EnableTagOverride'),
  }
}

/** `TaggedAddresses` of a service: address and port by tag. */
export function serviceAddresses(fields: JsonFields): Record<string, ServiceAddress> | null {
  return fields.map('TaggedAddresses', (value) => {
    const address = new JsonFields(value, 'ServiceAddress')
    return { address: address.text('Address'), port: address.integer('Port') }
  })
}

/** The default is 1 and 1, as in Consul. */
export function weightsOf(fields: JsonFields): { passing: number; warning: number } {
  if (!fields.has('Weights')) return { passing: 1, warning: 1 }
  const weights = fields.object('Weights', 'Weights')
  return { passing: weights.integer('Passing'), warning: weights.integer('Warning') }
}

/** Whether this is the unspecified address, to which no client can connect. */
export function isUnspecifiedAddress(address: string): boolean {
  return address === '0.0.0.0' || address === '::' || address === '[::]'
}

/** Why these weights are invalid. */
export function weightsError({ passing, warning }: ServiceDefinition['weights']): string | undefined {
  if (passing < 1) return 'Passing must be greater than 0'
  if (warning < 0) return 'Warning must be greater or equal than 0'
  return passing > 65_535 || warning > 65_535 ? 'DNS Weight must be between 0 and 65535' : undefined
}

/** Why this metadata is invalid. */
export function metadataError(meta: Readonly<Record<string, string>> | null): string | undefined {
  const entries = Object.entries(meta ?? {})
  if (entries.length > 64) return 'Node metadata cannot contain more than 64 key/value pairs'
  for (const [key, value] of entries) {
    const problem = metadataPairError(key, value, false)
    if (problem !== undefined) return `Couldn't load metadata pair ('${key}', '${value}'): ${problem}`
  }
  return undefined
}

/** Why this pair of metadata is invalid. @param reserved whether Consul's own keys are allowed */
export function metadataPairError(key: string, value: string, reserved: boolean): string | undefined {
  if (key === '') return 'Key cannot be blank'
  if (!/^[a-zA-Z0-9_-]+$/.test(key)) return 'Key contains invalid characters'
  if (key.length > 128) return 'Key is too long (limit: 128 characters)'
  if (!reserved && key.startsWith('consul-')) return "Key prefix 'consul-' is reserved for internal use"
  return Buffer.byteLength(value) > 512 ? 'Value is too long (limit: 512 characters)' : undefined
}

/** As Consul's agent does: an IP address is also the LAN and WAN address, unless those are given. */
function withTaggedAddresses(service: ServiceDefinition): ServiceDefinition {
  const family = /^\d{1,3}(\.\d{1,3}){3}$/.test(service.address)
    ? 'ipv4'
    : /^[0-9a-fA-F.]*:[0-9a-fA-F:.]*$/.test(service.address)
      ? 'ipv6'
      : undefined
  if (family === undefined) return service
  const own = { address: service.address, port: service.port }
  const taggedAddresses = { [`lan_${family}`]: own, [`wan_${family}`]: own, ...service.taggedAddresses }
  return { ...service, taggedAddresses }
}

const emptyCheck = readCheck(new JsonFields({}, ''))

function readCheck(fields: JsonFields): GivenCheck {
  // A copy of the table has its keys from the start, which keeps the object fast.
  const check: Record<string, unknown> = { ...checkFields }
  for (const name of Object.keys(checkFields) as (keyof GivenCheck)[]) check[name] = readCheckField(fields, name)
  return check as GivenCheck
}

function readCheckField(fields: JsonFields, name: keyof GivenCheck): GivenCheck[keyof GivenCheck] {
  if (name === 'CheckID') return fields.text(name) || fields.text('ID')
  if (name === 'Args') return argsOf(fields)
  // Unlike the others, this check uses TLS by default.
  if (name === 'H2PingUseTLS') return fields.text('H2PING') !== '' && (!fields.has(name) || fields.boolean(name))
  const shape = checkFields[name]
  if (shape !== 'headers') return shape === 'number' ? fields.integer(name) : fields[shape](name)
  return fields.map(name, (value, key) => new JsonFields({ [key]: value }, name).texts(key)) ?? {}
}

/** `Script`, from Consul up to 0.9, is a shell command: run by `Shell` if given, else by `/bin/sh`. */
function argsOf(fields: JsonFields): string[] {
  const args = [...fields.texts('ScriptArgs'), ...fields.texts('Args')]
  const script = fields.text('Script')
  if (args.length > 0 || script === '') return args
  return [fields.text('Shell') || '/bin/sh', '-c', script]
}

/** Applies Consul's rules in Consul's order. */
function validateCheck(check: GivenCheck, onWarning: OnWarning): void {
  const invalid = (reason: string) => new BadRequest(`Invalid check: ${reason}`)
  const periodic = isPeriodic(check)
  const alias = check.AliasNode !== '' || check.AliasService !== ''
  if (check.Interval > 0 && check.TTL > 0) throw invalid('Interval and TTL cannot both be specified')
  if (periodic && check.Interval <= 0)
    throw invalid('Interval must be > 0 for Script, HTTP, H2PING, TCP, UDP or OSService checks')
  if (periodic && alias) throw invalid('Interval cannot be set for Alias checks')
  if (alias && check.TTL > 0) throw invalid('TTL must be not be set for Alias checks')
  if (!periodic && !alias && check.TTL <= 0) throw invalid('TTL must be > 0 for TTL checks')
  if (check.OutputMaxSize < 0) throw invalid('MaxOutputMaxSize must be positive')
  if (check.FailuresBeforeWarning > Math.max(0, check.FailuresBeforeCritical)) {
    onWarning("Invalid check: FailuresBeforeWarning can't be higher than FailuresBeforeCritical")
  }
}

function rejectScripts({ how }: CheckDefinition, scripts: ScriptPolicy): void {
  if (scripts !== 'allowed' && runsProgram(how)) throw new Refused(scripts.refusal)
}

function checkDefinition(check: GivenCheck, id: string, name: string, serviceId: string): CheckDefinition {
  return {
    id,
    name,
    notes: check.Notes,
    serviceId,
    initialStatus: check.Status === '' ? 'critical' : (check.Status as CheckStatus),
    ...(check.Status === 'critical' && check.SuccessBeforePassing > 1 ? { isCriticalGiven: true } : {}),
    initialOutput: '',
    successesBeforePassing: Math.max(0, check.SuccessBeforePassing),
    failuresBeforeCritical: Math.max(0, check.FailuresBeforeCritical),
    ...(check.FailuresBeforeWarning > 0 ? { failuresBeforeWarning: check.FailuresBeforeWarning } : {}),
    deregisterServiceAfter: Math.max(0, check.DeregisterCriticalServiceAfter),
    how: kindOf(check),
  }
}

/** '' means: not given. */
function isStatus(status: string): boolean {
  return status === '' || status === 'passing' || status === 'warning' || status === 'critical'
}

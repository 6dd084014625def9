/**
 * Parses registrations of services and checks with an agent: JSON in all of Consul's spellings, with Consul's defaults
 * and error messages. The definitions in configuration files are parsed here too.
 */

import { isDeepStrictEqual } from 'node:util'
import type { CheckRegistration, ServiceRegistration } from '../api/shapes.ts'
import { BadRequest, Refused } from '../errors.ts'
import { type CheckDefinition, type CheckKind, runsProgram } from '../health/check-definition.ts'
import type { CheckStatus, Millis, ServiceAddress, ServiceDefinition } from '../model.ts'
import { hostMistake, isHost } from '../words/typed-values.ts'
import { JsonFields } from './decode-json.ts'
import { expectUsable, type OnDoubt, refuse, servicePlace } from './service-fields.ts'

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
  onDoubt = refuse,
): ServiceWithChecks {
  const fields = new JsonFields(body, '')
  const service = readService(fields)
  const single = readCheck(fields.object('Check', ''))
  const given = [
    // Clients that know the field also send it empty.
    ...(isDeepStrictEqual(single, readCheck(new JsonFields({}, ''))) ? [] : [single]),
    ...fields.list('Checks').map((check) => readCheck(new JsonFields(check, ''))),
  ]
  expectUsable(fields, service, 'agent', onDoubt)
  if (service.name === '') throw new BadRequest('Missing service name')
  if (isUnspecifiedAddress(service.address)) throw new BadRequest('Invalid service address')
  const wrongWeights = weightsError(service.weights)
  if (wrongWeights !== undefined) throw new BadRequest(`Invalid Weights: ${wrongWeights}`)
  const wrongMeta = metadataError(service.meta)
  if (wrongMeta !== undefined) throw new BadRequest(`Invalid Service Meta: ${wrongMeta}`)
  for (const check of given) validateCheck(check, onDoubt)
  for (const { status } of given) {
    if (!isStatus(status)) throw new BadRequest("Status for checks must 'passing', 'warning', 'critical'")
  }
  const checks = given.map((check, nth) => {
    // As in Consul, `service:ID` for a single check, `service:ID:1` and so on for several.
    const id = check.id || `service:${service.id}${given.length > 1 ? `:${nth + 1}` : ''}`
    return checkDefinition(check, id, check.name || `Service '${service.name}' check`, service.id)
  })
  for (const check of checks) rejectScripts(check, scripts)
  return { service: withTaggedAddresses(service), checks }
}

/** `PUT /v1/agent/check/register`. @throws BadRequest, Refused */
export function checkRegistration(
  body: unknown,
  scripts: ScriptPolicy = remoteScriptsDisabled,
  onDoubt = refuse,
): CheckDefinition {
  const fields = new JsonFields(body, '')
  const check = readCheck(fields)
  if (check.name === '') throw new BadRequest('Missing check name')
  if (!isStatus(check.status)) throw new BadRequest('Bad check status')
  validateCheck(check, onDoubt)
  const definition = checkDefinition(check, check.id || check.name, check.name, fields.text('ServiceID'))
  rejectScripts(definition, scripts)
  return definition
}

/**
 * Warnings about names that DNS cannot ask for, and addresses that lead nowhere; like Consul, we accept the registration. Unlike
 * Consul, not about underscores: DNS answers such names.
 */
export function dnsWarnings(service: Pick<ServiceDefinition, 'name' | 'tags' | 'address' | 'ports'>): string[] {
  const { name, tags, address, ports = [] } = service
  const warnings = addressWarnings(name, address)
  const look = (what: string, label: string) => {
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
  return [`DNS leads nowhere for the service ${JSON.stringify(service)}: its address ${hostMistake(address)}`]
}

function readService(fields: JsonFields<keyof ServiceRegistration>): ServiceDefinition {
  const name = fields.text('Name')
  return {
    id: fields.text('ID') || name,
    name,
    tags: fields.texts('Tags'),
    address: fields.text('Address'),
    ...servicePlace(fields, 'digits'),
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
    : /^[0-9a-fA-F:.]*:[0-9a-fA-F:.]*$/.test(service.address)
      ? 'ipv6'
      : undefined
  if (family === undefined) return service
  const own = { address: service.address, port: service.port }
  const taggedAddresses = { [`lan_${family}`]: own, [`wan_${family}`]: own, ...service.taggedAddresses }
  return { ...service, taggedAddresses }
}

/** A check as the client wrote it, before its type is determined. */
interface GivenCheck {
  id: string
  name: string
  notes: string
  status: string
  /** The command line of a script check; empty for other checks. */
  args: string[]
  http: string
  tcp: string
  udp: string
  grpc: string
  grpcUseTls: boolean
  docker: string
  osService: string
  h2ping: string
  h2pingUseTls: boolean
  tcpUseTls: boolean
  aliasNode: string
  aliasService: string
  disableRedirects: boolean
  method: string
  header: Record<string, string[]>
  body: string
  ttl: Millis
  interval: Millis
  timeout: Millis
  tlsSkipVerify: boolean
  tlsServerName: string
  outputMaxSize: number
  successBeforePassing: number
  failuresBeforeWarning: number
  failuresBeforeCritical: number
  deregisterAfter: Millis
}

function readCheck(fields: JsonFields<keyof CheckRegistration | 'ID'>): GivenCheck {
  return {
    id: fields.text('CheckID') || fields.text('ID'),
    name: fields.text('Name'),
    notes: fields.text('Notes'),
    status: fields.text('Status'),
    args: argsOf(fields),
    http: fields.text('HTTP'),
    tcp: fields.text('TCP'),
    udp: fields.text('UDP'),
    grpc: fields.text('GRPC'),
    grpcUseTls: fields.boolean('GRPCUseTLS'),
    docker: fields.text('DockerContainerID'),
    osService: fields.text('OSService'),
    h2ping: fields.text('H2PING'),
    // Unlike the others, this check uses TLS by default.
    h2pingUseTls: fields.text('H2PING') !== '' && (!fields.has('H2PingUseTLS') || fields.boolean('H2PingUseTLS')),
    tcpUseTls: fields.boolean('TCPUseTLS'),
    aliasNode: fields.text('AliasNode'),
    aliasService: fields.text('AliasService'),
    disableRedirects: fields.boolean('DisableRedirects'),
    method: fields.text('Method'),
    header: fields.map('Header', (value, key) => new JsonFields({ [key]: value }, 'Header').texts(key)) ?? {},
    body: fields.text('Body'),
    ttl: fields.duration('TTL'),
    interval: fields.duration('Interval'),
    timeout: fields.duration('Timeout'),
    tlsSkipVerify: fields.boolean('TLSSkipVerify'),
    tlsServerName: fields.text('TLSServerName'),
    outputMaxSize: fields.integer('OutputMaxSize'),
    successBeforePassing: fields.integer('SuccessBeforePassing'),
    failuresBeforeWarning: fields.integer('FailuresBeforeWarning'),
    failuresBeforeCritical: fields.integer('FailuresBeforeCritical'),
    deregisterAfter: fields.duration('DeregisterCriticalServiceAfter'),
  }
}

/** `Script`, from Consul up to 0.9, is a shell command: run by `Shell` if given, else by `/bin/sh`. */
function argsOf(fields: JsonFields): string[] {
  const args = [...fields.texts('ScriptArgs'), ...fields.texts('Args')]
  const script = fields.text('Script')
  if (args.length > 0 || script === '') return args
  return [fields.text('Shell') || '/bin/sh', '-c', script]
}

/** Applies Consul's rules in Consul's order. */
function validateCheck(check: GivenCheck, onDoubt: OnDoubt): void {
  const invalid = (reason: string) => new BadRequest(`Invalid check: ${reason}`)
  const { args, http, tcp, udp, grpc, osService, h2ping } = check
  const periodic = args.length > 0 || [http, tcp, udp, grpc, osService, h2ping].some((target) => target !== '')
  const alias = check.aliasNode !== '' || check.aliasService !== ''
  if (check.interval > 0 && check.ttl > 0) throw invalid('Interval and TTL cannot both be specified')
  if (periodic && check.interval <= 0)
    throw invalid('Interval must be > 0 for Script, HTTP, H2PING, TCP, UDP or OSService checks')
  if (periodic && alias) throw invalid('Interval cannot be set for Alias checks')
  if (alias && check.ttl > 0) throw invalid('TTL must be not be set for Alias checks')
  if (!periodic && !alias && check.ttl <= 0) throw invalid('TTL must be > 0 for TTL checks')
  if (check.outputMaxSize < 0) throw invalid('MaxOutputMaxSize must be positive')
  if (check.failuresBeforeWarning > Math.max(0, check.failuresBeforeCritical)) {
    onDoubt("Invalid check: FailuresBeforeWarning can't be higher than FailuresBeforeCritical")
  }
}

function rejectScripts({ how }: CheckDefinition, scripts: ScriptPolicy): void {
  if (scripts !== 'allowed' && runsProgram(how)) throw new Refused(scripts.refusal)
}

function checkDefinition(check: GivenCheck, id: string, name: string, serviceId: string): CheckDefinition {
  return {
    id,
    name,
    notes: check.notes,
    serviceId,
    initialStatus: check.status === '' ? 'critical' : (check.status as CheckStatus),
    ...(check.status === 'critical' && check.successBeforePassing > 1 ? { isCriticalGiven: true } : {}),
    initialOutput: '',
    successesBeforePassing: Math.max(0, check.successBeforePassing),
    failuresBeforeCritical: Math.max(0, check.failuresBeforeCritical),
    ...(check.failuresBeforeWarning > 0 ? { failuresBeforeWarning: check.failuresBeforeWarning } : {}),
    deregisterServiceAfter: Math.max(0, check.deregisterAfter),
    how: kindOf(check),
  }
}

/** If a check names several types, the first one in Consul's order wins. */
function kindOf(check: GivenCheck): CheckKind {
  const { interval, tlsSkipVerify, tlsServerName } = check
  const named = tlsServerName === '' ? {} : { tlsServerName }
  const timeout = Math.max(0, check.timeout)
  const limit = check.outputMaxSize > 0 ? { outputMax: check.outputMaxSize } : {}
  if (check.grpc !== '') {
    return { type: 'grpc', target: check.grpc, tls: check.grpcUseTls, tlsSkipVerify, ...named, interval, timeout }
  }
  if (check.http !== '') {
    return {
      type: 'http',
      url: check.http,
      method: check.method || 'GET',
      headers: check.header,
      body: check.body,
      tlsSkipVerify,
      ...named,
      interval,
      timeout,
      ...limit,
      ...(check.disableRedirects ? { disableRedirects: true } : {}),
    }
  }
  if (check.ttl > 0) return { type: 'ttl', ttl: check.ttl, ...limit }
  if (check.tcp !== '' || check.h2ping !== '') {
    const tls = check.tcp !== '' ? check.tcpUseTls : check.h2pingUseTls
    return {
      type: 'tcp',
      target: check.tcp || check.h2ping,
      ...(tls ? { tls, tlsSkipVerify, ...named } : {}),
      ...(check.tcp === '' ? { http2: true } : {}),
      interval,
      timeout,
    }
  }
  if (check.aliasNode !== '' || check.aliasService !== '') {
    return { type: 'alias', node: check.aliasNode, service: check.aliasService }
  }
  const { args, docker: container } = check
  if (args.length > 0 && container !== '') return { type: 'docker', container, args, interval, timeout, ...limit }
  if (args.length > 0) return { type: 'script', args, interval, timeout, ...limit }
  if (check.udp !== '') return { type: 'udp', target: check.udp, interval, timeout }
  return { type: 'os_service', service: check.osService, interval, timeout }
}

/** '' means: not given. */
function isStatus(status: string): boolean {
  return status === '' || status === 'passing' || status === 'warning' || status === 'critical'
}

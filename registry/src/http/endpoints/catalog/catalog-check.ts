/**
 * Checks registered through the catalog: with their status, and a definition for external monitors such as consul-esm.
 */

import { formatDuration } from '../../../formats/duration.ts'
import { sorted } from '../../../formats/encode-json.ts'
import type { CheckResult } from '../../../model.ts'
import { JsonFields } from '../../json/decode-json.ts'

/** @throws BadRequest */
export function catalogCheck(fields: JsonFields): CheckResult {
  const definition = checkDefinition(fields.object('Definition', 'HealthCheckDefinition'))
  const id = fields.text('CheckID')
  // Texts that only describe the check. Consul 1.8 skips them whatever their type is.
  const [interval, timeout] = [fields.any('Interval'), fields.any('Timeout')]
  return {
    id: id || fields.text('Name'),
    name: fields.text('Name'),
    status: fields.text('Status') || 'critical',
    notes: fields.text('Notes'),
    output: fields.text('Output'),
    serviceId: fields.text('ServiceID'),
    type: fields.text('Type') || typeOf(definition),
    definition,
    ...(typeof interval === 'string' && interval !== '' && { interval }),
    ...(typeof timeout === 'string' && timeout !== '' && { timeout }),
  }
}

/** The first match in Consul's order. Most types need an interval. */
function typeOf(definition: Record<string, unknown>): string {
  const has = (name: string) => name in definition
  const isRepeated = has('Interval') && !String(definition.Interval).startsWith('-')
  if (isRepeated && has('GRPC')) return 'grpc'
  if (isRepeated && has('HTTP')) return 'http'
  if (has('TTL')) return 'ttl'
  if (isRepeated && has('TCP')) return 'tcp'
  if (has('AliasNode') || has('AliasService')) return 'alias'
  if (!isRepeated || !has('ScriptArgs')) return ''
  return has('DockerContainerID') ? 'docker' : 'script'
}

/** The definition in Consul's order, without zero values; the last fields come from later versions of Consul. */
function checkDefinition(fields: JsonFields): Record<string, unknown> {
  // In transactions Go's clients send both spellings.
  const duration = (name: string) => formatDuration(fields.duration(`${name}Duration`) || fields.duration(name))
  const all: Record<string, unknown> = {
    Interval: duration('Interval'),
    OutputMaxSize: fields.integer('OutputMaxSize'),
    Timeout: duration('Timeout'),
    DeregisterCriticalServiceAfter: duration('DeregisterCriticalServiceAfter'),
    HTTP: fields.text('HTTP'),
    TLSSkipVerify: fields.boolean('TLSSkipVerify'),
    Header: sorted(
      fields.map('Header', (value, key) =>
        value === null ? null : new JsonFields({ [key]: value }, 'Header').texts(key),
      ) ?? {},
    ),
    Method: fields.text('Method'),
    Body: fields.text('Body'),
    TCP: fields.text('TCP'),
    ScriptArgs: fields.texts('ScriptArgs'),
    DockerContainerID: fields.text('DockerContainerID'),
    Shell: fields.text('Shell'),
    GRPC: fields.text('GRPC'),
    GRPCUseTLS: fields.boolean('GRPCUseTLS'),
    AliasNode: fields.text('AliasNode'),
    AliasService: fields.text('AliasService'),
    // Unlike the other durations, answers have this one as a number of nanoseconds.
    TTL: Math.round(fields.duration('TTL') * 1e6),
    TLSServerName: fields.text('TLSServerName'),
    TCPUseTLS: fields.boolean('TCPUseTLS'),
    UDP: fields.text('UDP'),
    OSService: fields.text('OSService'),
    DisableRedirects: fields.boolean('DisableRedirects'),
    H2PING: fields.text('H2PING'),
    H2PingUseTLS: fields.boolean('H2PingUseTLS'),
  }
  const given = ([, value]: [string, unknown]) =>
    typeof value === 'object' ? Object.keys(value ?? {}).length > 0 : Boolean(value) && value !== '0s'
  return Object.fromEntries(Object.entries(all).filter(given))
}

/** `http_config`, and the limits of the HTTP API. */
import { bodyLimitMax } from '../../http/body.ts'
import type { RequestRates } from '../../http/request-limit.ts'
import type { AgentConfig } from '../agent-config.ts'
import type { OptionReader } from '../option-reader.ts'
import { writeAccessFilter } from '../write-access.ts'
import type { ValidationContext } from './validation-context.ts'

export function validateHttp(
  { isTrue, number, text, list, map }: OptionReader,
  { scripts, errors, warnings }: ValidationContext,
): AgentConfig['http'] {
  const writers = list('http_config.allow_write_http_from')
  writeAccessFilter(writers, errors)
  checkHeaders(map('http_config.response_headers'), errors)
  if (scripts.remote && writers.length === 0) {
    warnings.push(
      'enable_script_checks: anyone who can reach the HTTP API can run commands on this host; use enable_local_script_checks to allow script checks only in configuration files, or restrict writes with http_config.allow_write_http_from',
    )
  }
  const bodyLimit = (key: 'limits.kv_max_value_size' | 'limits.txn_max_req_len') => {
    const bytes = number(key)
    if (bytes < 0) errors.push(`${key}: expected bytes from 0 to ${bodyLimitMax}, received ${bytes}`)
    if (bytes > bodyLimitMax) {
      warnings.push(`${key} was reduced from ${bytes} to ${bodyLimitMax}, the most that fits in a Raft log entry`)
    }
    return Math.min(bytes, bodyLimitMax)
  }
  const mode = text('limits.request_limits.mode').toLowerCase()
  if (!isMode(mode)) {
    errors.push(`limits.request_limits.mode: expected disabled, permissive or enforcing, received "${mode}"`)
  }
  const rate = (key: 'read_rate' | 'write_rate') => {
    const given = number(`limits.request_limits.${key}`)
    return given < 0 ? Number.POSITIVE_INFINITY : given
  }
  const headBytes = number('http_config.max_header_bytes')
  return {
    // Like Go's server: it adds a buffer to the limit, and uses its default for 0 and less.
    headBytesMax: headBytes > 0 ? headBytes + 4096 : undefined,
    rates:
      isMode(mode) && mode !== 'disabled'
        ? { mode, readRate: rate('read_rate'), writeRate: rate('write_rate') }
        : undefined,
    responseHeaders: map('http_config.response_headers'),
    blockEndpoints: list('http_config.block_endpoints'),
    writers,
    useCache: isTrue('http_config.use_cache'),
    connectionsPerClient: Math.max(0, number('limits.http_max_conns_per_client')),
    bodies: { value: bodyLimit('limits.kv_max_value_size'), transaction: bodyLimit('limits.txn_max_req_len') },
  }
}

const isMode = (mode: string): mode is RequestRates['mode'] =>
  mode === 'disabled' || mode === 'permissive' || mode === 'enforcing'

/** An invalid header would make every response fail. */
function checkHeaders(headers: Record<string, string>, errors: string[]): void {
  for (const [name, value] of Object.entries(headers)) {
    const sound = /^[!#$%&'*+.^_`|~0-9A-Za-z-]+$/.test(name) && /^[\t\x20-\x7e\x80-\xff]*$/.test(value)
    if (!sound) errors.push(`http_config.response_headers: "${name}: ${value}" is not a valid header`)
    else if (/^(connection|content-(length|encoding)|transfer-encoding|trailer)$/i.test(name)) {
      errors.push(`http_config.response_headers: ${name} is set automatically and cannot be overridden`)
    }
  }
}

/** `dns_config`, and the limit of DNS queries. */

import { dnsSettings, isRecursorStrategy } from '../../dns/dns-options.ts'
import type { AgentConfig } from '../agent-config.ts'
import { agentDnsOptions } from '../agent-dns-options.ts'
import type { OptionReader } from '../option-reader.ts'
import type { ValidationContext } from './validation-context.ts'

export function validateDns(
  { text, isTrue, number, list, map, duration, parsedDuration, requireNonNegative }: OptionReader,
  errors: string[],
): AgentConfig['dns'] {
  requireNonNegative('dns_config.udp_answer_limit', 'dns_config.a_record_limit')
  for (const key of ['refresh', 'retry', 'expire', 'min_ttl'] as const) {
    const seconds = number(`dns_config.soa.${key}`)
    // RFC 2181 §8: a TTL above 2^31 - 1 is invalid.
    if (seconds < 0 || seconds >= 2 ** 31) {
      errors.push(`dns_config.soa.${key}: expected seconds from 0 to 2147483647, received ${seconds}`)
    }
  }
  const strategy = text('dns_config.recursor_strategy')
  if (!isRecursorStrategy(strategy)) {
    errors.push(`dns_config.recursor_strategy: expected "sequential" or "random", received "${strategy}"`)
  }
  return {
    onlyPassing: isTrue('dns_config.only_passing'),
    nodeTtl: duration('dns_config.node_ttl'),
    serviceTtl: Object.fromEntries(
      Object.entries(map('dns_config.service_ttl')).map(([name, ttl]) => [
        name,
        parsedDuration(`dns_config.service_ttl.${name}`, ttl),
      ]),
    ),
    udpAnswerLimit: number('dns_config.udp_answer_limit'),
    aRecordLimit: number('dns_config.a_record_limit'),
    enableTruncate: isTrue('dns_config.enable_truncate'),
    disableCompression: isTrue('dns_config.disable_compression'),
    nodeMetaTxt: isTrue('dns_config.enable_additional_node_meta_txt'),
    allowStale: isTrue('dns_config.allow_stale'),
    maxStale: duration('dns_config.max_stale'),
    soa: {
      refresh: number('dns_config.soa.refresh'),
      retry: number('dns_config.soa.retry'),
      expire: number('dns_config.soa.expire'),
      minttl: number('dns_config.soa.min_ttl'),
    },
    resolvFiles: list('dns_config.resolv_files'),
    recursorStrategy: isRecursorStrategy(strategy) ? strategy : 'sequential',
    queriesPerClient: Math.max(0, number('limits.dns_max_queries_per_client')),
    recursorTimeout: duration('dns_config.recursor_timeout', 1),
  }
}

/** Parses domains and recursors as DNS does at its start. An agent without DNS starts whatever they are. */
export function checkDnsStart(config: AgentConfig, { errors, warnings }: ValidationContext): void {
  try {
    dnsSettings(agentDnsOptions(config))
  } catch (error) {
    const found = config.ports.dns < 0 ? warnings : errors
    found.push((error as Error).message)
  }
}

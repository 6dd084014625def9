/**
 * Templates write empty strings and zeros for variables that are not set, and `consul validate` accepts those for the options here.
 * Empty values of other options are not ignored. For example, ignoring the entry of `allow_write_http_from = [""]` would allow all clients to write.
 */
import type { OptionValues } from './option-values.ts'

const listKeys = /^((start|retry)_join(_wan)?|recursors|telemetry\.prefix_filter)$/
const textKeys = /^(domain|log_level|syslog_facility)$/
const amountKeys =
  /^(retry_interval(_wan)?|gossip_[lw]an\.\w+|(default|max)_query_time|session_ttl_min|log_rotate_duration|performance\.rpc_hold_timeout|dns_config\.recursor_timeout|limits\.\w+_handshake_timeout)$/

/** Removes these values with a warning, so that the defaults apply. */
export function dropEmptyValues(values: OptionValues, warnings: string[]): void {
  for (const [key, value] of values) {
    if (listKeys.test(key) && Array.isArray(value)) {
      const entries = value.filter((entry) => entry.trim() !== '')
      values.set(key, entries)
      if (entries.length < value.length) warnings.push(`${key}: ignoring an empty entry; check for an unset variable`)
    } else if (textKeys.test(key) ? value === '' : amountKeys.test(key) && /^0[a-z]*$/.test(String(value))) {
      values.delete(key)
      warnings.push(`${key}: using the default instead of ${JSON.stringify(value)}; set a value, or remove the option`)
    }
  }
}

/** `acl`, under its present and its former names; the present ones win. */
import type { AgentConfig } from '../agent-config.ts'
import type { OptionReader } from '../option-reader.ts'
import type { OptionKey } from '../option-table.ts'

const uuid = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/i

export function validateAcl(
  reader: OptionReader,
  { errors, warnings }: { errors: string[]; warnings: string[] },
): Pick<AgentConfig, 'acl' | 'tokens' | 'primaryDatacenter'> {
  const { text, has, optionalBoolean } = reader
  const first = (...keys: OptionKey[]) => text(keys.find(has) ?? keys[0]!)
  if (has('acl_datacenter')) {
    warnings.push("The 'acl_datacenter' field is deprecated. Use the 'primary_datacenter' field instead.")
  }
  const enabled = optionalBoolean('acl.enabled') ?? has('acl_datacenter')
  // Without ACLs a wrong word changes nothing, and agents have started with it.
  const reports = enabled ? errors : warnings
  const initialManagement = first('acl.tokens.initial_management', 'acl.tokens.master', 'acl_master_token')
  if (enabled && initialManagement !== '' && !uuid.test(initialManagement)) {
    warnings.push(
      'acl.tokens.initial_management is not a UUID and may be easier to guess; generate a secret with "uuidgen"',
    )
  }
  const defaultPolicy = first('acl.default_policy', 'acl_default_policy')
  if (!enabled && defaultPolicy === 'deny' && optionalBoolean('acl.enabled') === undefined) {
    warnings.push('acl.default_policy = "deny" has no effect without acl.enabled = true: all requests are allowed')
  }
  const primaryDatacenter = first('primary_datacenter', 'acl_datacenter').toLowerCase()
  const replication = first('acl.tokens.replication', 'acl_replication_token')
  const tokenReplication = optionalBoolean('acl.enable_token_replication') ?? reader.isTrue('enable_acl_replication')
  const isSecondary = primaryDatacenter !== '' && primaryDatacenter !== text('datacenter').toLowerCase()
  if (enabled && isSecondary && !tokenReplication) {
    warnings.push(
      `tokens from datacenter "${primaryDatacenter}" are not valid in this datacenter unless you set acl.enable_token_replication = true (see docs/reference/access-control.md)`,
    )
  }
  const ttl = first('acl.token_ttl', 'acl_ttl') || '30s'
  return {
    primaryDatacenter,
    acl: {
      enabled,
      defaultPolicy: oneOf(['allow', 'deny'], defaultPolicy, 'default', reports),
      downPolicy: oneOf(
        ['extend-cache', 'async-cache', 'allow', 'deny'],
        first('acl.down_policy', 'acl_down_policy'),
        'down',
        reports,
      ),
      tokenTtl: reader.parsedDuration('acl.token_ttl', ttl),
      keyListPolicy: optionalBoolean('acl.enable_key_list_policy') ?? reader.isTrue('acl_enable_key_list_policy'),
      tokenPersistence: reader.isTrue('acl.enable_token_persistence'),
      tokenReplication,
      initialManagement,
    },
    tokens: {
      default: first('acl.tokens.default', 'acl_token'),
      agent: first('acl.tokens.agent', 'acl_agent_token'),
      recovery: first('acl.tokens.agent_recovery', 'acl.tokens.agent_master', 'acl_agent_master_token'),
      replication,
      dns: text('acl.tokens.dns'),
      files: text('acl.tokens.config_file_service_registration'),
    },
  }
}

/** The first of `words` is the default. */
function oneOf<W extends string>(words: readonly W[], given: string, kind: 'default' | 'down', reports: string[]): W {
  const found = given === '' ? words[0] : words.find((word) => word === given)
  if (found !== undefined) return found
  const expected = words.map((word) => `"${word}"`).join(', ')
  reports.push(`Unsupported ${kind} ACL policy: ${given}; expected acl.${kind}_policy to be one of ${expected}`)
  return words[0]!
}

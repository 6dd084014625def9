/** `default_intention_policy`. */
import type { AgentConfig } from '../agent-config.ts'
import type { OptionReader } from '../option-reader.ts'
import type { ValidationContext } from './validation-context.ts'

export function validateIntentions(
  { text }: OptionReader,
  { warnings }: ValidationContext,
): Pick<AgentConfig, 'defaultIntentionPolicy'> {
  const given = text('default_intention_policy')
  if (given === 'deny')
    warnings.push('default_intention_policy = "deny" does not block any connections: Rollcall has no service mesh')
  if (given === 'allow' || given === 'deny') return { defaultIntentionPolicy: given }
  // Only a warning: agents have started with any word.
  if (given !== '')
    warnings.push(`default_intention_policy has no effect: expected "allow" or "deny", received "${given}"`)
  return {}
}

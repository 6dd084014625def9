/** Limits on what a login costs the leader. The limits of auth methods and binding rules apply to writes only, so stored rows keep working. */
import { BadRequest, Refused } from '../errors.ts'
import { invalidMethod, jwtConfig } from './jwt-config.ts'
import type { AuthMethodDefinition, BindingRuleDefinition } from './model.ts'
import { expectCheapPatterns } from './selectors.ts'

/** The number of keys that a login tries. */
export const keysMax = 64
/** Has room for the CA bundle of a Linux distribution. */
const configLengthMax = 256 * 1024
const entriesMax = 256
const rulesMax = 1_000
/** The total for one auth method, because a login parses all of the method's selectors. */
const selectorsLengthMax = 128 * 1024
const jwtLengthMax = 64 * 1024
/** Every agent keeps a login's meta for as long as the token lives. */
const metaLengthMax = 4096

/** @throws Refused */
export function expectMethodWithinLimits({ type, config }: AuthMethodDefinition): void {
  const expectAtMost = (field: string, { length }: { length: number }, max: number, unit = 'entries') => {
    if (length <= max) return
    throw invalidMethod(`${field} has ${length} ${unit}, expected at most ${max}; remove what no login needs`)
  }
  expectAtMost('Config', config, configLengthMax, 'characters')
  if (type !== 'jwt') return
  const { keys, audiences, algorithms, values, lists } = jwtConfig(config)
  expectAtMost('JWTValidationPubKeys', keys, keysMax)
  expectAtMost('BoundAudiences', audiences, entriesMax)
  expectAtMost('JWTSupportedAlgs', algorithms, entriesMax)
  expectAtMost('ClaimMappings', values, entriesMax)
  expectAtMost('ListClaimMappings', lists, entriesMax)
}

/** A change that adds nothing is always allowed. @param stored the rules of the rule's auth method @throws Refused */
export function expectRuleWithinLimits(rule: BindingRuleDefinition, stored: readonly BindingRuleDefinition[]): void {
  const former = stored.find(({ id }) => id === rule.id)
  const exceeded = (what: string) =>
    new Refused(
      `Invalid Binding Rule: auth method "${rule.method}" can have at most ${what}; use claims in BindName to combine rules, or create another auth method`,
    )
  if (former === undefined && stored.length >= rulesMax) throw exceeded(`${rulesMax} binding rules`)
  const growth = rule.selector.length - (former?.selector.length ?? 0)
  const length = stored.reduce((total, { selector }) => total + selector.length, growth)
  if (growth > 0 && length > selectorsLengthMax) throw exceeded(`${selectorsLengthMax} characters in its selectors`)
  if (rule.selector !== former?.selector && rule.selector.includes('matches'))
    expectCheapPatterns([...stored.filter((each) => each !== former), rule])
}

/** @throws BadRequest */
export function expectLoginWithinLimits({ jwt, meta }: { jwt: string; meta: string }): void {
  const expectAtMost = (field: string, { length }: string, max: number) => {
    if (length > max) throw new BadRequest(`${field} must be at most ${max} characters long, got ${length}`)
  }
  expectAtMost('BearerToken', jwt, jwtLengthMax)
  expectAtMost('Meta', meta, metaLengthMax)
}

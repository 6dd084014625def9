/**
 * The selectors of binding rules. A comparison that cannot see its claim would always have the same result, which for `!=` is true.
 * The API rejects such a comparison. In a stored rule, its result is unknown, and the rule matches only if the result does not matter.
 */
import { Refused } from '../errors.ts'
import type { FilterSchema, RowFilter } from '../formats/filter-comparison.ts'
import { type Comparison, type FilterHooks, parseFilter } from '../formats/filter-expression.ts'
import { effortMax } from '../formats/pattern.ts'
import { shortened } from '../lib/counts.ts'
import type { MappedClaims } from './jwt-claims.ts'
import type { JwtConfig } from './jwt-config.ts'

const claimsSchema: FilterSchema = { fields: { value: { map: 'text' }, list: { map: 'texts' } } }

/** Why the selector cannot work with the mappings of its auth method; undefined if it can. */
export function selectorFault(selector: string, config: JwtConfig): string | undefined {
  let blind: Comparison | undefined
  const isUnknown = (comparison: Comparison) => {
    if (isBlind(comparison, config)) blind ??= comparison
    return false
  }
  const filter = compiled(selector, { isUnknown })
  return typeof filter === 'string' ? filter : blind && blindnessText(blind, config)
}

/** The variables that a selector reads: `value.team`. */
export function selectorVariables(selector: string): string[] {
  const variables: string[] = []
  const isUnknown = (comparison: Comparison) => {
    variables.push(variableOf(comparison) ?? '')
    return false
  }
  compiled(selector, { isUnknown })
  return variables
}

/** An invalid selector, which a snapshot can contain, matches nothing. @throws Refused if the selectors are too costly */
export function matchingRules<Rule extends { selector: string }>(
  rules: readonly Rule[],
  claims: MappedClaims,
  config: JwtConfig,
): Rule[] {
  const isUnknown = (each: Comparison) => isBlind(each, config) || claims.misaddressed.has(variableOf(each) ?? '')
  const onWork = workLimit(effortMax)
  return rules.filter(({ selector }) => {
    const filter = compiled(selector, { isUnknown, onWork })
    return typeof filter !== 'string' && filter(claims)
  })
}

/** Compiling may take half of a login's steps. @throws Refused */
export function expectCheapPatterns(rules: readonly { selector: string }[]): void {
  const onWork = workLimit(effortMax / 2)
  for (const { selector } of rules) if (selector.includes('matches')) compiled(selector, { onWork })
}

class TooCostly extends Refused {}

function workLimit(stepsMax: number): (steps: number) => void {
  let total = 0
  return (steps) => {
    total += steps
    if (total <= stepsMax) return
    throw new TooCostly(
      `the selectors of the auth method take more than ${stepsMax} steps; use fewer or simpler regular expressions in its binding rules`,
    )
  }
}

/** The filter, or the reason why the selector is invalid. */
function compiled(selector: string, hooks: FilterHooks): RowFilter | string {
  try {
    return selector === '' ? () => true : parseFilter(selector, claimsSchema, hooks)
  } catch (error) {
    if (!(error instanceof Refused) || error instanceof TooCostly) throw error
    return error.message.replace('Failed to create boolean expression evaluator: ', '')
  }
}

/** `value.team`, for both `value.team == "a"` and `"team" in value`. */
function variableOf({ path, operator, value }: Comparison): string | undefined {
  if (path.length > 1) return path.join('.')
  return operator === 'In' || operator === 'Not In' ? `${path[0]}.${value}` : undefined
}

function isBlind(comparison: Comparison, { variables }: JwtConfig): boolean {
  const variable = variableOf(comparison)
  return comparesVariables(comparison) || (variable !== undefined && !variables.has(variable))
}

/** The filter syntax takes `value.b` in `value.a == value.b` as text, and does not fill in placeholders. */
function comparesVariables({ value, isQuoted }: Comparison): boolean {
  return (isQuoted ? /\$\{\s*(value|list)\./ : /^(value|list)\.[^.]+$/).test(value)
}

function blindnessText(comparison: Comparison, { variables }: JwtConfig): string {
  if (comparesVariables(comparison)) {
    return `${JSON.stringify(comparison.value)} is compared as text, because a selector cannot compare two claims; compare the claim with a constant in quotes`
  }
  const variable = variableOf(comparison)!
  const mapped = variables.size === 0 ? 'no claims' : shortened([...variables], 10)
  const field = comparison.path[0] === 'list' ? 'ListClaimMappings' : 'ClaimMappings'
  return `${JSON.stringify(variable)} is not mapped: the auth method maps ${mapped}; correct the name, or add it to the method's ${field}`
}

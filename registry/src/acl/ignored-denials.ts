/**
 * Finds `deny` rules that can never apply, so that a token may do what its policy seems to forbid. Other rules without an effect only get
 * a warning (`policy-rules.ts`), because policies that are written for Consul contain rules for features that Rollcall lacks.
 */
import { isDeepStrictEqual } from 'node:util'
import { BadRequest, Refused } from '../errors.ts'
import { type PolicyLanguage, readPolicy } from './policy-rules.ts'

export interface DenialFault {
  field: 'Rules' | 'Datacenters'
  reason: string
}

interface PolicyContent {
  rules: string
  datacenters?: readonly string[]
}

/** Undefined if every `deny` rule applies, or if the rules cannot be parsed: a token with such rules may do nothing. */
export function ignoredDenial(
  { rules: text, datacenters = [] }: PolicyContent,
  language?: PolicyLanguage,
): DenialFault | undefined {
  if (!/deny/i.test(text)) return undefined
  try {
    const { rules, ignoredDenial: reason } = readPolicy(text, '', language)
    if (reason !== undefined) return { field: 'Rules', reason }
    const impossible = datacenters.find((name) => !/^[a-z0-9_-]+$/.test(name))
    if (impossible === undefined || rules.every(({ level }) => level !== 'deny')) return undefined
    const expected = "expected lowercase letters, digits, '-' and '_'"
    return { field: 'Datacenters', reason: `no datacenter can be named ${JSON.stringify(impossible)}: ${expected}` }
  } catch (error) {
    if (error instanceof BadRequest) return undefined
    throw error
  }
}

/** @param stored the content that the write replaces, which may stay as it is @throws Refused */
export function expectNoIgnoredDenial(
  given: PolicyContent,
  stored: PolicyContent | undefined,
  language?: PolicyLanguage,
): void {
  if (given.rules === stored?.rules && isDeepStrictEqual(given.datacenters, stored.datacenters)) return
  const fault = ignoredDenial(given, language)
  if (fault === undefined) return
  throw new Refused(`Invalid ${fault.field}: a deny rule would be ignored, so correct or remove it: ${fault.reason}`)
}

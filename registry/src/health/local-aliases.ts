/**
 * The results of the alias checks that follow services of their own agent. An alias check can follow other alias checks, also in a
 * cycle, so failures spread outwards from the checks that fail by themselves. Each check is visited once. This differs from Consul,
 * where alias checks that follow each other keep each other critical.
 */
import type { CheckId, ServiceId } from '../model.ts'
import { type AliasedCheck, type AliasResult, aliasResult } from './alias-check.ts'

export interface LocalCheckRow extends AliasedCheck {
  /** The followed service, if this is an alias check of a local service. */
  follows: ServiceId | undefined
}

/** @param checks all checks of the agent */
export function localAliasResults(
  checks: readonly LocalCheckRow[],
  hasService: (id: ServiceId) => boolean,
): Map<CheckId, AliasResult> {
  const results = new Map<CheckId, AliasResult>()
  const resolve = (alias: LocalCheckRow, followed: AliasedCheck[]): LocalCheckRow => {
    const service = alias.follows ?? ''
    const result = aliasResult(followed, { node: '', service, exists: hasService(service) }, alias.id)
    results.set(alias.id, result)
    return { ...alias, ...result }
  }
  const isPending = ({ follows }: LocalCheckRow) => follows === '' || (follows !== undefined && hasService(follows))
  const sources = checks
    .filter((check) => !isPending(check))
    .map((check) => (check.follows === undefined ? check : resolve(check, [])))
  const pending = Map.groupBy(checks.filter(isPending), ({ follows }) => follows)
  for (const status of ['critical', 'warning']) {
    const failing = sources.filter((check) => check.status === status)
    for (const check of failing) {
      // A check of the node affects every service.
      for (const service of check.serviceId === '' ? [...pending.keys()] : [check.serviceId]) {
        for (const alias of pending.get(service) ?? []) failing.push(resolve(alias, [check]))
        pending.delete(service)
      }
    }
  }
  const byService = Map.groupBy(checks, ({ serviceId }) => serviceId)
  for (const [service = '', aliases] of pending) {
    // Two checks of each kind are enough to tell whether an alias check follows any check other than itself.
    const some = ['', service].flatMap((id) => byService.get(id)?.slice(0, 2) ?? [])
    const passing = some.map((check) => ({ ...check, status: 'passing' }))
    for (const alias of aliases) resolve(alias, passing)
  }
  return results
}

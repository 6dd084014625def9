/**
 * Answers in which we follow Consul 1.14 and not 1.8.7. Before an answer of ours is compared with one of 1.8.7, recorded or live, these
 * rules take back exactly what was added or reworded. Tests of the API assert the newer form.
 */
import { catalogRules } from './catalog-rules.ts'
import { errorRules } from './error-rules.ts'
import { operatorRules } from './operator-rules.ts'
import { tokenRules } from './token-rules.ts'

export type LaterRule = readonly [path: RegExp, ours: RegExp, former: string]

const rules: readonly LaterRule[] = [...catalogRules, ...errorRules, ...operatorRules, ...tokenRules]

export function formerText(path: string, text: string): string {
  return rules.reduce((done, [of, ours, former]) => (of.test(path) ? done.replace(ours, former) : done), text)
}

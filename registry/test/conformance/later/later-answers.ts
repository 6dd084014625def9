/**
 * Answers in which we follow Consul 1.14 and not 1.8.7. Before an answer of ours is compared with one of 1.8.7, recorded or live, these
 * rules take back exactly what was added or reworded. Tests of the API assert the newer form.
 */
import { catalogRules } from './catalog-rules.ts'
import { entryRules } from './entry-rules.ts'
import { errorOmissions, errorRules } from './error-rules.ts'
import { operatorRules } from './operator-rules.ts'
import { tokenRules } from './token-rules.ts'

export type LaterRule = readonly [path: RegExp, ours: RegExp, former: string]

const rules: readonly LaterRule[] = [...catalogRules, ...entryRules, ...errorRules, ...operatorRules, ...tokenRules]

export const formerText = (path: string, text: string): string => applied(rules, path, text)

/** A text of 1.8.7 without the parts that later Consuls leave out, which no rule could put back into ours. */
export const shortenedText = (path: string, text: string): string => applied(errorOmissions, path, text)

function applied(list: readonly LaterRule[], path: string, text: string): string {
  return list.reduce((done, [of, pattern, instead]) => (of.test(path) ? done.replace(pattern, instead) : done), text)
}

/** Rules of access control in words. */
import type { Rule } from '../../acl/rules.ts'
import { accessLabels, subjectText } from '../../diagnosis/permission-text.ts'
import { type Html, html } from '../html.ts'

/** @param sourceOf links to where a rule stands; absent: it is said in words */
export function ruleTable(rules: readonly Rule[], sourceOf = (source: string): Html | string => source): Html {
  const row = (rule: Rule) => {
    const subject = subjectText(rule)
    return html`<tr><td>${subject.charAt(0).toUpperCase()}${subject.slice(1)}</td><td>${accessLabels[rule.level]}</td><td class="wide soft">${sourceOf(rule.source)}</td></tr>`
  }
  return html`<table><thead><tr><th scope="col">Resource</th><th scope="col">Access</th><th scope="col" class="wide">Source</th></tr></thead><tbody>${rules.map(row)}</tbody></table>`
}

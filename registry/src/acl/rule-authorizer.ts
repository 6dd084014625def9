/**
 * Decides by rules, in Consul's order: the rule for exactly this name, else the one with the longest prefix; among rules for the
 * same name `deny`, then `write`, `list` and `read`, wherever they stand. Without a rule the default policy counts. It is asked for
 * every key and row of an answer, so a decision is a look-up in maps.
 */
import type { Access, Authorizer, Decision, RequiredPermission, Resource } from './access.ts'
import { type Rule, ruleText } from './rules.ts'

const strength = { read: 0, list: 1, write: 2, deny: 3 } as const

/** A rule that is implied yields to one that is written out. */
const beats = (rule: Rule, other: Rule) =>
  rule.isImplied === other.isImplied ? strength[rule.level] > strength[other.level] : !rule.isImplied

const covers = (rule: Rule, access: Access) => rule.level !== 'deny' && strength[rule.level] >= strength[access]

const fewMax = 16

/** The rules of one resource. */
class RuleIndex {
  readonly #exact = new Map<string, Rule>()
  readonly #prefixes = new Map<string, Rule>()
  /** The lengths of the prefixes, longest first. */
  #lengths: readonly number[] = []
  /** The prefix rules, longest first, if there are few: comparing them is much faster than map look-ups. */
  #few: readonly Rule[] | undefined = []

  add(rule: Rule): void {
    const index = rule.isPrefix ? this.#prefixes : this.#exact
    const known = index.get(rule.name)
    if (known !== undefined && !beats(rule, known)) return
    index.set(rule.name, rule)
    if (!rule.isPrefix) return
    const { length } = rule.name
    if (!this.#lengths.includes(length)) this.#lengths = [...this.#lengths, length].sort((a, b) => b - a)
    this.#few = index.size > fewMax ? undefined : [...index.values()].sort((a, b) => b.name.length - a.name.length)
  }

  find(name: string): Rule | undefined {
    return this.#exact.get(name) ?? this.prefixOf(name)
  }

  /** The rule for the longest prefix of the name. */
  prefixOf(name: string): Rule | undefined {
    if (this.#few !== undefined) {
      for (const rule of this.#few) if (name.startsWith(rule.name)) return rule
      return undefined
    }
    for (const length of this.#lengths) {
      const rule = length <= name.length ? this.#prefixes.get(name.slice(0, length)) : undefined
      if (rule !== undefined) return rule
    }
    return undefined
  }

  /** A rule for a name or prefix that begins with `prefix`, and takes the access away. */
  forbiddingBelow(prefix: string, access: Access): Rule | undefined {
    for (const rules of [this.#exact, this.#prefixes]) {
      for (const rule of rules.values()) if (rule.name.startsWith(prefix) && !covers(rule, access)) return rule
    }
    return undefined
  }
}

export class RuleAuthorizer implements Authorizer {
  readonly #indexes = new Map<Resource, RuleIndex>()
  readonly #allowsByDefault: boolean

  /** @param allowsByDefault `default_policy`; it never covers `acl` */
  constructor(rules: readonly Rule[], allowsByDefault: boolean) {
    this.#allowsByDefault = allowsByDefault
    this.add(rules)
  }

  /** Add all rules before the first decision. */
  add(rules: readonly Rule[]): void {
    for (const rule of rules) {
      if (!this.#indexes.has(rule.resource)) this.#indexes.set(rule.resource, new RuleIndex())
      this.#indexes.get(rule.resource)?.add(rule)
    }
  }

  /** As in Consul, the `operator` rule also applies to `mesh` if there is no `mesh` rule. */
  #indexOf(resource: Resource): RuleIndex | undefined {
    return this.#indexes.get(resource) ?? (resource === 'mesh' ? this.#indexes.get('operator') : undefined)
  }

  allows(resource: Resource, access: Access, name: string): boolean {
    const rule = this.#indexOf(resource)?.find(name)
    return rule === undefined ? this.#byDefault(resource) : covers(rule, access)
  }

  allowsAllBelow(resource: Resource, access: Access, prefix: string): boolean {
    const index = this.#indexOf(resource)
    // A rule for the name `prefix` alone says nothing about what is below it.
    const rule = index?.prefixOf(prefix)
    const isAllowed = rule === undefined ? this.#byDefault(resource) : covers(rule, access)
    return isAllowed && index?.forbiddingBelow(prefix, access) === undefined
  }

  decision({ resource, access, name }: RequiredPermission, isBelow = false): Decision {
    const index = this.#indexOf(resource)
    const rule = isBelow ? (index?.forbiddingBelow(name, access) ?? index?.prefixOf(name)) : index?.find(name)
    if (rule === undefined) return { allowed: this.#byDefault(resource), rule: undefined, source: undefined }
    return { allowed: covers(rule, access), rule: ruleText(rule), source: rule.source }
  }

  #byDefault(resource: Resource): boolean {
    return this.#allowsByDefault && resource !== 'acl'
  }
}

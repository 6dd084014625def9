/**
 * Reads the rules of a policy: HCL or JSON, with levels and kinds in any case. Everything that a Consul has stored can be
 * read, with the same effect. Rules that Consul stores silently and ignores, such as a misspelled kind, get a warning here.
 */
import { BadRequest } from '../errors.ts'
import { type HclObject, type HclValue, type LabelledBlock, parseHcl, unclosedBlock } from '../formats/hcl.ts'
import { lineAt } from '../lib/text-file.ts'
import { type Access, type Resource, resources } from './access.ts'
import { parsePolicyJson } from './policy-json.ts'
import { isNameless, type Rule } from './rules.ts'

interface PolicyText {
  rules: Rule[]
  /** Warnings about rules with no effect, or probably not the intended one: `line 3: …`. */
  warnings: string[]
  /** The first warning about a `deny` that is ignored. */
  ignoredDenial: string | undefined
}

/** `legacy`: the syntax before Consul 1.4, where `key "a"` covers all keys that begin with `a`. */
export type PolicyLanguage = 'current' | 'legacy'

/** @throws BadRequest in Consul's words */
export function policyRules(text: string, source: string, language?: PolicyLanguage): Rule[] {
  return readPolicy(text, source, language).rules
}

/** @param source the origin of the rules, for messages @throws BadRequest in Consul's words */
export function readPolicy(text: string, source: string, language: PolicyLanguage = 'current'): PolicyText {
  const { members, warnings, ignoredText } = parsePolicy(text, undefined, (name, body) => new NamedRule(name, body))
  const reader = new PolicyReader(text, source, language)
  for (const [kind, value] of Object.entries(members)) reader.add(kind, value)
  const ignoredDenial = /"deny"/i.test(ignoredText) ? warnings[0] : reader.ignoredDenial
  return { rules: reader.rules, warnings: [...warnings, ...reader.warnings], ignoredDenial }
}

/** A rule such as `key "a" { … }`. Names as the keys of objects would take V8 a third of the time for a large policy. */
class NamedRule {
  [key: string]: HclValue
  readonly name: string
  readonly body: HclObject

  constructor(name: string, body: HclObject) {
    this.name = name
    this.body = body
  }
}

interface ParsedPolicy {
  members: HclObject
  isJson: boolean
  warnings: string[]
  /** The text after a mistake in JSON. */
  ignoredText: string
}

/** @param failure the beginning of messages @throws BadRequest */
export function parsePolicy(
  text: string,
  failure = 'Failed to parse ACL rules',
  labelled?: LabelledBlock,
): ParsedPolicy {
  try {
    // Blanks, and so a byte-order mark, may precede the bracket.
    if (!/^\s*\{/.test(text))
      return { members: parseHcl(text.replace(/^\ufeff+/, ''), labelled), isJson: false, warnings: [], ignoredText: '' }
    const { value, fault: problem, ignoredText } = parsePolicyJson(text)
    const warning = `${problem}. The JSON is invalid, so everything after this point is ignored`
    return { members: value, isJson: true, warnings: problem === undefined ? [] : [warning], ignoredText }
  } catch (error) {
    const { message } = error as Error
    throw new BadRequest(`${failure}: ${asConsulMessage(message)}`, { cause: error })
  }
}

/** The commonest mistake: a bracket is missing. Consul counts columns from the character after the last one. */
function asConsulMessage(message: string): string {
  const [, line, column, reason] = /^At (\d+):(\d+): (.*)$/.exec(message) ?? []
  return reason === unclosedBlock
    ? `At ${line}:${Number(column) + 1}: object expected closing RBRACE got: EOF`
    : message
}

/** How Consul's messages show a rule of each resource: its type, the field with the name, and what follows. */
const printed: Readonly<Partial<Record<Resource, readonly [type: string, name: string, end?: string]>>> = {
  agent: ['AgentRule', 'Node'],
  event: ['EventRule', 'Event'],
  key: ['KeyRule', 'Prefix', ', EnterpriseRule:acl.EnterpriseRule{}'],
  node: ['NodeRule', 'Name', ', EnterpriseRule:acl.EnterpriseRule{}'],
  query: ['PreparedQueryRule', 'Prefix'],
  service: ['ServiceRule', 'Name', ', EnterpriseRule:acl.EnterpriseRule{}'],
  session: ['SessionRule', 'Node'],
}

/** The most warnings per policy: nobody reads more, and each costs a search of the whole text for its line. */
const warningsMax = 50

/** The kind of a rule, as written before the name: `key_prefix`. */
interface Kind {
  word: string
  resource: Resource
  isPrefix: boolean
}

class PolicyReader {
  readonly rules: Rule[] = []
  ignoredDenial: string | undefined
  readonly #warnings: { line: number; warning: string }[] = []
  readonly #text: string
  readonly #source: string
  readonly #language: PolicyLanguage

  constructor(text: string, source: string, language: PolicyLanguage) {
    this.#text = text
    this.#source = source
    this.#language = language
  }

  /** The warnings, sorted by line. */
  get warnings(): string[] {
    const inOrder = this.#warnings.toSorted((a, b) => a.line - b.line)
    return inOrder.map(({ line, warning }) => `line ${line}: ${warning}`)
  }

  /** @throws BadRequest */
  add(given: string, value: HclValue): void {
    const kind = kindOf(given.toLowerCase(), this.#language)
    if (given.toLowerCase() === 'peering') {
      this.#warn(given, `"${given}" is stored but has no effect, because Rollcall has no service mesh`)
    } else if (kind === undefined) {
      this.#ignore(given, value, `"${given}" has no effect: expected ${kindsText(this.#language)}`)
    } else if (kind.resource === 'mesh' && !(typeof value === 'string' && /^(read|write|deny|)$/i.test(value))) {
      // Only a warning: a stored policy may have such a rule, and its tokens keep their other rights.
      this.#ignore(given, value, `"${given}" has no effect: expected "read", "write" or "deny"`)
    } else if (isNameless(kind.resource)) {
      const level = textOf(value, kind.word)
      // An empty text is as good as no rule.
      if (level !== '')
        this.#add(
          kind,
          '',
          formatOf(level, kind, () => JSON.stringify(level)),
        )
    } else {
      for (const block of blocksOf(value, kind.word)) {
        if (block instanceof NamedRule) {
          this.#addNamed(kind, block.name, block.body)
          continue
        }
        for (const [name, bodies] of Object.entries(block)) {
          // `key { policy = "read" }` is a rule for the key "policy".
          for (const body of isBlocks(bodies) ? bodies : [{ [name]: bodies }]) this.#addNamed(kind, name, body)
        }
      }
    }
  }

  #addNamed(kind: Kind, name: string, body: HclObject): void {
    const { resource, word } = kind
    const fields = new Map<string, HclValue>()
    for (const field of Object.keys(body)) fields.set(field.toLowerCase(), body[field] as HclValue)
    const field = (of: string) => {
      const value = fields.get(of) ?? ''
      return typeof value === 'string' ? value : textOf(value, `${word} ${JSON.stringify(name)}: ${of}`)
    }
    const policy = field('policy')
    const intentions = resource === 'service' ? field('intentions') : ''
    const known = resource === 'service' ? ['policy', 'intentions'] : ['policy']
    const misspelled = fields.has('policy')
      ? undefined
      : [...fields].find(([each, value]) => ![...known, name].includes(each) && typeof value === 'string')?.[0]
    const cause = misspelled === undefined ? '' : `: unknown field ${JSON.stringify(misspelled)}; expected "policy"`
    const shown = () => {
      const [type, nameField, end = ''] = printed[resource]!
      const more = resource === 'service' ? `, Intentions:${JSON.stringify(intentions)}` : ''
      return `&acl.${type}{${nameField}:${JSON.stringify(name)}, Policy:${JSON.stringify(policy)}${more}${end}}${cause}`
    }
    const level = formatOf(policy, kind, shown)
    this.#add(kind, name, level)
    if (resource === 'service') {
      const about: Kind = { ...kind, resource: 'intention', word: `${word} intentions` }
      if (intentions !== '') this.#add(about, name, formatOf(intentions, about, shown))
      else this.#add(about, name, level === 'deny' ? 'deny' : 'read', { isImplied: true })
    }
    for (const [unknown, value] of fields) {
      if (!known.includes(unknown))
        this.#ignore(unknown, value, `"${unknown}" has no effect in a rule for ${resource}s`)
    }
    const warning = warningAbout(kind, name)
    if (warning !== undefined) this.#warn(word, `${word} ${JSON.stringify(name)} ${warning}`, name)
  }

  #add({ resource, isPrefix }: Kind, name: string, level: Rule['level'], more: Pick<Rule, 'isImplied'> = {}): void {
    this.rules.push({ resource, name, isPrefix, level, source: this.#source, ...more })
  }

  #ignore(word: string, value: HclValue, warning: string): void {
    this.#warn(word, warning)
    if (this.ignoredDenial === undefined && denies(value)) this.ignoredDenial = `line ${this.#lineOf(word)}: ${warning}`
  }

  /** @param name the name in the rule, if the warning is about more than the keyword */
  #warn(word: string, warning: string, name?: string): void {
    if (this.#warnings.length < warningsMax) this.#warnings.push({ line: this.#lineOf(word, name), warning })
  }

  #lineOf(word: string, name?: string): number {
    const alone = `(?<![\\w-])${escaped(word)}(?![\\w-])`
    const patterns = name === undefined ? [alone] : [`${alone}\\W*"${escaped(name)}"`, alone]
    const found = patterns.map((pattern) => this.#text.search(new RegExp(pattern, 'i'))).find((at) => at >= 0)
    return lineAt(this.#text, found ?? 0)
  }
}

function denies(value: HclValue): boolean {
  if (value instanceof NamedRule) return denies(value.body)
  return typeof value === 'object' ? Object.values(value).some(denies) : /^deny$/i.test(String(value))
}

/** Kinds of rules with names. */
const namedKinds: readonly string[] = resources.filter((each) => each !== 'intention' && !isNameless(each))

function kindOf(word: string, language: PolicyLanguage): Kind | undefined {
  const name = word.replace(/_prefix$/, '')
  const resource = resources.find((each) => each === name)
  const hasPrefix = word !== resource
  if (resource === undefined || resource === 'intention') return undefined
  if (hasPrefix && (isNameless(resource) || language === 'legacy')) return undefined
  return { word, resource, isPrefix: !isNameless(resource) && (hasPrefix || language === 'legacy') }
}

function kindsText(language: PolicyLanguage): string {
  const also = language === 'legacy' ? '' : ' (each with an optional _prefix)'
  return `${namedKinds.join(', ')}${also}, acl, keyring, mesh or operator`
}

const levels = ['read', 'list', 'write', 'deny'] as const

/** @param shown the rule in Consul's message @throws BadRequest */
function formatOf(text: string, { resource, word }: Kind, shown: () => string): Access | 'deny' {
  const level = levels.find((each) => each === text.toLowerCase())
  if (level !== undefined && (level !== 'list' || resource === 'key')) return level
  throw new BadRequest(`Invalid ${word} policy: ${shown()}`)
}

/** A warning if the rule covers less than it seems to. */
function warningAbout({ resource, word, isPrefix }: Kind, name: string): string | undefined {
  if (name.includes('*')) return 'matches a literal *, because * is not a wildcard'
  if (resource === 'key' && name.startsWith('/'))
    return 'matches only keys that are stored with a leading slash, which ordinary keys are not; remove the slash'
  if (isPrefix) return undefined
  if (name === '') return `matches only the empty name; use ${word}_prefix "" to match all names`
  if (resource !== 'key' || !name.endsWith('/')) return undefined
  return `matches only this exact key; use key_prefix ${JSON.stringify(name)} to match all keys under it`
}

export function isBlocks(value: HclValue): value is HclObject[] {
  return Array.isArray(value) && value.every((each) => typeof each === 'object' && !Array.isArray(each))
}

function blocksOf(value: HclValue, word: string): HclObject[] {
  if (isBlocks(value)) return value
  throw new BadRequest(`Failed to parse ACL rules: ${word}: expected a block like ${word} "name" { policy = "read" }`)
}

/** Numbers are texts, as in Consul. */
function textOf(value: HclValue, what: string): string {
  if (typeof value === 'string' || typeof value === 'number') return String(value)
  const example = what.includes(' ') ? '' : `, as in ${what} = "read"`
  throw new BadRequest(`Failed to parse ACL rules: ${what}: expected a string${example}`)
}

const escaped = (word: string) => word.replace(/[^\w]/g, '\\$&')

/** Finds what Traefik 3 rejects in the rule of an HTTP router, and the matchers that can match no request. Corrects the rule. Pure. */
import { domainToASCII } from 'node:url'
import { nearestWord } from '../../lib/nearest-word.ts'
import { type Matcher, parseRule, type Rule, RuleSyntaxError, ruleText } from './rule.ts'

interface RuleFault {
  /** Completes "The label KEY …". */
  reason: string
  /** The rule without any fault. Undefined if the intention is not clear. */
  rule: string | undefined
}

interface MatcherFault {
  /** Completes "MATCHER …". */
  reason: string
  meant?: Rule | undefined
  /** Traefik accepts the matcher, so the fault is harmless if the rule also has the meant matcher. */
  isAccepted?: true
}

/** The numbers of values that each matcher accepts. */
const valueCounts: Record<string, number[]> = {
  ClientIP: [1],
  Header: [2],
  HeaderRegexp: [2],
  Host: [1],
  HostRegexp: [1],
  Method: [1],
  Path: [1],
  PathPrefix: [1],
  PathRegexp: [1],
  Query: [1, 2],
  QueryRegexp: [1, 2],
}
const matcherNames = Object.keys(valueCounts)
const formerNames: Record<string, string> = { hostheader: 'Host', hostsni: 'Host' }
const quotedValues = /`[^`]*`|"(?:[^"\\]|\\.)*"/g
/** Traefik 2's `{name}` and `{name:pattern}`. The braces of `\p{L}` are no placeholder. */
const placeholder = /(?<!\\[pPx]?)\{[a-z_]\w*(?::((?:[^{}]|\{[^{}]*\})*))?\}/i
const example = 'Host(`www.example.com`)'

export function ruleFault(text: string): RuleFault | undefined {
  // Traefik parses a rule as an expression of Go, which may have comments.
  if (/\/[/*]/.test(text.replace(quotedValues, '').replace(/\([^()]*\)/g, ''))) return undefined
  if (text === '') return { reason: `is empty. Set its variable, or write a rule such as ${example}`, rule: undefined }
  const error = syntaxErrorOf(text)
  const repaired = error === undefined ? text : withRepairedSyntax(text)
  if (syntaxErrorOf(repaired) !== undefined)
    return { reason: `is no valid rule: ${error}. Write a rule such as ${example}`, rule: undefined }
  const reasons = error === undefined ? [] : [`is no valid rule: ${error}`]
  let isCorrected = true
  const corrected = (rule: Rule): Rule => {
    if (rule.kind === 'not') return { ...rule, operand: corrected(rule.operand) }
    if (rule.kind !== 'matcher') return { ...rule, operands: rule.operands.map(corrected) }
    const fault = matcherFault(rule)
    if (fault === undefined || (fault.isAccepted && fault.meant && repaired.includes(ruleText(fault.meant))))
      return rule
    reasons.push(`has ${ruleText(rule)}, which ${fault.reason}`)
    isCorrected &&= fault.meant !== undefined
    return fault.meant === undefined ? rule : corrected(fault.meant)
  }
  const rule = corrected(parseRule(repaired))
  const reason = isCorrected ? reasons[0] : reasons.at(-1)
  return reason === undefined ? undefined : { reason, rule: isCorrected ? ruleText(rule) : undefined }
}

function syntaxErrorOf(text: string): string | undefined {
  try {
    parseRule(text)
  } catch (error) {
    if (error instanceof RuleSyntaxError) return error.message
    throw error
  }
  const values = text.match(quotedValues) ?? []
  if (values.some((value) => value.startsWith('"') && /\\[^abfnrtvxuU0-7"]/.test(value.replaceAll('\\\\', ''))))
    return 'expected backticks around a value with a backslash'
  return /[)`]\s*\n/.test(text.replace(quotedValues, '``')) ? 'expected a line break only after && or ||' : undefined
}

function withRepairedSyntax(text: string): string {
  const repaired = text
    .replace(/^(["'])(.*)\1$|;$/s, '$2')
    .replace(/\s*\n\s*/g, ' ')
    .replace(/(?<=[(,]\s*)['"‘’“”´]([^`]*?)['"‘’“”´](?=\s*[,)])/g, '`$1`')
    .replace(/(?<=\w\()[^`"'()]+(?=\))/g, (values) => values.replace(/[^,\s]+/g, '`$&`'))
    .replace(/\)\s*(and|&|;)\s*(?=[!(a-z])/gi, ') && ')
    .replace(/\)\s*(or|\|)\s*(?=[!(a-z])/gi, ') || ')
  const count = (bracket: string): number => repaired.replace(quotedValues, '').split(bracket).length
  const surplus = count('(') - count(')')
  return surplus >= 0 ? repaired + ')'.repeat(surplus) : repaired.replace(new RegExp(`\\){${-surplus}}$`), '')
}

const matcherOf = (name: string, ...values: string[]): Matcher => ({ kind: 'matcher', name, values })

function matcherFault({ name: written, values }: Matcher): MatcherFault | undefined {
  const name = matcherNames.find((each) => spellingsOf(each).includes(written))
  if (name === undefined) return unknownMatcherFault(written, values)
  const [first = ''] = values
  if (values.length === 0 || values.includes('')) return { reason: 'lacks a value. Add the value, or set its variable' }
  if (name === 'Query' && values.every((value) => value.includes('='))) {
    const operands = values.map((value) => matcherOf(name, ...value.split(/=(.*)/s, 2).filter(Boolean)))
    return { reason: 'is the syntax of Traefik 2', meant: { kind: 'and', operands } }
  }
  const counts = valueCounts[name] as number[]
  if (!counts.includes(values.length)) {
    if (counts.includes(2)) return { reason: 'needs one name and one value. Join several matchers with &&' }
    const operands = values.map((value) => matcherOf(name, value))
    return { reason: 'is the syntax of Traefik 2', meant: { kind: 'or', operands } }
  }
  if (name === 'Host') return hostFault(first)
  if (name === 'Path' || name === 'PathPrefix') return pathFault(name, first)
  if (name === 'HostRegexp' && placeholder.test(first))
    return { reason: 'is the syntax of Traefik 2', meant: matcherOf(name, `^${patternOf(first, '[^.]+')}$`) }
  if (name === 'HostRegexp' && first.startsWith('*.'))
    return { reason: 'is no regular expression', meant: matcherOf(name, `^.+${escaped(first.slice(1))}$`) }
  if (name === 'HostRegexp' && !isAscii(first)) return { reason: 'is not ASCII. Write the name in Punycode' }
  if (name.endsWith('Regexp') && /(?<!\\)\(\?<?[=!]/.test(values.at(-1) ?? ''))
    return { reason: 'has a lookaround. Go has no lookarounds, so negate another matcher with !' }
  return undefined
}

const spellingsOf = (name: string): string[] => [
  name,
  name.toLowerCase(),
  name.toUpperCase(),
  name.charAt(0) + name.slice(1).toLowerCase(),
]

function unknownMatcherFault(written: string, values: string[]): MatcherFault {
  const lowerNames = matcherNames.map((each) => each.toLowerCase())
  const nearest = nearestWord(written.toLowerCase(), lowerNames)
  const name = formerNames[written.toLowerCase()] ?? matcherNames.find((each) => each.toLowerCase() === nearest)
  const reason = 'is no matcher of Traefik 3'
  return name ? { reason, meant: matcherOf(name, ...values) } : { reason: `${reason}. Use ${matcherNames.join(', ')}` }
}

function hostFault(host: string): MatcherFault | undefined {
  if (/[,\s]/.test(host)) {
    const operands = (host.match(/[^,\s]+/g) ?? ['']).map((each) => matcherOf('Host', each))
    return { reason: 'matches no request; expected one name', meant: { kind: 'or', operands } }
  }
  const [, name = host, path = ''] = /^(?:\w+:\/\/)?([^/:]+)(?::\d+)?(\/.*?)?\/?$/.exec(host) ?? []
  if (name !== host) {
    const operands = [matcherOf('Host', name), ...(path.length > 1 ? [matcherOf('PathPrefix', path)] : [])]
    const reason = 'matches no request; expected a name without a scheme, a port or a path'
    return { reason, meant: operands.length > 1 ? { kind: 'and', operands } : operands[0], isAccepted: true }
  }
  if (isAscii(host)) return undefined
  const punycode = domainToASCII(host)
  return { reason: 'is not ASCII; expected Punycode', meant: punycode ? matcherOf('Host', punycode) : undefined }
}

function pathFault(name: string, path: string): MatcherFault | undefined {
  if (!path.startsWith('/')) return { reason: 'lacks the leading slash', meant: matcherOf(name, `/${path}`) }
  if (!placeholder.test(path)) return undefined
  const pattern = `^${patternOf(path, '[^/]+')}${name === 'Path' ? '$' : ''}`
  return { reason: 'is the syntax of Traefik 2', meant: matcherOf('PathRegexp', pattern) }
}

/** The regular expression for a template of Traefik 2. @param anyPart the pattern of a placeholder that has only a name */
const patternOf = (template: string, anyPart: string): string =>
  template
    .split(placeholder)
    .map((part: string | undefined = anyPart, at) =>
      at % 2 === 0 ? escaped(part) : part.includes('|') ? `(${part})` : part,
    )
    .join('')

/** `RegExp.escape` would also escape the first letter and each hyphen. */
const escaped = (text: string): string => text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')

const isAscii = (text: string): boolean => /^\p{ASCII}*$/u.test(text)

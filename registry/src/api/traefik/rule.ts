/**
 * The syntax of the rules of Traefik's routers, such as Host(`example.com`) && !PathPrefix(`/admin`). The parser knows no matcher, so a
 * rule that parses may still be one that Traefik rejects. Pure.
 */

export type Rule = Matcher | { kind: 'not'; operand: Rule } | { kind: 'and' | 'or'; operands: Rule[] }

export interface Matcher {
  kind: 'matcher'
  /** As written. Traefik also accepts `host` and `HOST`. */
  name: string
  /** Without the quotes. */
  values: string[]
}

export class RuleSyntaxError extends Error {}

const tokenPattern = /`[^`]*`|"(?:[^"\\\n]|\\.)*"|&&|\|\||\w+|\S/gu
/** Any client of the catalog can write a rule, and must not exhaust the stack of an agent. */
const depthMax = 50

/** @throws RuleSyntaxError */
export function parseRule(text: string): Rule {
  const tokens = (text.match(tokenPattern) ?? []).reverse()
  const rule = readList(tokens, 'or', 0)
  if (tokens.length > 0) throw unexpected(tokens, '&& or ||')
  return rule
}

export function ruleText(rule: Rule): string {
  if (rule.kind === 'matcher') return `${rule.name}(${rule.values.map(quoted).join(', ')})`
  const operandText = (operand: Rule): string => {
    const isLooser = operand.kind === 'or' || (operand.kind === 'and' && rule.kind === 'not')
    return isLooser ? `(${ruleText(operand)})` : ruleText(operand)
  }
  if (rule.kind === 'not') return `!${operandText(rule.operand)}`
  return rule.operands.map(operandText).join(rule.kind === 'and' ? ' && ' : ' || ')
}

const quoted = (value: string): string => (value.includes('`') ? JSON.stringify(value) : `\`${value}\``)

/** @param tokens the remaining tokens, with the next token last */
function readList(tokens: string[], kind: 'and' | 'or', depth: number): Rule {
  const operands: Rule[] = []
  do operands.push(kind === 'or' ? readList(tokens, 'and', depth) : readOperand(tokens, depth))
  while (accept(tokens, kind === 'or' ? '||' : '&&'))
  return operands.length === 1 ? (operands[0] as Rule) : { kind, operands }
}

function readOperand(tokens: string[], depth: number): Rule {
  if (depth > depthMax) throw new RuleSyntaxError(`expected at most ${depthMax} levels of parentheses`)
  if (accept(tokens, '!')) return { kind: 'not', operand: readOperand(tokens, depth + 1) }
  if (!accept(tokens, '(')) return readMatcher(tokens)
  const rule = readList(tokens, 'or', depth + 1)
  expect(tokens, ')')
  return rule
}

function readMatcher(tokens: string[]): Matcher {
  if (!/^[a-z]\w*$/i.test(tokens.at(-1) ?? '')) throw unexpected(tokens, 'a matcher such as Host')
  const name = tokens.pop() as string
  const values: string[] = []
  expect(tokens, '(')
  while (!accept(tokens, ')')) {
    values.push(readValue(tokens))
    if (tokens.at(-1) !== ')' && !accept(tokens, ',')) throw unexpected(tokens, ')')
  }
  return { kind: 'matcher', name, values }
}

function readValue(tokens: string[]): string {
  const [, quote, value = ''] = /^([`"])(.*)\1$/s.exec(tokens.at(-1) ?? '') ?? []
  if (quote === undefined) throw unexpected(tokens, 'a value in backticks')
  tokens.pop()
  return quote === '`' ? value : value.replace(/\\(["\\])/g, '$1')
}

function accept(tokens: string[], token: string): boolean {
  if (tokens.at(-1) !== token) return false
  tokens.pop()
  return true
}

function expect(tokens: string[], token: string): void {
  if (!accept(tokens, token)) throw unexpected(tokens, token)
}

const unexpected = (tokens: readonly string[], expected: string): RuleSyntaxError =>
  new RuleSyntaxError(`expected ${expected}, but found ${tokens.at(-1) ?? 'the end of the rule'}`)

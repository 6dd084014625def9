/**
 * Go's text/template: all its actions, and the built-in functions that are useful for tags. Pure. Throws `BadTemplate` for mistakes,
 * both while parsing and while rendering.
 */
import { builtins } from './template-functions.ts'
import { type Token, tokenize } from './template-tokens.ts'
import { BadTemplate, isTruthy, type TemplateFunction, type Value, valueText } from './template-values.ts'

/** @throws BadTemplate */
export type Template = (data: Value) => string

type Expression =
  | { kind: 'constant'; value: Value }
  | { kind: 'dot' }
  | { kind: 'variable'; name: string }
  | { kind: 'field'; of: Expression; name: string }
  | { kind: 'call'; name: string; of: TemplateFunction; args: Expression[] }
  /** The value of `from` becomes the last argument of the call `into`. */
  | { kind: 'pipe'; from: Expression; into: Expression }

interface Pipeline {
  /** The declared variables: none, one, or for `range` the key and the element. */
  variables: string[]
  declares: boolean
  value: Expression
}

type Node =
  | { kind: 'text'; text: string }
  | { kind: 'print'; pipeline: Pipeline }
  | { kind: 'if' | 'with' | 'range'; pipeline: Pipeline; body: Node[]; otherwise: Node[] }
  | { kind: 'break' | 'continue' }
  /** Renders a template defined in the same text, with the value as its dot. */
  | { kind: 'template'; name: string; dot: Expression }

/** @param functions in addition to Go's built-in ones. @throws BadTemplate when the text is no valid template */
export function parseTemplate(text: string, functions: Readonly<Record<string, TemplateFunction>> = {}): Template {
  const parser = new Parser(text, { ...builtins, ...functions })
  const nodes = parser.nodes()
  return (data) => {
    const out: string[] = []
    render(nodes, rootScope(data, parser.templates), out)
    return out.join('')
  }
}

class Parser {
  readonly #parts: (string | Token[])[]
  readonly #functions: Readonly<Record<string, TemplateFunction>>
  /** Templates that the text defines, by name. */
  readonly templates = new Map<string, Node[]>()
  #at = 0
  #tokens: Token[] = []

  constructor(text: string, functions: Readonly<Record<string, TemplateFunction>>) {
    this.#parts = tokenize(text)
    this.#functions = functions
  }

  nodes(): Node[] {
    const { nodes, end } = this.#parseUntilEnd()
    if (end !== undefined) throw new BadTemplate(`unexpected {{${end}}}`)
    return nodes
  }

  /** Parses up to an `else` or `end`; the rest of that action's tokens is left to the caller. */
  #parseUntilEnd(): { nodes: Node[]; end: 'else' | 'end' | undefined } {
    const nodes: Node[] = []
    for (;;) {
      const part = this.#parts[this.#at++]
      if (part === undefined) return { nodes, end: undefined }
      if (typeof part === 'string') {
        nodes.push({ kind: 'text', text: part })
        continue
      }
      this.#tokens = part
      const first = part[0]
      const word = first?.kind === 'word' ? first.text : ''
      switch (word) {
        case 'else':
        case 'end':
          part.shift()
          return { nodes, end: word }
        case 'if':
        case 'with':
        case 'range':
          part.shift()
          nodes.push(this.#block(word))
          break
        case 'break':
        case 'continue':
          part.shift()
          nodes.push({ kind: word })
          break
        case 'define':
          part.shift()
          this.#define(this.#name(word), word)
          break
        case 'template': {
          part.shift()
          const name = this.#name(word)
          const dot: Expression = part.length > 0 ? this.#piped() : { kind: 'constant', value: undefined }
          nodes.push({ kind: 'template', name, dot })
          break
        }
        case 'block': {
          part.shift()
          const name = this.#name(word)
          nodes.push({ kind: 'template', name, dot: this.#piped() })
          this.#define(name, word)
          break
        }
        default:
          // A comment is an action without tokens.
          if (first !== undefined) nodes.push({ kind: 'print', pipeline: this.#pipeline() })
      }
      this.#expectEnd()
    }
  }

  #name(word: string): string {
    const token = this.#tokens.shift()
    if (token?.kind === 'constant' && typeof token.value === 'string') return token.value
    throw new BadTemplate(`{{${word}}} needs a name in quotes`)
  }

  #define(name: string, word: string): void {
    this.#expectEnd()
    const { nodes, end } = this.#parseUntilEnd()
    if (end !== 'end') throw new BadTemplate(`{{${word} "${name}"}} has no {{end}}`)
    this.templates.set(name, nodes)
  }

  #block(kind: 'if' | 'with' | 'range'): Node {
    const pipeline = this.#pipeline()
    this.#expectEnd()
    const { nodes: body, end } = this.#parseUntilEnd()
    if (end === undefined) throw new BadTemplate(`{{${kind}}} has no {{end}}`)
    if (end === 'end') return { kind, pipeline, body, otherwise: [] }
    const next = this.#tokens[0]
    if (next?.kind === 'word' && (next.text === 'if' || next.text === 'with')) {
      // `{{else if}}` shares the `{{end}}` of the outer `if`.
      this.#tokens.shift()
      return { kind, pipeline, body, otherwise: [this.#block(next.text)] }
    }
    this.#expectEnd()
    const { nodes: otherwise, end: last } = this.#parseUntilEnd()
    if (last !== 'end') throw new BadTemplate(`{{${kind}}} has no {{end}} after {{else}}`)
    return { kind, pipeline, body, otherwise }
  }

  #expectEnd(): void {
    const [left] = this.#tokens
    if (left !== undefined) throw new BadTemplate(`unexpected "${left.text}" in an action`)
  }

  #pipeline(): Pipeline {
    const variables: string[] = []
    let declares = false
    const sign = this.#tokens.findIndex(({ kind }) => kind === 'assign')
    if (sign !== -1) {
      declares = this.#tokens[sign]?.text === ':='
      for (const { kind, text } of this.#tokens.splice(0, sign + 1)) {
        if (kind === 'variable') variables.push(text)
        else if (kind !== 'comma' && kind !== 'assign') throw new BadTemplate(`cannot assign to "${text}"`)
      }
    }
    return { variables, declares, value: this.#piped() }
  }

  #piped(): Expression {
    let value = this.#command()
    while (this.#tokens[0]?.kind === 'pipe') {
      this.#tokens.shift()
      const into = this.#command()
      if (into.kind !== 'call') throw new BadTemplate('only a function can follow |')
      value = { kind: 'pipe', from: value, into }
    }
    return value
  }

  /** A function with its arguments, or one operand. */
  #command(): Expression {
    const [first] = this.#tokens
    if (first?.kind !== 'word' || isConstant(first.text)) return this.#operand()
    const call = this.#operand()
    if (call.kind !== 'call') return call
    while (this.#tokens.length > 0 && !['pipe', 'close'].includes(this.#tokens[0]?.kind ?? '')) {
      call.args.push(this.#operand())
    }
    return call
  }

  #operand(): Expression {
    let operand = this.#term()
    for (let next = this.#tokens[0]; next?.kind === 'field' && !next.spaced; next = this.#tokens[0]) {
      this.#tokens.shift()
      operand = { kind: 'field', of: operand, name: next.text }
    }
    return operand
  }

  #term(): Expression {
    const token = this.#tokens.shift()
    switch (token?.kind) {
      case 'constant':
        return { kind: 'constant', value: token.value }
      case 'dot':
        return { kind: 'dot' }
      case 'field':
        return { kind: 'field', of: { kind: 'dot' }, name: token.text }
      case 'variable':
        return { kind: 'variable', name: token.text }
      case 'open': {
        const inner = this.#piped()
        if (this.#tokens.shift()?.kind !== 'close') throw new BadTemplate('a parenthesis is not closed')
        return inner
      }
      case 'word': {
        const { text } = token
        if (isConstant(text)) return { kind: 'constant', value: text === 'nil' ? null : text === 'true' }
        const of = Object.hasOwn(this.#functions, text) ? this.#functions[text] : undefined
        if (of === undefined) throw new BadTemplate(`function "${text}" not defined`)
        return { kind: 'call', name: text, of, args: [] }
      }
      default:
        throw new BadTemplate(token === undefined ? 'a value is missing' : `unexpected "${token.text}" in an action`)
    }
  }
}

function isConstant(word: string): boolean {
  return word === 'true' || word === 'false' || word === 'nil'
}

/** Limit of nested templates; also stops infinite recursion. */
const depthMax = 100

interface Scope {
  templates: ReadonlyMap<string, Node[]>
  /** Number of enclosing templates. */
  depth: number
  dot: Value
  /** Variables are held by reference, so that an assignment inside a block is visible after it. */
  variables: Map<string, { value: Value }>
}

function rootScope(dot: Value, templates: Scope['templates'], depth = 0): Scope {
  return { templates, depth, dot, variables: new Map([['$', { value: dot }]]) }
}

/** @returns the `break` or `continue` that ended the nodes early, for the enclosing `range` */
function render(nodes: readonly Node[], scope: Scope, out: string[]): 'break' | 'continue' | undefined {
  for (const node of nodes) {
    switch (node.kind) {
      case 'text':
        out.push(node.text)
        break
      case 'print': {
        const value = evaluate(node.pipeline.value, scope)
        if (node.pipeline.variables.length === 0) out.push(valueText(value))
        else assign(node.pipeline, [value], scope)
        break
      }
      case 'break':
      case 'continue':
        return node.kind
      case 'template': {
        const { templates, depth } = scope
        const body = templates.get(node.name)
        if (body === undefined) throw new BadTemplate(`template "${node.name}" not defined`)
        if (depth === depthMax)
          throw new BadTemplate(`template "${node.name}" is nested more than ${depthMax} levels deep`)
        render(body, rootScope(evaluate(node.dot, scope), templates, depth + 1), out)
        break
      }
      default: {
        const jump = node.kind === 'range' ? renderRange(node, scope, out) : renderConditional(node, scope, out)
        if (jump !== undefined) return jump
      }
    }
  }
  return undefined
}

type Block = Extract<Node, { body: Node[] }>

function renderConditional(
  { kind, pipeline, body, otherwise }: Block,
  outer: Scope,
  out: string[],
): ReturnType<typeof render> {
  const value = evaluate(pipeline.value, outer)
  const scope = childScope(outer)
  assign(pipeline, [value], scope)
  if (!isTruthy(value)) return render(otherwise, scope, out)
  return render(body, kind === 'with' ? { ...scope, dot: value } : scope, out)
}

function renderRange({ pipeline, body, otherwise }: Block, outer: Scope, out: string[]): undefined {
  const entries = entriesOf(evaluate(pipeline.value, outer))
  if (entries.length === 0) render(otherwise, childScope(outer), out)
  for (const [key, dot] of entries) {
    const scope = { ...childScope(outer), dot }
    assign(pipeline, pipeline.variables.length > 1 ? [key, dot] : [dot], scope)
    if (render(body, scope, out) === 'break') break
  }
}

/** Maps are sorted by key, like in Go's `range`. */
function entriesOf(value: Value): [Value, Value][] {
  if (value === null || value === undefined) return []
  if (Array.isArray(value)) return value.map((item: Value, index) => [index, item])
  if (value instanceof Map) return [...value].sort(([one], [other]) => (one < other ? -1 : 1))
  throw new BadTemplate(`range cannot iterate over ${valueText(value)}`)
}

function childScope(scope: Scope): Scope {
  return { ...scope, variables: new Map(scope.variables) }
}

function assign({ variables, declares }: Pipeline, values: Value[], scope: Scope): void {
  variables.forEach((name, index) => {
    const value = values[index]
    const known = scope.variables.get(name)
    if (declares) scope.variables.set(name, { value })
    else if (known !== undefined) known.value = value
    else throw new BadTemplate(`undefined variable "${name}"`)
  })
}

/** @param piped the last argument of a call after `|` */
function evaluate(expression: Expression, scope: Scope, ...piped: Value[]): Value {
  switch (expression.kind) {
    case 'constant':
      return expression.value
    case 'dot':
      return scope.dot
    case 'variable': {
      const variable = scope.variables.get(expression.name)
      if (variable === undefined) throw new BadTemplate(`undefined variable "${expression.name}"`)
      return variable.value
    }
    case 'field':
      return fieldOf(evaluate(expression.of, scope), expression.name)
    case 'pipe':
      return evaluate(expression.into, scope, evaluate(expression.from, scope))
    case 'call': {
      const args = [...expression.args.map((each) => evaluate(each, scope)), ...piped]
      try {
        return expression.of(...args)
      } catch (error) {
        throw new BadTemplate(`${expression.name}: ${(error as Error).message}`, { cause: error })
      }
    }
    default:
      return expression satisfies never
  }
}

/** Ignores case: Go's field names (`ID`, `HostIP`) differ from those of the inspect response (`Id`, `HostIp`). */
function fieldOf(value: Value, name: string): Value {
  if (value instanceof Map) return value.get(name)
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
    const key = Object.keys(value).find((each) => each.toLowerCase() === name.toLowerCase())
    if (key !== undefined) return (value as Readonly<Record<string, Value>>)[key]
  }
  throw new BadTemplate(`there is no field ${name} in ${valueText(value).slice(0, 40)}`)
}

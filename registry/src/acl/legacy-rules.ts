/**
 * Translates rules from before Consul 1.4, where `key "app/"` covered all names that begin with `app/`: today that is
 * `key_prefix "app/"`. The layout is the one of HashiCorp's formatter; comments stay.
 */
import type { HclObject, HclValue } from '../formats/hcl.ts'
import { isBlocks, parsePolicy } from './policy-rules.ts'

const namedResources = ['agent', 'event', 'key', 'node', 'query', 'service', 'session']
const translatedKind = (kind: string) => (namedResources.includes(kind) ? `${kind}_prefix` : kind)

/** @throws BadRequest for text that is neither HCL nor JSON */
export function translatedRules(text: string): string {
  const { members, isJson } = parsePolicy(text, 'Failed to parse rules')
  const { items, comments } = new Layout(isJson ? asBlocks(members) : text).items()
  for (const item of items) item.head = item.head.replace(/^\w+/, translatedKind)
  return linesOf(items, comments, true).join('\n')
}

/** JSON becomes HCL, as in Consul. */
function asBlocks(members: HclObject): string {
  const lines = Object.entries(members).flatMap(([kind, value]) =>
    isBlocks(value)
      ? value.flatMap((block) =>
          Object.entries(block).map(([name, body]) => `${kind} ${JSON.stringify(name)} ${valueText(body)}`),
        )
      : [`${JSON.stringify(kind)} = ${valueText(value)}`],
  )
  return lines.join('\n')
}

function valueText(value: HclValue): string {
  if (isBlocks(value) && value.length > 0) return value.map(valueText).join(' ')
  if (Array.isArray(value)) return `[${value.map(valueText).join(', ')}]`
  if (typeof value !== 'object') return JSON.stringify(value)
  const members = Object.entries(value).map(([name, member]) => `${name} = ${valueText(member)}`)
  return `{\n${members.join('\n')}\n}`
}

/** `key "a" { … }` or `policy = "read"`. */
interface Item {
  /** The comments on the lines before the item. */
  comments: string[]
  /** The text up to `{` or `=`. */
  head: string
  value: string | { items: Item[]; comments: string[] }
  /** The comment after the item, on the same line. */
  remark: string
  line: number
  lastLine: number
}

interface Token {
  text: string
  line: number
  lastLine: number
}

const tokenForms =
  /#[^\n]*|\/\/[^\n]*|\/\*[\s\S]*?\*\/|<<-?(\w+)\n[\s\S]*?\n[ \t]*\1(?=\n|$)|"(?:\\.|[^"\\])*"|[{}[\]=,]|[^\s{}[\]=,"#]+/g
const isComment = ({ text }: Token) => /^(#|\/\/|\/\*)/.test(text)

/** Reads text that is known to be HCL. */
class Layout {
  readonly #tokens: Token[]
  #at = 0

  constructor(text: string) {
    let [line, read] = [1, 0]
    this.#tokens = [...text.replaceAll('\r\n', '\n').matchAll(tokenForms)].map(({ 0: token, index, input }) => {
      line += input.slice(read, index).split('\n').length - 1
      read = index
      return { text: token, line, lastLine: line + token.split('\n').length - 1 }
    })
  }

  /** Reads to the end of the object or the text. `comments` are those after the last item. */
  items(): { items: Item[]; comments: string[] } {
    const items: Item[] = []
    let comments: string[] = []
    for (let token = this.#next(); token !== undefined && token.text !== '}'; token = this.#next()) {
      const before = items.at(-1)
      if (token.text === ',') continue
      if (!isComment(token)) {
        items.push(this.#item(token, comments))
        comments = []
      } else if (before?.lastLine === token.line && comments.length === 0) before.remark = ` ${token.text}`
      else comments.push(token.text)
    }
    return { items, comments }
  }

  #next(): Token | undefined {
    return this.#tokens[this.#at++]
  }

  #item(first: Token, comments: string[]): Item {
    const head = [first.text]
    let token = this.#next()
    for (; token !== undefined && !['=', '{'].includes(token.text); token = this.#next()) head.push(token.text)
    const isBlock = token?.text === '{' || this.#tokens[this.#at]?.text === '{'
    if (isBlock && token?.text === '=') this.#at++
    const value = isBlock ? this.items() : this.#value()
    const lastLine = this.#tokens[this.#at - 1]?.lastLine ?? first.line
    return { comments, head: head.join(' '), value, remark: '', line: first.line, lastLine }
  }

  /** Reads one token, or a list verbatim. */
  #value(): string {
    const { text = '' } = this.#next() ?? {}
    if (text !== '[') return text
    const elements: string[] = []
    for (let token = this.#next(); token !== undefined && token.text !== ']'; token = this.#next()) {
      if (token.text !== ',') elements.push(token.text)
    }
    return `[${elements.join(', ')}]`
  }
}

function linesOf(items: readonly Item[], last: readonly string[], isOutermost: boolean): string[] {
  const lines: string[] = []
  /** Attributes on lines that follow each other stand together, with their values in a column. */
  const isTogether = (one: Item | undefined, other: Item | undefined) =>
    !isOutermost &&
    one?.lastLine === (other?.line ?? 0) - 1 &&
    [one, other].every((item) => typeof item?.value === 'string') &&
    other?.comments.length === 0
  for (const [at, item] of items.entries()) {
    if (at > 0 && !isTogether(items[at - 1], item)) lines.push('')
    lines.push(...item.comments)
    if (typeof item.value !== 'string') {
      const inner = linesOf(item.value.items, item.value.comments, false).map((line) =>
        line === '' ? '' : `  ${line}`,
      )
      lines.push(
        ...(inner.length === 0 ? [`${item.head} {}${item.remark}`] : [`${item.head} {`, ...inner, `}${item.remark}`]),
      )
      continue
    }
    let [first, end] = [at, at]
    while (isTogether(items[first - 1], items[first])) first--
    while (isTogether(items[end], items[end + 1])) end++
    const width = Math.max(...items.slice(first, end + 1).map(({ head }) => head.length))
    lines.push(`${item.head.padEnd(width)} = ${item.value}${item.remark}`)
  }
  if (last.length > 0 && items.length > 0) lines.push('')
  return [...lines, ...last]
}

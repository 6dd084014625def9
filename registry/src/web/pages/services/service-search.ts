/**
 * The search of the page Services. Words are looked for in names and tags; `tag:v1`, `host:host1` and `meta.color:blue` ask for
 * exactly that, or for a beginning with `*` at the end. `a|b` is one or the other, `"a b"` one word with a blank. All words have to
 * be true of the same instance. Case makes no difference.
 */
import type { Node, Service } from '../../../model.ts'

type Matches = (instance: { node: Pick<Node, 'name'>; service: Pick<Service, 'name' | 'tags' | 'meta'> }) => boolean

/** Undefined for an empty search. */
export function instanceFilter(text: string): Matches | undefined {
  const words = text.match(/(?:[^\s"]|"[^"]*"?)+/g) ?? []
  if (words.length === 0) return undefined
  const filters = words.map((word) => filterOf(word.replaceAll('"', '').toLowerCase()))
  return (instance) => filters.every((matches) => matches(instance))
}

function filterOf(word: string): Matches {
  const [, field = '', value = ''] = /^(tag|host|node|meta\.[^:]+):(.*)$/s.exec(word) ?? []
  if (field === '') {
    const parts = word.split('|').filter((part) => part !== '')
    const isIn = (text: string) => parts.some((part) => text.toLowerCase().includes(part))
    return ({ service }) => isIn(service.name) || service.tags.some(isIn)
  }
  const values = value.split('|')
  const isOne = (text: string) => values.some((wanted) => isLike(text.toLowerCase(), wanted))
  if (field === 'tag') return ({ service }) => service.tags.some(isOne)
  if (field === 'host' || field === 'node') return ({ node }) => isOne(node.name)
  const wantedKey = field.slice('meta.'.length)
  return ({ service }) =>
    Object.entries(service.meta ?? {}).some(([key, each]) => key.toLowerCase() === wantedKey && isOne(each))
}

function isLike(text: string, wanted: string): boolean {
  return wanted.endsWith('*') ? text.startsWith(wanted.slice(0, -1)) : text === wanted
}

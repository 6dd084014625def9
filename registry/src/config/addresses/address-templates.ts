/**
 * Address templates of HashiCorp's go-sockaddr, as in Consul: `{{ GetPrivateIP }}`,
 * `{{ GetAllInterfaces | include "name" "^eth" | attr "address" }}`. Supports the calls, pipes and parentheses of Go's
 * templates, but no conditions, loops or variables.
 */
import { BadRequest } from '../../errors.ts'
import {
  attribute,
  filterBy,
  isForwardable,
  isPrivate,
  isSame,
  isSpecial,
  networksByRfc,
  offsetBy,
  sortedBy,
  within,
} from './address-filters.ts'
import type { HostAddress } from './host-addresses.ts'

/**
 * Replaces every template in the text with its result, '' when it finds nothing.
 * @param missed gets the templates that find nothing
 * @throws BadRequest for an invalid template
 */
export function expandTemplates(text: string, addresses: readonly HostAddress[], missed: string[] = []): string {
  return text.replaceAll(template, (whole, action: string) => {
    const found = resultOf(action, [...addresses])
    if (found.trim() === '') missed.push(whole)
    return found
  })
}

/** Quoted strings in a template may contain braces. */
const template = /\{\{-?((?:"(?:[^"\\]|\\.)*"|`[^`]*`|[^"`{}])*?)-?\}\}/g

type Value = string | number | HostAddress[]
type Kind = 'text' | 'number' | 'addresses'

interface Call {
  takes: readonly Kind[]
  act(given: Value[], all: HostAddress[]): Value
}

function resultOf(action: string, all: HostAddress[]): string {
  const words = action.match(/"(?:[^"\\]|\\.)*"|`[^`]*`|[-+]?\d+|\w+|\S/g) ?? []
  let at = 0
  const value = (): Value | undefined => {
    const word = words[at] ?? ''
    if (word === '(') {
      at++
      const inner = pipeline()
      if (words[at++] !== ')') throw new BadRequest('expected ")"')
      return inner
    }
    const literal = literalOf(word, all)
    if (literal !== undefined) at++
    return literal
  }
  const command = (piped: Value | undefined): Value => {
    const name = words[at] ?? 'the end'
    const call = calls.get(name)
    const first = call === undefined ? value() : undefined
    if (first !== undefined && piped === undefined) return first
    if (call === undefined) {
      throw new BadRequest(`expected one of ${[...calls.keys()].join(', ')}, received ${JSON.stringify(name)}`)
    }
    at++
    const given: Value[] = []
    for (let next = value(); next !== undefined; next = value()) given.push(next)
    if (piped !== undefined) given.push(piped)
    const kinds = given.map(kindOf)
    if (kinds.join() !== call.takes.join()) {
      throw new BadRequest(
        `${name} takes ${call.takes.join(', ') || 'nothing'}, received ${kinds.join(', ') || 'nothing'}`,
      )
    }
    return call.act(given, all)
  }
  const pipeline = (): Value => {
    let result = command(undefined)
    while (words[at] === '|') {
      at++
      result = command(result)
    }
    return result
  }
  const result = pipeline()
  if (at < words.length) throw new BadRequest(`expected "|" or the end, received ${JSON.stringify(words[at])}`)
  if (Array.isArray(result))
    throw new BadRequest('the template returns interfaces, not an address; append | attr "address"')
  return String(result)
}

function literalOf(word: string, all: HostAddress[]): Value | undefined {
  if (word === '.') return all
  if (/^`/.test(word)) return word.slice(1, -1)
  if (/^"./.test(word)) return word.slice(1, -1).replaceAll(/\\(.)/g, '$1')
  return /^[-+]?\d+$/.test(word) ? Number(word) : undefined
}

const kindOf = (value: Value): Kind =>
  Array.isArray(value) ? 'addresses' : typeof value === 'string' ? 'text' : 'number'

const source = (act: (all: HostAddress[]) => Value): Call => ({ takes: [], act: (_, all) => act(all) })
const named = (act: (name: string, all: HostAddress[]) => Value): Call => ({
  takes: ['text'],
  act: ([name], all) => act(name as string, all),
})
/** The piped list is the last argument. */
const filter =
  (...takes: Kind[]) =>
  (act: (found: HostAddress[], one: never, other: never) => Value): Call => ({
    takes: [...takes, 'addresses'],
    act: (given) => act(given.at(-1) as HostAddress[], given[0] as never, given[1] as never),
  })

const calls = new Map<string, Call>([
  ['GetPrivateIP', source((all) => addressIn(sortedBy('default,type', all.filter(isPrivate))))],
  ['GetPrivateIPs', source((all) => addressesIn(sortedBy('type,size', all.filter(isPrivate))))],
  ['GetPublicIP', source((all) => addressIn(sortedBy('default,type', publicOf(all))))],
  ['GetPublicIPs', source((all) => addressesIn(sortedBy('type,size', publicOf(all))))],
  ['GetInterfaceIP', named((name, all) => addressIn(sortedBy('type', reachable(ofInterface(name, all)))))],
  ['GetInterfaceIPs', named((name, all) => addressesIn(sortedBy('type,size', ofInterface(name, all))))],
  ['GetAllInterfaces', source((all) => all)],
  ['GetDefaultInterfaces', source((all) => all.filter(({ isDefault }) => isDefault))],
  ['GetPrivateInterfaces', source((all) => sortedBy('default,type,size', all.filter(isPrivate)))],
  ['GetPublicInterfaces', source((all) => sortedBy('default,type,size', publicOf(all)))],
  ['include', filter('text', 'text')((found, by: string, value: string) => found.filter(filterBy(by, value)))],
  [
    'exclude',
    filter(
      'text',
      'text',
    )((found, by: string, value: string) => {
      const chosen = filterBy(by, value)
      return found.filter((at) => !chosen(at))
    }),
  ],
  ['sort', filter('text')((found, by: string) => sortedBy(by, found))],
  [
    'unique',
    filter('text')((found, by: string) => found.filter((at, nth) => nth === 0 || !isSame(by, at, found[nth - 1]!))),
  ],
  ['limit', filter('number')((found, most: number) => found.slice(0, Math.max(0, most)))],
  ['offset', filter('number')((found, from: number) => found.slice(from))],
  ['attr', filter('text')((found, name: string) => (found[0] === undefined ? '' : attribute(name, found[0])))],
  [
    'join',
    filter(
      'text',
      'text',
    )((found, name: string, between: string) => found.map((at) => attribute(name, at)).join(between)),
  ],
  ['math', filter('text', 'text')((found, by: string, value: string) => found.map((at) => offsetBy(by, value, at)))],
])

const addressIn = ([first]: HostAddress[]) => first?.address ?? ''
const addressesIn = (found: HostAddress[]) => found.map(({ address }) => address).join(' ')

/** The addresses of an interface by exact name; failing that, by the name as a pattern, which Consul always does. */
function ofInterface(name: string, all: HostAddress[]): HostAddress[] {
  const exactly = all.filter((at) => at.interface === name)
  return exactly.length > 0 ? exactly : all.filter(filterBy('name', name))
}

/** Forwardable addresses; without any, as on loopback or a host without DHCP, all but fe80:. */
function reachable(found: HostAddress[]): HostAddress[] {
  const best = found.filter(isForwardable)
  return best.length > 0 ? best : found.filter(({ address }) => !address.startsWith('fe80:'))
}

/** Public addresses; without any, those reserved for tests and documentation, which test networks use. */
function publicOf(all: HostAddress[]): HostAddress[] {
  const found = all.filter((at) => isForwardable(at) && !isSpecial(at))
  return found.length > 0
    ? found
    : all.filter(within([...networksByRfc['2544']!, ...networksByRfc['5737']!, '2001:db8::/32']))
}

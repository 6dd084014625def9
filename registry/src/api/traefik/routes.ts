/** The host names and paths that a router of Traefik serves, and how the routes of two routers get in each other's way. Pure. */
import { BadPattern, compilePattern, type Pattern, PatternTooCostly } from '../../formats/pattern.ts'
import { settingOf, type TraefikElement } from './labels.ts'
import { type Matcher, parseRule, type Rule, RuleSyntaxError, ruleText } from './rule.ts'

/** One alternative of a rule that names a host. */
export interface Route {
  /** The conditions of this alternative, as a rule. */
  rule: string
  /** In lower case, unless the host is a pattern. */
  host: string
  /** `host` is a regular expression, or has a wildcard. */
  isPattern: boolean
  /** '' for all paths. A regular expression follows a `~`. */
  path: string
  /** A TCP router takes the whole connection, whatever its paths are. */
  isTcp: boolean
  priority: number
  entryPoints: string[]
}

/**
 * - `same`: both routes have the same host name and path.
 * - `outranks`: the first route is the broader route, but its priority lets it take the requests of the second route.
 * - `outranked`: the reverse.
 */
export type Overlap = 'same' | 'outranks' | 'outranked'

type Patterns = Map<string, Pattern>

/** Each `&&` multiplies the alternatives, and any client of the catalog can write a rule. */
const alternativesMax = 1000

/** Empty if Traefik cannot read the rule. */
export function routesOf(router: TraefikElement): Route[] {
  // HTTP redirects to HTTPS, so both are one address for a visitor.
  const entryPoints = settingOf(router, 'entrypoints')
    .split(',')
    .map((name) => name.trim().replace(/^(|websecure|https?)$/, 'web'))
  return alternativesIn(settingOf(router, 'rule')).flatMap((conditions): Route[] => {
    const matchers = conditions.filter((each) => each.kind === 'matcher')
    const path = pathIn(matchers)
    const rule = ruleText({ kind: 'and', operands: conditions })
    const isTcp = router.protocol === 'tcp'
    return hostsIn(matchers).map((host) => ({ ...host, rule, path, isTcp, priority: priorityOf(router), entryPoints }))
  })
}

/** By default, and for the value 0, the priority is the length of the rule. */
export const priorityOf = (router: TraefikElement): number =>
  Number(settingOf(router, 'priority')) || Buffer.byteLength(settingOf(router, 'rule'))

/** The rule without the alternatives of these routes. Undefined if no alternative remains. */
export function ruleWithout(text: string, routes: readonly Route[]): string | undefined {
  const remaining = alternativesIn(text)
    .map((operands) => ruleText({ kind: 'and', operands }))
    .filter((alternative) => !routes.some(({ rule }) => rule === alternative))
  return remaining.length > 0 ? remaining.join(' || ') : undefined
}

/** @param patterns keeps the compiled patterns between many comparisons */
export function overlapOf(one: Route, other: Route, patterns: Patterns = new Map()): Overlap | undefined {
  if (!one.entryPoints.some((name) => other.entryPoints.includes(name))) return undefined
  if (one.host === other.host && (one.path === other.path || one.isTcp || other.isTcp)) return 'same'
  if (outranks(one, other, patterns)) return 'outranks'
  return outranks(other, one, patterns) ? 'outranked' : undefined
}

/** `shop.example.com/blog` */
export const routeText = ({ host, path }: Route): string => host + path.replace(/^~/, ' ')

function outranks(broad: Route, narrow: Route, patterns: Patterns): boolean {
  if (broad.priority < narrow.priority || broad.isTcp || narrow.isTcp || narrow.path.startsWith('~')) return false
  if (broad.host !== narrow.host && (narrow.isPattern || !broad.isPattern)) return false
  // A route for the home page alone takes only its own path.
  if (broad.path === '/') return false
  return matches(parseRule(broad.rule), narrow, patterns) === true
}

/** Whether the rule matches the shortest request for a route. Undefined if that depends on more than the host name and the path. */
function matches(rule: Rule, route: Route, patterns: Patterns): boolean | undefined {
  if (rule.kind === 'matcher') return matchesOne(rule, route, patterns)
  if (rule.kind === 'not') {
    const result = matches(rule.operand, route, patterns)
    return result === undefined ? undefined : !result
  }
  const results = rule.operands.map((each) => matches(each, route, patterns))
  const decisive = rule.kind === 'or'
  if (results.includes(decisive)) return decisive
  return results.includes(undefined) ? undefined : !decisive
}

function matchesOne({ name, values }: Matcher, route: Route, patterns: Patterns): boolean | undefined {
  const path = route.path || '/'
  switch (name.toLowerCase()) {
    case 'host':
      return values.some((value) => [route.host, route.host.replace(/^[^.]+/, '*')].includes(hostName(value)))
    case 'hostregexp':
      return values.some((value) => value === route.host || matchesPattern(value, route.host, patterns))
    case 'path':
      return values.includes(path)
    case 'pathprefix':
      return values.some((value) => path.startsWith(value))
    case 'pathregexp':
      return values.some((value) => matchesPattern(value, path, patterns))
    default:
      return undefined
  }
}

function matchesPattern(pattern: string, text: string, patterns: Patterns): boolean {
  try {
    return patterns.getOrInsertComputed(pattern, compilePattern).matches(text)
  } catch (error) {
    if (error instanceof BadPattern || error instanceof PatternTooCostly) return false
    throw error
  }
}

/** The rule as a list of alternatives, each with conditions that must all hold. */
function alternativesIn(text: string): Rule[][] {
  try {
    return alternativesOf(parseRule(text))
  } catch (error) {
    if (error instanceof RuleSyntaxError) return []
    throw error
  }
}

function alternativesOf(rule: Rule): Rule[][] {
  if (rule.kind === 'matcher' || rule.kind === 'not') return [[rule]]
  if (rule.kind === 'or') return rule.operands.flatMap(alternativesOf).slice(0, alternativesMax)
  let alternatives: Rule[][] = [[]]
  for (const choices of rule.operands.map(alternativesOf)) {
    const combined = alternatives.values().flatMap((first) => choices.map((second) => [...first, ...second]))
    alternatives = combined.take(alternativesMax).toArray()
  }
  return alternatives
}

const valuesOf = (matchers: readonly Matcher[], names: RegExp): string[] =>
  matchers.flatMap(({ name, values }) => (names.test(name) ? values : []))

const hostName = (value: string): string => value.toLowerCase().replace(/\.$/, '')

function hostsIn(matchers: readonly Matcher[]): Pick<Route, 'host' | 'isPattern'>[] {
  const names = valuesOf(matchers, /^host(sni)?$/i).filter((value) => value !== '*')
  if (names.length > 0) return names.map((name) => ({ host: hostName(name), isPattern: name.startsWith('*.') }))
  return valuesOf(matchers, /^host(sni)?regexp$/i).map((host) => ({ host, isPattern: true }))
}

function pathIn(matchers: readonly Matcher[]): string {
  const [exact] = valuesOf(matchers, /^path$/i)
  const [pattern] = valuesOf(matchers, /^pathregexp$/i)
  const [prefix = ''] = valuesOf(matchers, /^pathprefix$/i).sort((one, other) => other.length - one.length)
  return exact ?? (pattern === undefined ? prefix.replace(/^\/$/, '') : `~${pattern}`)
}

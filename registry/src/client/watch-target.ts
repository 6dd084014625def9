/**
 * Translates the parameters of a watch, as in Consul's command line and configuration files, to the request that reads
 * its target and to the value that Consul passes to handlers.
 */
import { emptyCheckDefinition } from '../api/check-types.ts'
import { BadRequest } from '../errors.ts'
import { agentPath } from './path.ts'

export interface WatchTarget {
  type: string
  path: string
  query: Record<string, string | boolean | readonly string[] | undefined>
  /** The value that marks a change: X-Consul-Index, the last event, or the content hash. */
  changeMarker: 'index' | 'event' | 'hash'
  /** @param answer undefined for a 404 */
  valueOf(answer: unknown): unknown
}

export type WatchParameters = Readonly<Record<string, unknown>>

interface WatchType {
  /** All parameters that this type of watch accepts. */
  parameterNames: readonly string[]
  target(
    read: ParameterReader,
  ): Omit<WatchTarget, 'type' | 'changeMarker'> & { changeMarker?: WatchTarget['changeMarker'] }
}

/** Typed access to the given parameters. */
interface ParameterReader {
  /** @param what the name in Consul's message; then the parameter is required */
  text(name: string, what?: string): string
  texts(name: string): string[]
  flag(name: string): boolean
}

/** Keys do not begin with a slash, but as in `kv get` a leading one is accepted. */
const keyPath = (key: string) => `/v1/kv/${encodeURIComponent(key.replace(/^\//, ''))}`

const unchanged = (answer: unknown) => answer ?? null

const watchTypes: Readonly<Record<string, WatchType>> = {
  key: {
    parameterNames: ['key'],
    target: ({ text }) => ({
      path: keyPath(text('key', 'key')),
      query: {},
      valueOf: (answer) => (answer === undefined ? null : pair((answer as object[])[0]!)),
    }),
  },
  keyprefix: {
    parameterNames: ['prefix'],
    target: ({ text }) => ({
      path: keyPath(text('prefix', 'prefix')),
      query: { recurse: true },
      valueOf: (answer) => (answer === undefined ? null : (answer as object[]).map(pair)),
    }),
  },
  services: {
    parameterNames: ['filter'],
    target: () => ({ path: '/v1/catalog/services', query: {}, valueOf: unchanged }),
  },
  nodes: { parameterNames: ['filter'], target: () => ({ path: '/v1/catalog/nodes', query: {}, valueOf: unchanged }) },
  service: {
    parameterNames: ['service', 'tag', 'passingonly', 'filter'],
    target: ({ text, texts, flag }) => ({
      path: `/v1/health/service/${encodeURIComponent(text('service', 'service'))}`,
      query: { tag: texts('tag'), passing: flag('passingonly') ? '1' : undefined },
      valueOf: (answer) =>
        (answer as { Checks: object[] }[]).map((entry) => ({ ...entry, Checks: entry.Checks.map(check) })),
    }),
  },
  checks: {
    parameterNames: ['service', 'state', 'filter'],
    target: ({ text }) => {
      const [service, state] = [text('service'), text('state')]
      if (service !== '' && state !== '') throw new BadRequest('Cannot specify service and state')
      return {
        path:
          service === ''
            ? `/v1/health/state/${encodeURIComponent(state || 'any')}`
            : `/v1/health/checks/${encodeURIComponent(service)}`,
        query: {},
        valueOf: (answer) => (answer as object[]).map(check),
      }
    },
  },
  event: {
    parameterNames: ['name'],
    target: ({ text }) => ({
      path: '/v1/event/list',
      query: { name: text('name') || undefined },
      changeMarker: 'event',
      valueOf: unchanged,
    }),
  },
  agent_service: {
    parameterNames: ['service_id'],
    target: ({ text }) => ({
      ...agentPath('/v1/agent/service/', text('service_id', 'service id')),
      changeMarker: 'hash',
      valueOf: unchanged,
    }),
  },
}

/**
 * @param parameters by Consul's names, `type` among them; '' counts as missing
 * @throws BadRequest, with Consul's message where Consul rejects it too
 */
export function watchTarget(parameters: WatchParameters): WatchTarget {
  const given = Object.entries(parameters).filter(([, value]) => value !== '' && value !== undefined && value !== null)
  const { type, ...rest } = Object.fromEntries(given)
  if (type === undefined) throw new BadRequest('Watch type must be specified')
  if (typeof type !== 'string' || !Object.hasOwn(watchTypes, type)) {
    throw new BadRequest(`Unsupported watch type: ${type}; expected one of ${Object.keys(watchTypes).join(', ')}`)
  }
  const { parameterNames, target } = watchTypes[type]!
  const unknown = Object.keys(rest).filter((name) => !parameterNames.includes(name))
  if (unknown.length > 0) throw new BadRequest(`Invalid parameters: [${unknown.join(' ')}]`)
  const read = parameterReader(rest)
  const found = target(read)
  const filter = read.text('filter')
  return { type, changeMarker: 'index', ...found, query: { ...found.query, ...(filter && { filter }) } }
}

function parameterReader(given: WatchParameters): ParameterReader {
  const wrong = (name: string, expected: string) =>
    new BadRequest(`${name}: expected ${expected}, received ${JSON.stringify(given[name])}`)
  return {
    text(name, what) {
      // As in Consul, a list of one is accepted for a single value.
      const value = Array.isArray(given[name]) && given[name].length === 1 ? given[name][0] : (given[name] ?? '')
      if (typeof value !== 'string') throw wrong(name, 'a string')
      if (value === '' && what !== undefined) throw new BadRequest(`Must specify a single ${what} to watch`)
      return value
    },
    texts(name) {
      const value = [given[name] ?? []].flat()
      if (!value.every((each) => typeof each === 'string')) throw wrong(name, 'a string or a list of strings')
      return value
    },
    flag(name) {
      const value = given[name] ?? false
      if (typeof value !== 'boolean') throw wrong(name, 'true or false')
      return value
    },
  }
}

/** Consul's watches include the session in each pair; '' when there is none. */
const pair = (given: object) => ({ Session: '', ...given })

/** Consul's watches also include the whole definition of a check, of which the catalog has little. */
const check = (given: { Definition?: object } & object) => ({
  ...given,
  Definition: { ...emptyCheckDefinition, ...given.Definition },
})

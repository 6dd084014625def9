/** `watches` in configuration files: the state to watch, and the program or URL that gets it. */

import { type WatchParameters, watchTarget } from '../client/watch-target.ts'
import { parseDuration } from '../formats/duration.ts'
import { normalizedName } from '../http/json/decode-json.ts'
import type { Millis } from '../model.ts'
import { type FieldShapes, type RawDefinition, validateFields } from './service-definitions.ts'

export interface WatchDefinition {
  /** The parameters for `watchTarget`. */
  parameters: WatchParameters
  datacenter: string
  token: string
  stale: boolean
  handler: WatchHandler
}

export type WatchHandler =
  | { kind: 'script'; args: string[] }
  | {
      kind: 'http'
      url: string
      method: string
      headers: Record<string, string[]>
      timeout: Millis
      tlsSkipVerify: boolean
    }

const httpFields: FieldShapes = {
  path: 'text',
  method: 'text',
  timeout: 'duration',
  header: 'headers',
  tlsskipverify: 'boolean',
}
/** The fields by normalized name. All other fields are parameters of the watch. */
const fields: FieldShapes = {
  datacenter: 'text',
  token: 'text',
  stale: 'boolean',
  handler: 'text',
  handlertype: 'text',
  args: 'words',
  httphandlerconfig: httpFields,
}

/** Skips invalid watches; `mistakes` names their position. */
export function readWatches(given: readonly RawDefinition[], errors: string[]): WatchDefinition[] {
  const watches: WatchDefinition[] = []
  for (const { path, key, value } of given) {
    if (key !== 'watches') continue
    const say = (what: string) => errors.push(`failed to parse ${path}: ${what}`)
    if (!Array.isArray(value)) {
      say(`watches: expected a list of objects, received ${JSON.stringify(value)}`)
      continue
    }
    for (const [nth, each] of value.entries()) {
      const where = `watches[${nth}]`
      const entries = Object.entries((each ?? {}) as object)
      const [ours, parameters] = [true, false].map((own) =>
        Object.fromEntries(entries.filter(([name]) => Object.hasOwn(fields, normalizedName(name)) === own)),
      ) as [Record<string, unknown>, WatchParameters]
      if (!validateFields(typeof each === 'object' ? ours : each, fields, where, say)) continue
      try {
        watchTarget(parameters)
        watches.push({ parameters, ...watchSettings(plain(ours)) })
      } catch (error) {
        say(
          `${where}${typeof parameters.type === 'string' ? ` (${parameters.type})` : ''}: ${(error as Error).message}`,
        )
      }
    }
  }
  return watches
}

const plain = (given: object) =>
  Object.fromEntries(Object.entries(given).map(([name, value]) => [normalizedName(name), value]))

interface NormalizedWatch {
  datacenter?: string
  token?: string
  stale?: boolean
  handler?: string
  handlertype?: string
  args?: string | string[]
  httphandlerconfig?: object
}

/** @throws Error that names a missing or conflicting field */
function watchSettings(given: NormalizedWatch): Omit<WatchDefinition, 'parameters'> {
  const { datacenter = '', token = '', stale = false } = given
  return { datacenter, token, stale, handler: handlerOf(given) }
}

function handlerOf(given: NormalizedWatch): WatchHandler {
  const { handler = '', handlertype = 'script', httphandlerconfig = {} } = given
  // A string is the name of a program, as in Consul.
  const args = [given.args ?? []].flat()
  if (handlertype === 'http') {
    const {
      path = '',
      method = 'POST',
      timeout = '10s',
      header = {},
      tlsskipverify = false,
    } = plain(httphandlerconfig) as {
      path?: string
      method?: string
      timeout?: string
      header?: Record<string, string[]>
      tlsskipverify?: boolean
    }
    if (!/^https?:/.test(path) || !URL.canParse(path)) {
      throw new Error(`http_handler_config.path: expected a URL such as "http://127.0.0.1/hook", received "${path}"`)
    }
    return {
      kind: 'http',
      url: path,
      method,
      headers: header,
      timeout: parseDuration(timeout),
      tlsSkipVerify: tlsskipverify,
    }
  }
  if (handlertype !== 'script') {
    throw new Error(`handler_type: expected "script" or "http", received "${handlertype}"`)
  }
  if (handler !== '' && args.length > 0) throw new Error('both handler and args are set; remove handler')
  if (handler === '' && args.length === 0) {
    throw new Error('no handler is defined; set args to a command and its arguments, or set handler_type to "http"')
  }
  return { kind: 'script', args: handler === '' ? args : [process.env.SHELL || '/bin/sh', '-c', handler] }
}

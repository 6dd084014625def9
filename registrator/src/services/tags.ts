/**
 * The tags that `-tags` adds to every service: a list that may contain Go templates, with the same data and functions as in
 * gliderlabs/registrator. If a template fails, the container is registered without these tags, with a warning.
 */
import { parseJsonText } from 'registry/json-text'
import { compilePattern } from 'registry/pattern'
import type { Container } from '../docker/container.ts'
import { splitList } from './metadata.ts'
import { parseTemplate, type Template } from './template/template.ts'
import { integerFrom, listFrom, textFrom } from './template/template-functions.ts'
import type { TemplateFunction, Value } from './template/template-values.ts'

/** Content of a web page; '' if it cannot be fetched, undefined: not fetched yet. */
export type PageOf = (url: string) => string | undefined

/** Undefined while a page is not fetched yet. @throws Error for a mistake in the template */
type CommonTags = (container: Container) => string[] | undefined

/** Whether the tags need the container's `inspected` response. */
export function hasTemplates(text: string): boolean {
  return text.includes('{{')
}

export function createCommonTags(text: string, pageOf: PageOf): CommonTags {
  if (!hasTemplates(text)) {
    const tags = splitList(text)
    return () => tags
  }
  let template: Template | undefined
  let awaits = false
  const pageNow = (url: string) => {
    // This URL may be computed from the missing page: do not fetch it yet.
    const page = awaits ? undefined : pageOf(url)
    awaits ||= page === undefined
    return page ?? ''
  }
  return (container) => {
    awaits = false
    try {
      template ??= parseTemplate(text, functionsWith(pageNow))
      const tags = splitList(template(templateDataOf(container)))
      return awaits ? undefined : tags
    } catch (error) {
      // The missing page may be the cause of the failure.
      if (awaits) return undefined
      throw error
    }
  }
}

/** The functions of gliderlabs/registrator. The text or list is the last argument, except for `strSlice`, to allow pipes. */
function functionsWith(pageOf: (url: string) => string): Readonly<Record<string, TemplateFunction>> {
  return {
    strSlice: (text, from, to) =>
      textFrom(text).slice(integerFrom(from), to === undefined ? undefined : integerFrom(to)),
    sIndex: (at, list) => elementClamped(listFrom(list), integerFrom(at)),
    mIndex: (key, map) => (map instanceof Map ? map.get(key) : undefined) ?? '',
    toUpper: (text) => textFrom(text).toUpperCase(),
    toLower: (text) => textFrom(text).toLowerCase(),
    replace: (count, old, by, text) => replaced(textFrom(text), textFrom(old), textFrom(by), integerFrom(count)),
    join: (separator, list) => listFrom(list).map(textFrom).join(textFrom(separator)),
    split: (separator, text) => textFrom(text).split(textFrom(separator)),
    splitIndex: (at, separator, text) => elementClamped(textFrom(text).split(textFrom(separator)), integerFrom(at)),
    matchFirstElement: (pattern, list) => matching(pattern, list)[0] ?? '',
    matchAllElements: matching,
    httpGet: (url) => pageOf(textFrom(url)),
    jsonParse: (text, path) => jsonText(textFrom(text), textFrom(path).split('::')),
  }
}

/** A negative index counts from the end; an index out of range gives the first or last element. */
function elementClamped(list: readonly Value[], at: number): Value {
  if (list.length === 0) throw new Error('the list is empty')
  return list.at(Math.max(-list.length, Math.min(at, list.length - 1)))
}

/** @param count maximum of replacements; negative: all */
function replaced(text: string, old: string, by: string, count: number): string {
  const parts = text.split(old)
  if (count < 0 || count >= parts.length) return parts.join(by)
  return [...parts.slice(0, count), parts.slice(count).join(old)].join(by)
}

function matching(pattern: Value, list: Value): readonly Value[] {
  const { matches } = compilePattern(textFrom(pattern))
  return listFrom(list).filter((item) => matches(textFrom(item)))
}

/** Strings unchanged, other values as JSON; '' if the path does not exist or the text is no JSON. */
function jsonText(text: string, path: readonly string[]): string {
  let value: unknown
  try {
    value = parseJsonText(text)
  } catch {
    return ''
  }
  for (const key of path) {
    // Elements of a list are written `[0]`.
    const own = Array.isArray(value) ? (/^\[(\d+)\]$/.exec(key)?.[1] ?? '') : key
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, own)) return ''
    value = (value as Record<string, unknown>)[own]
  }
  return typeof value === 'string' ? value : JSON.stringify(value)
}

/** Fields that are maps in Go's types; all other objects of the inspect response are structs. */
const goMapFields = new Set([
  ...['Labels', 'ExposedPorts', 'Ports', 'Networks', 'Volumes', 'PortBindings', 'Sysctls', 'Tmpfs', 'StorageOpt'],
  ...['DriverOpts', 'Options'],
])
/** Fields that the inspect response may omit, with their zero values in Go. */
const omittedFields: Readonly<Record<string, Value>> = {
  Health: { Status: '', FailingStreak: 0, Log: [] },
  StopSignal: '',
  StopTimeout: 0,
  Healthcheck: null,
  ExposedPorts: new Map(),
  MacAddress: '',
}

/** Cached, because each event evaluates the templates of all containers. */
const values = new WeakMap<object, Value>()

function templateDataOf({ inspected = {} }: Container): Value {
  const value = values.get(inspected) ?? toGoValue(inspected, '')
  values.set(inspected, value)
  return value
}

function toGoValue(value: unknown, name: string): Value {
  if (Array.isArray(value)) return value.map((item) => toGoValue(item, ''))
  if (typeof value !== 'object' || value === null) return value as Value
  const entries = Object.entries(value).map(([key, item]) => [key, toGoValue(item, key)] as const)
  if (goMapFields.has(name)) return new Map(entries)
  return { ...(name === 'Config' || name === 'State' ? omittedFields : {}), ...Object.fromEntries(entries) }
}

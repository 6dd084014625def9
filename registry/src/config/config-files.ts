/** Finds and parses configuration files. */
import type { BadRequest } from '../errors.ts'
import { parseHcl } from '../formats/hcl.ts'
import { duplicateNames, parseJsonText } from '../formats/json-text.ts'
import { decodeTextFile } from '../lib/text-file.ts'
import type { HostSystem } from './host-system.ts'
import { type AgentOption, formerKeys, optionTable } from './option-table.ts'
import { isMap, mergedValue, nullsAsEmpty, type OptionValue, type OptionValues } from './option-values.ts'
import { isDefinitionKey, type RawDefinition } from './service-definitions.ts'
import { unsupportedOptions } from './unsupported-options.ts'

/** The contents of all files read so far. */
export interface ParsedFiles {
  values: OptionValues
  definitions: RawDefinition[]
  unsupported: Map<string, unknown>
  /** A file could not be read: options that seem to be missing may be in it. */
  incomplete?: true
  /** Where files are not valid text; U+FFFD replaces the invalid bytes. */
  encodingErrors: string[]
}

const table: readonly AgentOption[] = optionTable

export type ConfigFormat = 'json' | 'hcl'

/** How files are read. */
interface FileReadOptions {
  host: HostSystem
  /** The format of the files; undefined: by each file's extension. */
  format: ConfigFormat | undefined
  errors: string[]
  /** Collects warnings about ignored input. */
  warnings?: string[]
}

export function readPathInto(files: ParsedFiles, path: string, reading: FileReadOptions): void {
  if (reading.host.isFolder(path)) readFolderInto(files, path, reading)
  else readFileInto(files, path, reading)
}

/** Reads *.json and *.hcl, or all files if a format is given, in name order. Warns of each file that is skipped. */
function readFolderInto(files: ParsedFiles, path: string, reading: FileReadOptions): void {
  const { host, format, errors, warnings = [] } = reading
  let names: string[]
  try {
    names = host.readFolder(path)
  } catch (error) {
    errors.push(`config: Open failed on ${path}. ${openFailed(path, error as Error)}`)
    files.incomplete = true
    return
  }
  for (const name of names.sort()) {
    const inside = `${path.replace(/\/+$/, '')}/${name}`
    const named = formatOf(name)
    // Lock files of Emacs, and what macOS puts beside each file of an archive.
    if (/^\.[#_]/.test(name))
      warnings.push(`skipping file ${inside}, which is a temporary file from an editor or macOS`)
    else if (host.isFolder(inside)) {
      if (named === undefined) continue
      warnings.push(
        `skipping ${inside} because it is a directory; Docker creates a directory when the source file of a bind mount does not exist`,
      )
    } else if (format !== undefined || named !== undefined) {
      const original = name.replace(copyMark, '')
      if (original !== name && names.includes(original)) {
        warnings.push(`${inside} looks like a copy of ${original}, but is also loaded; move it out of ${path}`)
      }
      readFileInto(files, inside, reading)
    } else warnings.push(`skipping file ${inside}, extension must be .hcl or .json, or -config-format must be set`)
  }
}

/** The mark of a copy in the name of a file: `web_old.json`, `web - Copy.json`, `web (1).json`. */
const copyMark = /(?:[ ._-]+\(?(?:old|bak|orig|copy)[ _-]?\d*\)?| ?\(\d+\))(?=\.\w+$)/i

/** The format by the extension, in any case. */
function formatOf(name: string): ConfigFormat | undefined {
  return /\.(json|hcl)$/i.exec(name)?.[1]?.toLowerCase() as ConfigFormat | undefined
}

function readFileInto(files: ParsedFiles, path: string, { host, format, errors, warnings }: FileReadOptions): void {
  let bytes: Uint8Array
  try {
    bytes = host.readFile(path)
  } catch (error) {
    errors.push(`config: Open failed on ${path}. ${openFailed(path, error as Error)}`)
    files.incomplete = true
    return
  }
  let text: string
  try {
    text = decodeTextFile(bytes, path)
  } catch (error) {
    files.encodingErrors.push((error as BadRequest).message)
    text = new TextDecoder().decode(bytes)
  }
  readTextInto(files, { path, text, format: format ?? formatOf(path) ?? 'hcl' }, errors, warnings)
}

/** The system's error in Go's words, which scripts know. */
function openFailed(path: string, { message }: Error): string {
  const reason = /^E[A-Z]+: ([^,]+),/.exec(message)?.[1]
  return reason === undefined ? message : `open ${path}: ${reason}`
}

interface Source {
  /** The file's path, which mistakes name. */
  path: string
  text: string
  format: ConfigFormat
}

export function readTextInto(
  files: ParsedFiles,
  { path, text, format }: Source,
  errors: string[],
  warnings: string[] = [],
): void {
  const { values, definitions } = files
  // An empty file is valid: it may be filled before a reload.
  if (text.trim() === '') return
  let parsed: unknown
  try {
    // JSON is HCL.
    const isJson = format === 'json' || text.trimStart().startsWith('{')
    parsed = isJson ? parseJsonText(text) : parseHcl(text)
    const repeated = isJson ? duplicateNames(text) : []
    if (repeated.length > 0) {
      warnings.push(`${path}: duplicate JSON keys, for which only the last value is used: ${repeated.join(', ')}`)
    }
  } catch (error) {
    errors.push(`failed to parse ${path}: ${(error as Error).message}`)
    files.incomplete = true
    return
  }
  if (!isMap(parsed)) {
    errors.push(`failed to parse ${path}: expected one JSON object`)
    return
  }
  const keys = Object.keys(parsed).map((key) => key.toLowerCase())
  // A service can also have a kind.
  if (keys.includes('kind') && !keys.includes('port')) {
    errors.push(
      `failed to parse ${path}: invalid config key Kind; this looks like a configuration entry, so load it with "registry config write ${path}"`,
    )
    files.incomplete = true
    return
  }
  parsed = unwrapped(parsed)
  for (const [key, value] of optionEntries(parsed as Record<string, unknown>, '')) {
    if (isDefinitionKey(key)) {
      definitions.push({ path, key, value })
      continue
    }
    if (isForeign(key)) {
      if (Array.isArray(value) && value.some(isMap) && !lists.test(key)) {
        errors.push(`failed to parse ${path}: '${key}' expected a map, got 'slice'; specify it only once`)
      } else files.unsupported.set(key, mergedUnsupported(files.unsupported.get(key), value))
      continue
    }
    const option = optionOf(key)
    if (option === undefined) {
      const isRepeated = Array.isArray(value) && table.some((each) => each.key.startsWith(`${key.toLowerCase()}.`))
      const reason = isRepeated
        ? `'${key}' expected a map, got 'slice'; specify it only once`
        : `invalid config key ${key}`
      const hint = key.toLowerCase() === 'name' ? '; to define a service, use {"service": {…}}' : ''
      errors.push(`failed to parse ${path}: ${reason}${hint}`)
      continue
    }
    const read = fromFile(option, nullsAsEmpty(value))
    if (read === undefined) {
      const received = option.isSecret === true ? 'a different type (value hidden)' : JSON.stringify(value)
      errors.push(`failed to parse ${path}: ${key}: expected ${expected[option.kind]}, received ${received}`)
    } else values.set(option.key, mergedValue(read, values.get(option.key)))
  }
}

const expected: Record<AgentOption['kind'], string> = {
  boolean: 'true or false',
  text: 'a string',
  number: 'an integer',
  port: 'a port number',
  duration: 'a duration such as "30s"',
  list: 'a list of strings',
  map: 'an object with string values',
}

/** Keys whose value is a list of objects. */
const lists = /^(services|checks|watches|segments|upstreams|paths)$/i

/** HCL puts every block into a list. Unwraps lists of one object, except for keys that are lists; Consul does so with JSON, too. */
function unwrapped(value: unknown, key = ''): unknown {
  if (Array.isArray(value)) {
    const items = value.map((item) => unwrapped(item))
    return items.length === 1 && isMap(items[0]) && !lists.test(key) ? items[0] : items
  }
  if (!isMap(value)) return value
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, unwrapped(inner, name)]))
}

/** Merges unsupported options of several files: one may turn on what another configures. */
function mergedUnsupported(before: unknown, value: unknown): unknown {
  if (Array.isArray(value) && Array.isArray(before)) return [...before, ...value]
  if (!isMap(value)) return value ?? before
  const all = new Map(Object.entries(isMap(before) ? before : {}))
  for (const [name, inner] of Object.entries(value)) {
    const key = name.toLowerCase()
    all.set(key, mergedUnsupported(all.get(key), inner) as string)
  }
  return Object.fromEntries(all)
}

const optionOf = (key: string) => table.find((option) => option.key === (formerKeys[key] ?? key))
const isForeign = (key: string) => unsupportedOptions.some((entry) => entry.key === key)

/** Walks down to the keys of the option tables, which match in any case, as in Consul. Skips null. */
function* optionEntries(value: Record<string, unknown>, prefix: string): Generator<[string, unknown]> {
  for (const [name, inner] of Object.entries(value)) {
    const key = prefix + name.toLowerCase()
    if (inner === null) continue
    const known = isDefinitionKey(key) || isForeign(key) || optionOf(key) !== undefined
    if (known) yield [key, inner]
    else if (isMap(inner)) yield* optionEntries(inner, `${key}.`)
    else yield [prefix + name, inner]
  }
}

/** Flattens nested lists, which templates of configuration files produce. */
function textsIn(list: unknown[]): string[] | undefined {
  const items = list.flat(Number.POSITIVE_INFINITY)
  return items.every((item) => typeof item === 'string') ? items : undefined
}

function fromFile({ kind }: AgentOption, value: unknown): OptionValue | undefined {
  switch (kind) {
    case 'boolean':
      return typeof value === 'boolean' ? value : undefined
    case 'number':
    case 'port':
      return Number.isSafeInteger(value) ? (value as number) : undefined
    case 'list':
      if (typeof value === 'string') return [value]
      return Array.isArray(value) ? textsIn(value) : undefined
    case 'map':
      return isMap(value) && Object.values(value).every((item) => typeof item === 'string') ? value : undefined
    default:
      return typeof value === 'string' ? value : undefined
  }
}

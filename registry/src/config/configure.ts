/**
 * Reads flags and files into one validated configuration. Later ones win: defaults, files in order, flags; lists are
 * concatenated. All mistakes are collected, so that one start reports them all.
 */

import type { ScriptRules } from '../agent/local/definitions.ts'
import { type Flag, flagsHelp, parseFlags } from '../formats/flags.ts'
import { listWarnings } from '../formats/key-value-flags.ts'
import type { AgentConfig } from './agent-config.ts'
import { type ConfigFormat, type ParsedFiles, readPathInto, readTextInto } from './config-files.ts'
import { dropEmptyValues } from './empty-values.ts'
import { type HostSystem, homePath } from './host-system.ts'
import {
  type AgentOption,
  type OptionKey,
  optionGroups,
  optionTable,
  retiredFlags,
  specialFlags,
} from './option-table.ts'
import { mergedValue, type OptionValue, type OptionValues, setFromFlag } from './option-values.ts'
import { readDefinitions, withoutConsulService } from './service-definitions.ts'
import { reportUnsupported, setUnsupportedFlag, unsupportedFlags } from './unsupported-options.ts'
import { validateConfig } from './validation/validate-config.ts'
import { readWatches } from './watch-definitions.ts'

/** The `warnings` beside mistakes are about files: one that was skipped may have what is missing. */
export type ConfigureResult = { config: AgentConfig } | { errors: string[]; warnings: string[] } | { help: string }

const table: readonly AgentOption[] = optionTable

/** Flags grouped by purpose, as in the table of options. */
const flagGroups: readonly { title: string; flags: readonly Flag[] }[] = [
  { title: 'Configuration files and development mode', flags: specialFlags },
  ...optionGroups.map(({ title, options }) => ({ title, flags: flagsOf(options) })),
].filter(({ flags }) => flags.length > 0)

export const agentFlags: readonly Flag[] = flagGroups.flatMap(({ flags }) => flags)

function flagsOf(options: readonly AgentOption[]): Flag[] {
  return options.flatMap(({ flag, kind, default: usual, help, value }) => {
    if (flag === undefined) return []
    const explained =
      usual === undefined || usual === false ? help : `${help} Default: ${String(usual).replace(/\.$/, '')}.`
    const takes = kind === 'boolean' ? 'nothing' : 'value'
    return [{ name: flag, takes, help: explained, ...(value !== undefined && { value }) }]
  })
}

/** Examples: to try the agent, for the first host, and for each other one. */
const agentExamples = `      $ registry agent -dev
      $ registry agent -server -bootstrap-expect=3 -data-dir=/var/lib/rollcall -retry-join=10.0.0.1
      $ registry agent -data-dir=/var/lib/rollcall -retry-join=10.0.0.1`

function agentHelp(): string {
  return `Usage: registry agent [options]

  Runs the agent until it is stopped by a signal or leaves the cluster.

${agentExamples}

${flagGroups.map(({ title, flags }) => `${title}:\n${flagsHelp(flags)}`).join('\n\n')}`
}

/** @param asConsul started as `consul`: the port of the command line is off unless it is given */
export function configure(args: readonly string[], host: HostSystem, asConsul: boolean): ConfigureResult {
  const retired = new Map(retiredFlags.map((flag) => [flag.name, flag]))
  const help: Flag = { name: 'help', takes: 'nothing', help: 'Show this help.' }
  const parsed = parseFlags(args, [...agentFlags, ...unsupportedFlags, ...retiredFlags, help, { ...help, name: 'h' }])
  const errors = [...parsed.errors]
  if (parsed.values.some(({ name }) => name === 'help' || name === 'h')) return { help: agentHelp() }
  if (parsed.args.length > 0) errors.push(`Unexpected extra arguments: [${parsed.args.join(' ')}]`)
  const warnings: string[] = []
  const values: OptionValues = new Map()
  const dev = parsed.values.some(({ name, value }) => name === 'dev' && value === 'true')
  const files: ParsedFiles = { values, definitions: [], unsupported: new Map(), encodingErrors: [] }
  const reading = { host: host, format: formatOf(parsed.values, errors), errors, warnings }
  for (const { name, value } of parsed.values) {
    // As in Consul, either flag takes a file or a folder.
    if (name === 'config-file' || name === 'config-dir') readPathInto(files, homePath(value, host), reading)
  }
  const ofFiles = [...warnings]
  const fromFlags: OptionValues = new Map()
  for (const { name, value } of parsed.values) {
    const flag = name === 'dc' ? 'datacenter' : name
    if (retired.has(name)) warnings.push(`-${name} is a flag from an older Consul version. ${retired.get(name)?.help}`)
    setUnsupportedFlag(files.unsupported, name, value)
    const option = table.find((candidate) => candidate.flag === flag)
    if (option !== undefined) setFromFlag(fromFlags, option, value, errors)
    if (option?.kind === 'map') warnings.push(...listWarnings(name, [value], /,[\w-]+:/))
  }
  for (const [key, value] of fromFlags) values.set(key, mergedValue(value, values.get(key)))
  // After the other flags, as in Consul.
  for (const { name, value } of parsed.values) {
    if (name === 'hcl') readTextInto(files, { path: '-hcl', text: value, format: 'hcl' }, errors)
  }
  if (files.incomplete) return { errors: [...files.encodingErrors, ...errors], warnings: ofFiles }
  dropEmptyValues(values, warnings)
  expandHome(values, host, warnings)
  // Not a mistake: an agent may have started for years with such a byte in a comment.
  warnings.push(...files.encodingErrors)
  const explicitPorts = {
    dns: values.has('ports.dns'),
    https: values.has('ports.https'),
    rpc: values.has('ports.rpc'),
  }
  for (const [key, value] of [...(dev ? devDefaults : []), ...defaults]) if (!values.has(key)) values.set(key, value)
  reportUnsupported(files.unsupported, errors, warnings)
  const scripts = scriptRules(values)
  const defined = readDefinitions(files.definitions, scripts, errors, warnings)
  const definitions = values.get('server') === true ? withoutConsulService(defined, warnings) : defined
  const watches = readWatches(files.definitions, errors)
  const config = validateConfig(values, {
    definitions,
    watches,
    scripts,
    host,
    errors,
    warnings,
    dev,
    explicitPorts,
    asConsul,
  })
  return errors.length > 0 ? { errors, warnings: ofFiles } : { config }
}

/** Keys whose value is a path. */
const pathKey = /[._](dir|folder|file|path)$/

function expandHome(values: OptionValues, host: HostSystem, warnings: string[]): void {
  for (const [key, value] of values) {
    if (!pathKey.test(key) || typeof value !== 'string' || !value.startsWith('~/')) continue
    values.set(key, homePath(value, host))
    if (values.get(key) === value) {
      warnings.push(
        `${key}: "${value}" refers to the directory named "~" in the agent's working directory, not your home directory; use an absolute path`,
      )
    }
  }
}

function formatOf(given: readonly { name: string; value: string }[], errors: string[]): ConfigFormat | undefined {
  const format = given.findLast(({ name }) => name === 'config-format')?.value
  if (format === undefined || format === '' || format === 'json' || format === 'hcl') return format || undefined
  errors.push(`-config-format: expected json or hcl, received "${format}"`)
  return undefined
}

function scriptRules(values: OptionValues): ScriptRules {
  const remote = values.get('enable_script_checks') === true
  return { remote, files: remote || values.get('enable_local_script_checks') === true }
}

const defaults = table.flatMap(({ key, default: value }): [string, OptionValue][] =>
  value === undefined ? [] : [[key, value]],
)
const devDefaults: [OptionKey, OptionValue][] = [
  ['server', true],
  ['bootstrap', true],
  ['bind_addr', '127.0.0.1'],
  ['log_level', 'DEBUG'],
]

/**
 * Manual pages, made from the help texts of the programs: registry(1), one for each of its commands, such as registry-kv(1), the options
 * of configuration files, rollcall.hcl(5), and registrator(1).
 *
 *   node scripts/packages/man-pages.ts FOLDER       writes them, to be read with: man -l FOLDER/registry.1
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { usage as registratorUsage } from '../../registrator/src/options.ts'
import { commandTable } from '../../registry/src/cli/command-table.ts'
import { subcommandsOf } from '../../registry/src/cli/help.ts'
import { connectionFlags } from '../../registry/src/client/node/connection-flags.ts'
import { agentFlags } from '../../registry/src/config/configure.ts'
import { type AgentOption, optionGroups } from '../../registry/src/config/option-table.ts'
import type { Flag } from '../../registry/src/formats/flags.ts'
import { documentedCommands, paragraphs, sortedFlags, typedFlag } from '../reference/documented-commands.ts'
import { root } from './bundling.ts'

interface PageFacts {
  version: string
  /** Shown at the foot of each page. */
  date: Date
}

/** The text of each page under the name of its file, such as `registry-kv.1`. */
export async function manPages(facts: PageFacts): Promise<Map<string, string>> {
  const pages = new Map<string, string>()
  const add = (name: string, section: number, summary: string, parts: string[]) => {
    const day = facts.date.toISOString().slice(0, 10)
    const title = [name.toUpperCase(), section, day, `Rollcall ${facts.version}`].map((word) => `"${word}"`).join(' ')
    // Commands stay whole: no hyphens, no wider gaps.
    const text = [
      `.TH ${title}`,
      '.nh',
      '.ad l',
      '.SH NAME',
      `${name} \\- ${literal(lowerFirst(summary))}`,
      ...parts,
      '',
    ]
    pages.set(`${name}.${section}`, text.join('\n'))
  }
  const words = subcommandsOf('', commandTable)
  add('registry', 1, 'Agent and command line of a Rollcall cluster', [
    ...usageLines(['registry [-version] [-help] <command> [options] [arguments]']),
    ...chapter('Commands'),
    ...words.flatMap(({ word, summary }) => ['.TP', `.BR registry\\-${literal(word)} (1)`, literal(`${summary}.`)]),
    ...chapter('Files'),
    ...tagged(
      '/etc/rollcall',
      'Configuration directory of the agent that the Debian package installs. See rollcall.hcl(5).',
    ),
    ...tagged('/var/lib/rollcall', 'Data directory of the agent.'),
    ...seeAlso('registry-agent(1)', 'rollcall.hcl(5)', 'registrator(1)'),
  ])
  for (const { word, summary } of words) {
    add(`registry-${word}`, 1, summary, word === 'agent' ? agentParts() : await commandParts(word))
  }
  add('rollcall.hcl', 5, 'Agent configuration file format', fileParts())
  add('registrator', 1, 'Registers Docker containers as services', registratorParts())
  return pages
}

function agentParts(): string[] {
  return [
    ...usageLines(['registry agent [options]']),
    ...chapter('Description'),
    'Runs the agent until it is stopped by a signal or leaves the cluster.',
    ...chapter('Options'),
    ...flagParagraphs(agentFlags),
    ...seeAlso('registry(1)', 'rollcall.hcl(5)'),
  ]
}

/** A command, and all that begin with the same word. */
async function commandParts(word: string): Promise<string[]> {
  const loaded = await documentedCommands(word)
  const group = commandTable.groups.find(({ name }) => name === word)
  const groupHelp = group === undefined ? [] : [`${group.summary}.`, ...(group.help === undefined ? [] : [group.help])]
  const parts = usageLines(loaded.map(({ command }) => `registry ${command.usage}`))
  parts.push(...chapter('Description'), ...(groupHelp.length > 0 ? prose(groupHelp.join('\n\n')) : []))
  for (const { entry, command } of loaded) {
    if (loaded.length > 1) parts.push(`.SS "registry ${literal(entry.name)}"`)
    parts.push(...prose([`${entry.summary}.`, ...(command.help === undefined ? [] : [command.help])].join('\n\n')))
    parts.push(...flagParagraphs(command.flags))
  }
  if (loaded.some(({ command }) => !command.offline)) {
    parts.push(...chapter('Connection options'), ...flagParagraphs(connectionFlags))
  }
  return [...parts, ...seeAlso('registry(1)')]
}

function fileParts(): string[] {
  const paragraph = ({ key, kind, default: value, help }: AgentOption) =>
    tagged(key, `${help} (${kind}${value === undefined || value === '' ? '' : `, default ${value}`})`)
  return [
    ...chapter('Description'),
    ...prose(`The agent loads configuration files in alphabetical order. Files that end in .json are parsed as JSON, and other files as HCL.
Later files override earlier files, but lists are combined. A dot in an option name indicates a nested block.
Run "registry validate" to check the files for errors.

    server = true
    ports {
      dns = 53
    }`),
    ...chapter('Options'),
    ...optionGroups.flatMap(({ title, options }) => [`.SS "${literal(title)}"`, ...options.flatMap(paragraph)]),
    ...seeAlso('registry-agent(1)', 'registry-validate(1)'),
  ]
}

/** The usage text of the registrator: lines of usage, sentences, and a table of options. */
function registratorParts(): string[] {
  const [usage = '', description = '', table = ''] = registratorUsage.trim().split('\n\n')
  // The explanations stand below each other.
  const column = /^ +-.*? {2,}/.exec(table)?.[0].length ?? 0
  return [
    ...usageLines(usage.split('\n').map((line) => line.replace(/^(Usage:)? */, ''))),
    ...chapter('Description'),
    ...description.split('\n').flatMap((line) => ['.PP', literal(line)]),
    ...chapter('Options'),
    ...table.split('\n').flatMap((line) => tagged(line.slice(0, column).trim(), line.slice(column))),
    ...seeAlso('registry(1)'),
  ]
}

const lowerFirst = (text: string) => text.replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase())

const chapter = (name: string) => [`.SH "${literal(name.toUpperCase())}"`]

const tagged = (tag: string, text: string) => ['.TP', `\\fB${literal(tag)}\\fR`, literal(text)]

const usageLines = (lines: readonly string[]) => [...chapter('Synopsis'), '.nf', ...lines.map(literal), '.fi']

const seeAlso = (...pages: string[]) => [
  ...chapter('See also'),
  ...pages.map((page, at) => {
    const [, name = '', section] = /^(.*)\((\d)\)$/.exec(page) ?? []
    return `.BR ${literal(name)} (${section})${at < pages.length - 1 ? ',' : ''}`
  }),
]

const flagParagraphs = (flags: readonly Flag[]) =>
  sortedFlags(flags).flatMap((flag) => tagged(typedFlag(flag), flag.help))

/** Paragraphs, and examples, which are indented by four spaces. */
export function prose(text: string): string[] {
  return paragraphs(text).flatMap(({ isExample, lines }) => {
    const shown = lines.map(literal)
    return isExample ? ['.PP', '.RS 4', '.nf', ...shown, '.fi', '.RE'] : ['.PP', ...shown]
  })
}

/** Text as it is, whatever roff makes of its signs: `.` and `'` begin a request at the start of a line, `-` may become a hyphen. */
function literal(text: string): string {
  const names: Record<string, string> = {
    '\\': '\\e',
    '-': '\\-',
    "'": '\\(aq',
    '`': '\\(ga',
    '^': '\\(ha',
    '~': '\\(ti',
  }
  return text
    .replace(/[\\\-'`^~"]/g, (sign) => names[sign] ?? '\\(dq')
    .replace(/[^\n -~]/gu, (sign) => `\\[u${sign.codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0')}]`)
    .replace(/^(?=\.)/gm, '\\&')
}

if (import.meta.main) {
  const [folder] = process.argv.slice(2)
  if (folder === undefined) {
    console.error('scripts/packages/man-pages.ts: expected an output directory')
    process.exit(2)
  }
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  mkdirSync(folder, { recursive: true })
  for (const [name, text] of await manPages({ version, date: new Date() })) writeFileSync(join(folder, name), text)
}

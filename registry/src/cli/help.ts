/** The text of `-help` for a command, for a group of commands and for all of them. */
import { connectionFlags } from '../client/node/connection-flags.ts'
import { type Flag, flagsHelp, wrap } from '../formats/flags.ts'
import type { Command } from './command.ts'
import type { CommandEntry, CommandTable } from './command-table.ts'

export function commandHelp(
  { name, summary }: CommandEntry,
  { usage, help, flags, offline }: Command,
  table: CommandTable,
  calledAs: string,
): string {
  const parts = [`Usage: ${calledAs} ${usage}`, indented(`${summary}.`)]
  if (help !== undefined) parts.push(indented(help.replaceAll('$ registry ', `$ ${calledAs} `)))
  if (subcommandsOf(name, table).length > 0) parts.push(subcommandList(name, table))
  if (flags.length > 0) parts.push(`Options:\n${flagsHelp(ownFirst(flags))}`)
  if (!offline) parts.push(`Connection options:\n${flagsHelp(connectionFlags)}`)
  return parts.join('\n\n')
}

/** Flags that many commands have stand at the end. */
const ownFirst = (flags: readonly Flag[]) =>
  flags.toSorted((one, other) => commonFlags.indexOf(one.name) - commonFlags.indexOf(other.name))

const commonFlags = ['format', 'meta', 'datacenter', 'stale']

/** All commands, by purpose. */
function overview(table: CommandTable, calledAs: string): string {
  const isThere = (row: readonly [string, string]) =>
    calledAs === 'registry' || !table.commands.some(({ name, isGroupOfConsul }) => isGroupOfConsul && name === row[0])
  const topics = table.topics.map(({ title, rows }) => ({ title, rows: rows.filter(isThere) }))
  const rows = topics.flatMap((topic) => topic.rows)
  const gap = Math.max(...rows.map(([typed]) => typed.length)) + 2
  const named = new Set(rows.flatMap((row) => commandsIn(row).map((name) => name.split(' ')[0])))
  const others = subcommandsOf('', table).filter(({ word }) => !named.has(word))
  return [
    `Usage: ${calledAs} <command> [options] [arguments]; see "${calledAs} <command> -help".`,
    ...topics.map(({ title, rows }) =>
      [`${title}:`, ...rows.map(([typed, purpose]) => `  ${typed.padEnd(gap)}${purpose}`)].join('\n'),
    ),
    wrap(`Other commands: ${others.map(({ word }) => word).join(', ')}`, 90, ''),
  ].join('\n\n')
}

/** The commands that a row names: in its typed part, and in quotes. */
export function commandsIn([typed, purpose]: readonly [string, string]): string[] {
  const quoted = [...purpose.matchAll(/"(.*?)"/g)].map(([, text = '']) => text)
  return [...typed.split(', '), ...quoted].map((text) => text.replace(/ (-|[A-Z]).*/, ''))
}

/** @param group `kv`, `operator raft`; '' is the whole command line */
export function groupHelp(group: string, table: CommandTable, calledAs: string): string {
  if (group === '') return overview(table, calledAs)
  const { summary = '', help } = table.groups.find(({ name }) => name === group) ?? {}
  return [
    `Usage: ${calledAs} ${group} <subcommand> [options] [arguments]`,
    indented(`${summary}.`),
    ...(help === undefined ? [] : [indented(help.replaceAll('$ registry ', `$ ${calledAs} `))]),
    subcommandList(group, table),
  ].join('\n\n')
}

function subcommandList(group: string, table: CommandTable): string {
  const members = subcommandsOf(group, table)
  const width = Math.max(...members.map(({ word }) => word.length)) + 4
  const lines = members.map(({ word, summary }) => `    ${word.padEnd(width)}${summary}`)
  return ['Subcommands:', ...lines].join('\n')
}

/** The command that words begin with. */
export const commandIn = (
  args: readonly string[],
  { commands }: Pick<CommandTable, 'commands'>,
  calledAs: 'consul' | 'registry',
): CommandEntry | undefined =>
  commands.find(
    ({ name, isGroupOfConsul }) =>
      `${args.join(' ')} `.startsWith(`${name} `) && !(isGroupOfConsul && calledAs === 'consul'),
  )

/** The words that may follow those of a group, sorted. */
export function subcommandsOf(group: string, { commands, groups }: CommandTable): { word: string; summary: string }[] {
  const depth = group === '' ? 0 : group.split(' ').length
  const members = new Map<string, string>()
  for (const { name, summary } of [...groups, ...commands]) {
    if (group !== '' && !name.startsWith(`${group} `)) continue
    const args = name.split(' ')
    if (args.length === depth + 1) members.set(args[depth] as string, summary)
  }
  return [...members].map(([word, summary]) => ({ word, summary })).sort((a, b) => (a.word < b.word ? -1 : 1))
}

/** Wraps prose to lines of equal length; lines that are indented already stay as they are. */
const indented = (text: string) =>
  text
    .replace(/^\n+|\s+$/g, '')
    .split('\n\n')
    .map((part) => (/^ {4}/m.test(part) ? part.replaceAll(/^(?=.)/gm, '  ') : wrap(part, 94, '  ')))
    .join('\n\n')

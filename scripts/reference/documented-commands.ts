/** Commands with their help, as the manual pages and docs/reference/commands.md show them. */
import type { Command } from '../../registry/src/cli/command.ts'
import { type CommandEntry, commandTable } from '../../registry/src/cli/command-table.ts'
import type { Flag } from '../../registry/src/formats/flags.ts'

interface DocumentedCommand {
  entry: CommandEntry
  command: Command
}

/** All that begin with a word, in the order of the table. */
export async function documentedCommands(word: string): Promise<DocumentedCommand[]> {
  const entries = commandTable.commands.filter(({ name }) => `${name} `.startsWith(`${word} `))
  return Promise.all(entries.map(async (entry) => ({ entry, command: await entry.load() })))
}

export const sortedFlags = (flags: readonly Flag[]) => flags.toSorted((a, b) => (a.name < b.name ? -1 : 1))

/** `-recurse`, `-format=<value>`. */
export const typedFlag = ({ name, takes, value }: Flag) =>
  takes === 'nothing' ? `-${name}` : `-${name}=<${value ?? 'value'}>`

interface Paragraph {
  /** Its lines stand as they are, without the four spaces before them. */
  isExample: boolean
  lines: string[]
}

/** Splits a help text into paragraphs. */
export function paragraphs(text: string): Paragraph[] {
  return text.split(/\n\n+/).map((paragraph) => {
    const lines = paragraph.split('\n')
    const isExample = lines.every((line) => line.startsWith('    '))
    return { isExample, lines: lines.map((line) => (isExample ? line.slice(4) : line.trimStart())) }
  })
}

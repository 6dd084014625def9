/** The page docs/reference/commands.md: all commands, by the topics of `registry -help`. */
import { type CommandEntry, commandTable } from '../../registry/src/cli/command-table.ts'
import { commandsIn } from '../../registry/src/cli/help.ts'
import { connectionFlags } from '../../registry/src/client/node/agent-connection.ts'
import type { Flag } from '../../registry/src/formats/flags.ts'
import { documentedCommands, paragraphs, sortedFlags, typedFlag } from './documented-commands.ts'
import { anchor, plain, table } from './markdown.ts'

const introduction = `# Commands

\`registry COMMAND\` asks the agent of this host, or another one. Flags take one dash or two, and their value after \`=\` or a space. The exit code is 0
when all is done, 1 after a failure and 2 when nothing matched, unless the command says otherwise. \`registry COMMAND -help\` shows the same as this page. The
flags of \`registry agent\` are among its [options](options.md).

Made by \`npm run reference\` from the help of the commands.`

const others = 'Other commands'

export async function commandsPage(): Promise<string> {
  const titles = [...commandTable.topics.map(({ title }) => title), others]
  const byTopic = Map.groupBy(commandTable.commands, topicOf)
  const contents: string[] = []
  const sections: string[] = []
  for (const title of titles) {
    const entries = (byTopic.get(title) ?? []).toSorted((a, b) => (a.name < b.name ? -1 : 1))
    contents.push(`- ${title}: ${entries.map(({ name }) => `[${name}](${anchor(name)})`).join(', ')}`)
    sections.push('', `## ${title}`)
    for (const entry of entries) sections.push(...(await commandSection(entry)))
  }
  return [
    introduction,
    '',
    ...contents,
    '',
    '## Flags that say where the agent is',
    '',
    'All commands take these, too, except those that need no agent.',
    '',
    ...flagRows(connectionFlags),
    ...sections,
    '',
  ].join('\n')
}

/** The topic that names the command, or else a command like it: of the same group, and as harmless. */
function topicOf({ name, readOnly }: CommandEntry): string {
  const [word] = name.split(' ')
  const known = new Map(commandTable.commands.map((entry) => [entry.name, entry]))
  const isTyped = (row: readonly [string, string]) => commandsIn([row[0], '']).includes(name)
  const typed = commandTable.topics.find(({ rows }) => rows.some(isTyped))
  if (typed !== undefined) return typed.title
  const isLike: ((named: string) => boolean)[] = [
    (named) => name.startsWith(`${named} `) && !known.has(named),
    (named) => named.split(' ')[0] === word && known.get(named)?.readOnly === readOnly,
    (named) => named === name,
    (named) => named.split(' ')[0] === word,
  ]
  for (const is of isLike) {
    const found = commandTable.topics.find(({ rows }) => rows.flatMap(commandsIn).some(is))
    if (found !== undefined) return found.title
  }
  return others
}

async function commandSection({ name, summary }: CommandEntry): Promise<string[]> {
  const found = (await documentedCommands(name)).find(({ entry }) => entry.name === name)
  if (found === undefined) return []
  const { usage, help, flags, offline } = found.command
  const does = offline ? `${plain(summary)}. Needs no agent.` : `${plain(summary)}.`
  const parts = ['', `### ${name}`, '', does, '', '```', `registry ${usage}`, '```']
  for (const { isExample, lines } of help === undefined ? [] : paragraphs(help)) {
    parts.push('', ...(isExample ? ['```', ...lines, '```'] : lines.map(plain)))
  }
  return flags.length === 0 ? parts : [...parts, '', ...flagRows(flags)]
}

const flagRows = (flags: readonly Flag[]) =>
  table(
    ['flag', 'does'],
    sortedFlags(flags).map((flag) => [`\`${typedFlag(flag)}\``, plain(flag.help)]),
  )

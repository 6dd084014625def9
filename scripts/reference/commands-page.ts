/** The page docs/reference/commands.md: all commands, by the topics of `registry -help`. */
import { type CommandEntry, commandTable } from '../../registry/src/cli/command-table.ts'
import { commandsIn } from '../../registry/src/cli/help.ts'
import { connectionFlags } from '../../registry/src/client/node/agent-connection.ts'
import type { Flag } from '../../registry/src/formats/flags.ts'
import { documentedCommands, paragraphs, sortedFlags, typedFlag } from './documented-commands.ts'
import { anchor, plain, table } from './markdown.ts'

const introduction = `# Commands

This page describes every \`registry\` command. Run \`registry COMMAND -help\` to see the same information in a terminal. For the flags of
\`registry agent\`, see [Agent options](options.md).

- Commands connect to the agent on the local host by default. Use the [connection options](#connection-options) to choose another agent.
- Flags start with one or two dashes. Separate a flag from its value with \`=\` or a space.
- On a Docker host, \`registry\` runs in the agent's container and [cannot use most of the host's files](../guides/install-methods.md#run-commands-on-a-docker-host).
- Some options take a [filter expression](http-api.md#filters).
- A command exits with status 0 on success and 1 on failure. Some commands also use status 2. See [Exit statuses](exit-statuses.md).

This page is generated from the command help by \`npm run reference\`.`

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
    '## Connection options',
    '',
    'Every command that connects to an agent also accepts these flags.',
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
  const does = offline ? `${plain(summary)}. Does not require a running agent.` : `${plain(summary)}.`
  const parts = ['', `### ${name}`, '', does, '', '```', `registry ${usage}`, '```']
  for (const { isExample, lines } of help === undefined ? [] : paragraphs(help)) {
    parts.push('', ...(isExample ? ['```', ...lines, '```'] : lines.map(plain)))
  }
  return flags.length === 0 ? parts : [...parts, '', ...flagRows(flags)]
}

const flagRows = (flags: readonly Flag[]) =>
  table(
    ['Flag', 'Description'],
    sortedFlags(flags).map((flag) => [`\`${typedFlag(flag)}\``, plain(flag.help)]),
  )

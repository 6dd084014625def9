/** The page docs/reference/commands.md: all commands, by the topics of `registry -help`. */
import { type CommandEntry, commandTable } from '../../registry/src/cli/command-table.ts'
import { commandsIn } from '../../registry/src/cli/help.ts'
import { connectionFlags } from '../../registry/src/client/node/connection-flags.ts'
import type { Flag } from '../../registry/src/formats/flags.ts'
import { paragraphs, sortedFlags, typedFlag } from './documented-commands.ts'
import { anchor, plain, table } from './markdown.ts'

const introduction = `# Commands

This page describes every \`registry\` command. Run \`registry COMMAND -help\` to see the same information in a terminal. For the flags of
\`registry agent\`, see [Agent options](options.md).

- The syntax is \`registry COMMAND [options]\`, unless the command's section shows another.
- Commands connect to the agent on the local host by default. Use the [connection options](#connection-options) to choose another agent.
- Flags start with one or two dashes. Separate a flag from its value with \`=\` or a space.
- On a Docker host, \`registry\` runs in the agent's container and [cannot use most of the host's files](../guides/install-methods.md#run-commands-on-a-docker-host).
- Some options take a [filter expression](http-api.md#filters).
- A command exits with status 0 on success and 1 on failure. Some commands also use status 2. See [Exit statuses](exit-statuses.md).

This page is generated from the command help by \`npm run reference\`.`

const others = 'Other commands'
const commonTitle = 'Common options'
/** A flag that this many commands share is a common option. */
const commonUsesMin = 20

/** The heading under which each flag is described, by `flagKey`. */
type FlagHeadings = Map<string, string>

const flagKey = (flag: Flag) => `${typedFlag(flag)} ${flag.help}`
const isIgnored = ({ help }: Flag) => /(no effect on|^Ignored by) this command\.$/.test(help)

export async function commandsPage(): Promise<string> {
  const titles = [...commandTable.topics.map(({ title }) => title), others]
  const byTopic = Map.groupBy(commandTable.commands, topicOf)
  const common = await commonFlags()
  const headings: FlagHeadings = new Map(common.map((flag) => [flagKey(flag), commonTitle]))
  const contents: string[] = []
  const sections: string[] = []
  for (const title of titles) {
    const entries = (byTopic.get(title) ?? []).toSorted((a, b) => (a.name < b.name ? -1 : 1))
    const firstOfGroups = entries.filter(({ name }, at) => groupOf(name) !== groupOf(entries[at - 1]?.name ?? ''))
    contents.push(`- ${title}: ${firstOfGroups.map(({ name }) => `[${groupOf(name)}](${anchor(name)})`).join(', ')}`)
    sections.push('', `## ${title}`)
    for (const entry of entries) sections.push(...(await commandSection(entry, headings)))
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
    '',
    `## ${commonTitle}`,
    '',
    'A command accepts these flags if its section names them.',
    '',
    ...flagRows(common),
    ...sections,
    '',
  ].join('\n')
}

/** `acl token` for `acl token create`. */
const groupOf = (name: string) => name.split(' ').slice(0, 2).join(' ')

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

async function commonFlags(): Promise<Flag[]> {
  const commands = await Promise.all(commandTable.commands.map((entry) => entry.load()))
  const uses = commands.flatMap(({ flags }) => flags).filter((flag) => !isIgnored(flag))
  return [...Map.groupBy(uses, flagKey).values()].flatMap((same) =>
    same.length < commonUsesMin ? [] : same.slice(0, 1),
  )
}

async function commandSection(entry: CommandEntry, headings: FlagHeadings): Promise<string[]> {
  const { name, summary } = entry
  const { usage, help, flags, offline } = await entry.load()
  const does = offline ? `${plain(summary)}. Does not require a running agent.` : `${plain(summary)}.`
  const parts = ['', `### ${name}`, '', does]
  if (usage !== `${name} [options]`) parts.push('', '```', `registry ${usage}`, '```')
  const repeatsName = (line: string) => line.replace(' -format=json', '') === `$ registry ${name}`
  for (const { isExample, lines } of help === undefined ? [] : paragraphs(help)) {
    if (!lines.every(repeatsName)) parts.push('', ...(isExample ? ['```', ...lines, '```'] : lines.map(plain)))
  }
  return [...parts, ...flagSection(name, flags, headings)]
}

/** Describes each new flag and adds the flag to `headings`. Links to the flags that are already described. */
function flagSection(command: string, flags: readonly Flag[], headings: FlagHeadings): string[] {
  const newFlags: Flag[] = []
  const links: string[] = []
  const ignoredNames: string[] = []
  for (const flag of sortedFlags(flags)) {
    const heading = headings.get(flagKey(flag))
    if (isIgnored(flag)) ignoredNames.push(`\`-${flag.name}\``)
    else if (heading !== undefined) links.push(`[\`-${flag.name}\`](${anchor(heading)})`)
    else newFlags.push(flag)
  }
  for (const flag of newFlags) headings.set(flagKey(flag), command)
  const lines = newFlags.length === 0 ? [] : ['', ...flagRows(newFlags)]
  if (links.length > 0) lines.push('', `${newFlags.length === 0 ? 'Flags' : 'Other flags'}: ${links.join(', ')}.`)
  if (ignoredNames.length > 0) lines.push('', `Ignores ${ignoredNames.join(' and ')}.`)
  return lines
}

const flagRows = (flags: readonly Flag[]) =>
  table(
    ['Flag', 'Description'],
    sortedFlags(flags).map((flag) => [`\`${typedFlag(flag)}\``, plain(flag.help)]),
  )

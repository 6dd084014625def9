/** The pages of `docker rollcall --help`. */
import { type Command, commands, type HelpPage, subcommands, summary } from './command-table.ts'

/** In the order in which a new user needs the commands. `hosts` appears as `host ls`. */
const groups: Record<string, Command[]> = {
  'Set up': ['init', 'connect', 'disconnect', 'access'],
  Deploy: ['compose', 'plan', 'history', 'rollback', 'jobs'],
  Monitor: ['status', 'ui', 'notify'],
  'Back up and fail over': ['backup', 'restore', 'clone', 'failover', 'protect'],
  'Maintain the hosts': ['host', 'drain', 'undrain', 'move', 'prune'],
  'Give up lost hosts and data': ['abandon', 'readmit', 'forget'],
  Other: ['serve', 'version'],
}

/** @param args the words after the command, which may name a subcommand */
export function usageOf(command: string | undefined, args: readonly string[] = []): string {
  if (command === undefined || !Object.hasOwn(commands, command)) return overview()
  const [usage, text, ...paragraphs]: HelpPage = commands[command as Command]
  const pages = subcommands.get(command)
  if (pages === undefined) return pageText([command], [usage, text, ...paragraphs])
  const name = args.find((word) => !word.startsWith('-')) ?? ''
  const page = pages.get(name)
  if (page !== undefined) return pageText([command, name], page)
  return pageText([command], [usage, text, listText('Commands', [...pages]), ...paragraphs, pointerFor([command])])
}

function overview(): string {
  const lists = Object.entries(groups).map(([title, names]) =>
    listText(
      title,
      names.map((name) => [name, commands[name]]),
    ),
  )
  return pageText([], ['COMMAND', summary, ...lists, pointerFor([])])
}

function pageText(words: readonly string[], [usage, ...paragraphs]: HelpPage): string {
  return [['Usage:  docker rollcall', ...words, usage].filter(Boolean).join(' '), ...paragraphs].join('\n\n')
}

function listText(title: string, entries: readonly [name: string, page: HelpPage][]): string {
  return [`${title}:`, ...entries.map(([name, [, text]]) => `  ${name.padEnd(12)}${text}`)].join('\n')
}

function pointerFor(words: readonly string[]): string {
  return `Run "${['docker rollcall', ...words].join(' ')} COMMAND --help" for more information on a command.`
}

/** The page docs/reference/messages.md: messages with a remedy, as the sources have them, by the place where users see them. */
import { plain, table } from './markdown.ts'
import { answersWithAdvice, hostScripts, type Message, programMessages, scriptMessages } from './messages.ts'

const introduction = `# Messages

This page lists the errors and warnings that suggest a fix, grouped by where they appear. \`…\` stands for a value that varies, such as a name, a number or
a reason. [Troubleshooting](../guides/troubleshoot-cluster.md) explains the most common errors, and also covers problems that produce no message.

This page is generated from the source code by \`npm run reference\`.`

const commands = 'Commands'
const agent = 'Agent log'
const requests = 'HTTP API responses'

export function messagesPage(): string {
  const programs = Map.groupBy(programMessages('registry/src').filter(isUseful), placeOf)
  const sections: [string, Message[]][] = [
    ...Object.entries(hostScripts).map(([title, scripts]): [string, Message[]] => [
      title,
      scripts.flatMap(scriptMessages).filter(isUseful),
    ]),
    [agent, programs.get(agent) ?? []],
    [commands, [...(programs.get(commands) ?? []), ...answersWithAdvice()]],
    [requests, programs.get(requests) ?? []],
    ['Registrator', programMessages('registrator/src').filter(isUseful)],
    ['Docker plugin', programMessages('compose/deploy/src').filter(isUseful)],
  ]
  return [
    introduction,
    ...sections.flatMap(([title, messages]) => [
      '',
      `## ${title}`,
      '',
      ...table(['Message', 'What to do'], rows(messages)),
    ]),
    '',
  ].join('\n')
}

/** Some texts are put together from values alone. */
const isUseful = ({ text, remedy }: Message) => /\w{2,} \w/.test(text) && /\w{3}/.test(remedy)

function placeOf({ file }: Message): string {
  if (/^registry\/src\/(http|store)\/(?!server\/)/.test(file)) return requests
  const isOfCommands = /^registry\/src\/(client|cli|formats\/(key-value-)?flags)\b/.test(file)
  return isOfCommands ? commands : agent
}

const rows = (messages: readonly Message[]) => {
  const lines = messages.map(({ text, remedy }) => [plain(text), plain(remedy)])
  return [...new Map(lines.map((line) => [line.join(), line])).values()].sort(([a = ''], [b = '']) => (a < b ? -1 : 1))
}

/** The page docs/reference/messages.md: messages with a remedy, as the sources have them, by the place where users see them. */
import { plain, table } from './markdown.ts'
import { answersWithAdvice, hostScripts, type Message, programMessages, scriptMessages } from './messages.ts'

const introduction = `# Messages

Errors and warnings that say what to do, by the place where they are seen. \`…\` is a name, a number or a reason. [Troubleshooting](../troubleshooting.md)
explains the frequent ones, and has problems without a message.

Made by \`npm run reference\` from the sources.`

const commands = 'Commands'
const agent = 'The log of the agent'
const requests = 'Answers to requests'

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
    ['The registrator', programMessages('registrator/src').filter(isUseful)],
  ]
  return [
    introduction,
    ...sections.flatMap(([title, messages]) => [
      '',
      `## ${title}`,
      '',
      ...table(['message', 'what to do'], rows(messages)),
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

import assert from 'node:assert/strict'
import { agentFlags } from '../config/configure.ts'
import { parseFlags } from '../formats/flags.ts'
import { parseArgs } from './command-args.ts'
import { commandGroups, commands, commandTable } from './command-table.ts'
import { commandsIn, groupHelp } from './help.ts'

describe('the help of the whole command line', () => {
  const names = [...commands, ...commandGroups].map(({ name }) => name)

  it('fits on a screen', () => {
    const lines = groupHelp('', commandTable, 'registry').split('\n')
    assert.ok(lines.length <= 45, `${lines.length} lines`)
    assert.deepEqual(
      lines.filter((line) => line.length > 90),
      [],
    )
  })

  it('names commands that exist, and every word that a command begins with', () => {
    const named = commandTable.topics.flatMap(({ rows }) => rows).flatMap(commandsIn)
    assert.deepEqual(
      named.filter((name) => !names.includes(name)),
      [],
    )
    const help = groupHelp('', commandTable, 'registry')
    for (const name of names) assert.match(help, new RegExp(`\\b${name.split(' ')[0]}\\b`))
  })
})

describe('examples in the help of a command', () => {
  /** The words of a shell, up to a pipe, a redirection or a comment. */
  function wordsOf(line: string): string[] {
    const args: string[] = []
    for (const [, word = ''] of line.matchAll(/((?:[^\s'"]|'[^']*'|"[^"]*")+)/g)) {
      if (/^[|>#]/.test(word)) break
      args.push(word.replace(/'([^']*)'|"([^"]*)"/g, (_, single, double) => single ?? double))
    }
    return args
  }

  /** Examples by the command whose help has them. */
  async function examples(): Promise<[name: string, lines: string[]][]> {
    const texts: [string, string][] = commandGroups.map(({ name, help = '' }) => [name, help])
    for (const { name, load } of commands) texts.push([name, (await load()).help ?? ''])
    return texts.map(([name, help]) => [
      name,
      [...help.matchAll(/^ {4}\$ registry (.*)$/gm)].map(([, line = '']) => line),
    ])
  }

  it('are what the command takes', async () => {
    for (const line of (await examples()).flatMap(([, lines]) => lines)) {
      const argv = wordsOf(line)
      const row = commands.find(({ name }) => `${argv.join(' ')} `.startsWith(`${name} `))
      if (row === undefined) {
        assert.equal(argv[0], 'agent', line)
        assert.deepEqual(parseFlags(argv.slice(1), agentFlags).errors, [], line)
        continue
      }
      const command = await row.load()
      const { args, errors } = parseArgs(command, argv.slice(row.name.split(' ').length))
      assert.deepEqual(errors, [], line)
      assert.deepEqual(
        args.filter((word) => command.takesNoArguments || /^-./.test(word)),
        [],
        line,
      )
    }
  })

  it('are there for every command', async () => {
    const without = (await examples()).filter(([name, lines]) => {
      return lines.length === 0 && commands.some((command) => command.name === name)
    })
    assert.deepEqual(
      without.map(([name]) => name),
      [],
    )
  })
})

/**
 * Every command that `status` can advise must exist, and must work where the user is. The commands come from the source of the problems,
 * so a new kind of problem is checked without a fixture.
 */
import assert from 'node:assert/strict'
import { parseArgs } from '../../registry/src/cli/command-args.ts'
import { commandTable } from '../../registry/src/cli/command-table.ts'
import { commandIn } from '../../registry/src/cli/help.ts'
import { literalTexts } from '../../test/architecture/literals.ts'
import { sourceFiles } from '../../test/architecture/source.ts'
import { assertMentions } from '../../test/mentions.ts'
import { parseCommandLine, UsageError } from '../deploy/src/cli/command-line.ts'
import { parseComposeArguments } from '../deploy/src/cli/commands/compose-arguments.ts'
import { runHostCommand } from '../deploy/src/cli/installation/host-command.ts'
import { clusterCommands } from '../deploy/src/cli/run-command.ts'
import { withLaptopStep } from '../deploy/src/cli/warnings/laptop-steps.ts'

const statusSources = [
  /^registry\/src\/diagnosis\/(problems|overview|projects)\//,
  /^registry\/src\/diagnosis\/cluster-status\.ts$/,
  /^registry\/src\/api\/(overview|plugin\/public-port-text)/,
  /^registry\/src\/agent\/members\/sync-problems\.ts$/,
  /^compose\/deploy\/src\/cli\/(commands\/status|warnings\/(port-problems|laptop-steps))\.ts$/,
  /^compose\/deploy\/src\/cli\/balance\/balance-report\.ts$/,
  /^compose\/deploy\/src\/operations\/projects\/(former|uncovered)-data\.ts$/,
]

const plugin = 'docker rollcall '
const onLaptop = /^docker (--context )?rollcall /
const program = /^(docker|registry|registrator|scripts\/\S+)( |$)/
/** Words that tell the user to log in to a host. `NAME` stands for a host's name. */
const place = /\b(there|on (NAME|(a|any|each|its|that|this|the|another)( other)? (host|server)))\b/i
/** A command that a text describes or warns of. */
const mention = /\b(Do not run|secured with|while) $/

/** The words without their quotes, and with an example for each placeholder that has a format. */
const wordsOf = (command: string): string[] =>
  command
    .replace('--at TIME', '--at 2h')
    .replace('target URL', 'target s3:s3.invalid/backups')
    .replace('backup test NAME', 'backup test shop')
    .split(' ')

class Reached extends Error {}
const isReached = (error: unknown): boolean =>
  error instanceof Reached || (error instanceof Error && isReached(error.cause))
/** Stands for the cluster, its resources and the laptop. Ends a command at its first call, when the arguments have been accepted. */
const outside: never = new Proxy(() => {}, {
  get: () => outside,
  apply() {
    throw new Reached()
  },
}) as never

describe('the advice of status', () => {
  async function usageError(words: string[]): Promise<string | undefined> {
    try {
      const { command, args } = parseCommandLine(words.slice(1))
      if (command === 'compose') return parseComposeArguments(args).command ? undefined : 'no command of Compose'
      if (command === 'ui') return args.length > 0 ? 'takes no arguments' : undefined
      if (command === 'init' || command === 'host' || (command === 'access' && args[0] === 'rotate'))
        await runHostCommand(command, args, outside)
      else await clusterCommands[command as keyof typeof clusterCommands](outside, args, outside)
    } catch (error) {
      if (error instanceof UsageError) return error.message
      // `access rotate` reads the saved settings before its first call.
      const lacksSettings = error instanceof Error && error.message.startsWith('not connected to a cluster')
      if (!isReached(error) && !lacksSettings) throw new Error(words.join(' '), { cause: error })
    }
    return undefined
  }

  async function pluginFault(line: string): Promise<string | undefined> {
    const words = wordsOf(line)
    const isParsed = words[2] === 'compose' || (await usageError([...words, '--unknown'])) !== undefined
    return isParsed ? usageError(words) : 'the command has not parsed its arguments before its first call'
  }

  async function registryFault(line: string): Promise<string | undefined> {
    const words = wordsOf(line).slice(1)
    const entry = commandIn(words, commandTable, 'registry')
    if (entry === undefined) return 'no such command'
    const command = await entry.load()
    const { errors, args } = parseArgs(command, words.slice(entry.name.split(' ').length))
    return errors[0] ?? (command.takesNoArguments && args.length > 0 ? 'takes no arguments' : undefined)
  }

  /** The faults of the commands in one source file. */
  async function faultsIn(source: string): Promise<{ commands: string[]; faults: string[] }> {
    const commands = new Set<string>()
    const faults = new Set<string>()
    for (const text of literalTexts(source)) {
      if (/^(docker rollcall|registry) \S/.test(text)) for (const step of text.split('; ')) commands.add(step)
      for (const sentence of text.split(/(?<=\.) (?=[A-Z])/))
        for (const { 1: command = '', index } of sentence.matchAll(/"([^"]+)"/g)) {
          if (!program.test(command) || mention.test(sentence.slice(0, index))) continue
          commands.add(command)
          if (!onLaptop.test(command) && !place.test(sentence)) faults.add(`${command}: names no host`)
        }
    }
    for (const command of commands) {
      const parse = command.startsWith(plugin) ? pluginFault : command.startsWith('registry ') && registryFault
      const fault = parse && (await parse(command.trim()))
      if (fault) faults.add(`${command}: ${fault}`)
    }
    return { commands: [...commands], faults: [...faults] }
  }

  it('has only commands that the command lines accept, and names the host for each command of a host', async () => {
    const commands: string[] = []
    const faults: string[] = []
    for (const { path, text } of sourceFiles().filter(({ path }) => statusSources.some((each) => each.test(path)))) {
      const found = await faultsIn(text)
      commands.push(...found.commands)
      faults.push(...found.faults.map((fault) => `${path}: ${fault}`))
    }
    assert.deepEqual(faults, [])
    assertMentions(commands, 'failover --from NAME', 'host replace NAME USER@NEW', 'backup now NAME', 'registry doctor')
  })

  it('is checked in a new kind of problem', async () => {
    const { faults } = await faultsIn(`
      const problem = (host: string, isLate: boolean): Problem => ({
        detail: phrase\`Run \${code('registry reload')}. Or run \${code(\`docker rollcall drain --now \${host}\`)}.\`,
        next: { command: \`docker rollcall \${isLate ? 'protect' : 'repair'} \${shellWord(host)}\` },
        parts: () => [{ command: 'registry members -healthy' }, { command: 'docker rollcall host replace NAME' }],
      })`)
    assert.deepEqual(
      faults.map((fault) => fault.replace(/:.*/s, '')),
      [
        'registry reload',
        'docker rollcall drain --now NAME',
        'docker rollcall repair NAME',
        'registry members -healthy',
        'docker rollcall host replace NAME',
      ],
    )
  })

  it('names a host for each next step that the plugin cannot run', () => {
    const stepFor = (Command: string, project?: string): string => {
      const Next = { Label: '', Page: '', Command, Node: '' }
      const problem = { ID: 'id', Status: 'warning' as const, Title: '', Detail: '', Next }
      const step = withLaptopStep({ agent: 'host1', project })(problem).Next
      return `${step.Node}$ ${step.Command}`
    }
    assert.equal(stepFor('registry members -health'), 'host1$ registry members -health')
    assert.equal(stepFor('docker rollcall protect blog'), '$ docker rollcall protect blog')
    assert.equal(stepFor('registry projects blog'), '$ docker rollcall status blog')
    assert.equal(stepFor('registry projects blog', 'blog'), '$ docker rollcall compose -p blog ps -a')
  })
})

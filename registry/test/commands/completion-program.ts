/** The command line with a long completion timeout, so that tests do not depend on the load of the machine. */
import { commands, commandTable } from '../../src/cli/command-table.ts'
import { completion } from '../../src/cli/commands/completion.ts'

commands.find(({ name }) => name === 'completion')!.load = async () => completion(commandTable, 60_000)
await import('../../src/cli/main.ts')

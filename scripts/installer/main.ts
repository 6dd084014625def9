/**
 * The program behind join.sh, upgrade.sh and leave.sh: `main.ts SCRIPT DIRECTORY ARGUMENT...`. Hosts run these sources without
 * npm, so the installer imports only Node's modules.
 */
import { inspect } from 'node:util'
import { printError, speakAs } from './host/terminal.ts'
import { Failure } from './lib/errors.ts'

const scripts = {
  join: async () => (await import('./join/join.ts')).join,
  upgrade: async () => (await import('./upgrade/upgrade.ts')).upgrade,
  leave: async () => (await import('./leave/leave.ts')).leave,
}

const [script, root, ...args] = process.argv.slice(2) as [keyof typeof scripts, string, ...string[]]
speakAs(script)
process.env.PATH += ':/usr/sbin:/sbin'
try {
  await (await scripts[script]())(root, args)
} catch (error) {
  const isExplained = error instanceof Failure || (error instanceof Error && 'syscall' in error)
  const message = isExplained ? error.message : inspect(error)
  if (message) printError(`scripts/${script}.sh: ${message}`)
  process.exitCode = error instanceof Failure ? error.status : 1
}
process.exit()

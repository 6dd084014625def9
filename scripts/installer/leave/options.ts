/** The arguments of leave.sh. */
import { fail } from '../lib/errors.ts'
import { isSshTarget, parseTargets } from '../remote/machine.ts'

export interface LeaveOptions {
  /** As typed, for the script on another host. */
  flags: string[]
  isConfirmed: boolean
  isDryRun: boolean
  purges: boolean
  restoresDns: boolean
  /** The name of a host that is down. */
  name: string
  targets: string[]
}

const knownFlags = ['--yes', '--purge', '--restore-docker-dns', '--dry-run']

export function parseLeaveOptions(args: string[]): LeaveOptions {
  const operands = args.filter((word) => !knownFlags.includes(word))
  const unknown = operands.find((word) => word.startsWith('-'))
  if (unknown) fail(`unknown option "${unknown}"; see scripts/leave.sh --help`)
  const targets = parseTargets(operands.filter(isSshTarget))
  const [name, second] = operands.filter((word) => !isSshTarget(word))
  if (name !== undefined && !/^[\w.-]+$/.test(name))
    fail(`expected a host name, received "${name}"; run "registry members" to list the hosts`)
  if (second !== undefined) fail(`expected one host name, received "${name}" and "${second}"`)
  if (name && targets.length > 0)
    fail(
      `expected either hosts to reach over SSH or one host that is down, received "${targets[0]}" and "${name}"; to reach ${name} over SSH, write ssh://${name}`,
    )
  return {
    flags: knownFlags.filter((flag) => args.includes(flag)),
    isConfirmed: args.includes('--yes'),
    isDryRun: args.includes('--dry-run'),
    purges: args.includes('--purge'),
    restoresDns: args.includes('--restore-docker-dns'),
    name: name ?? '',
    targets,
  }
}

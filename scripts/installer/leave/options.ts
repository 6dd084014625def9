/** The arguments of leave.sh. */
import { parseArguments } from '../lib/arguments.ts'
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

export function parseLeaveOptions(args: string[]): LeaveOptions {
  const { values, positionals: operands } = parseArguments('leave', args, {
    yes: { type: 'boolean' },
    purge: { type: 'boolean' },
    'restore-docker-dns': { type: 'boolean' },
    'dry-run': { type: 'boolean' },
  })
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
    flags: Object.keys(values).map((flag) => `--${flag}`),
    isConfirmed: values.yes ?? false,
    isDryRun: values['dry-run'] ?? false,
    purges: values.purge ?? false,
    restoresDns: values['restore-docker-dns'] ?? false,
    name: name ?? '',
    targets,
  }
}

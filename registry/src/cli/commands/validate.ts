/** `validate`: reads configuration files like the agent, and reports the same mistakes and warnings. */

import type { Definitions } from '../../agent/local/definitions.ts'
import type { AgentConfig } from '../../config/agent-config.ts'
import { configure } from '../../config/configure.ts'
import { systemWithInput } from '../../config/host-system.ts'
import { AgentTls } from '../../daemon/agent-tls.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { linesOf } from '../../lib/one-line.ts'
import { defineCommand, WrongUsage } from '../command.ts'

export const validate = defineCommand({
  usage: 'validate [options] FILE_OR_DIRECTORY...',
  help: `Reports each error with its file and key. The agent's command-line flags are not taken into account, so the
files must contain all required settings, such as data_dir. Certificates and keys are also checked. If one of them
cannot be opened on this host, the command prints a warning.

    $ registry validate /etc/rollcall
    $ registry validate - <agent.hcl`,
  offline: true,
  flags: [
    {
      ...stringFlag('config-format', 'json|hcl', "Format of all files. Default: determined by each file's extension."),
      oneOf: ['json', 'hcl'],
    },
    booleanFlag('quiet', 'Print nothing if the configuration is valid.'),
  ],
  async run({ flags, args, out, err, readBytes }) {
    if (args.length === 0) throw new WrongUsage('Must specify at least one config file or directory')
    const argv = args.map((path) => `-config-file=${path}`)
    if (flags['config-format'] !== undefined) argv.push(`-config-format=${flags['config-format']}`)
    const configured = configure(argv, await systemWithInput(args, readBytes), false)
    if ('help' in configured) return 0
    const { errors, warnings } = 'config' in configured ? findingsOf(configured.config) : configured
    if (errors.length > 0) {
      err(linesOf(`Config validation failed: ${[...errors, ...warnings].join('\n')}`))
      return 1
    }
    if (flags.quiet) return 0
    for (const warning of warnings) err(warning)
    out('Configuration is valid!')
    return 0
  },
})

/** Mistakes and warnings; also reads certificates, as the agent does at its start. */
function findingsOf(config: AgentConfig): { errors: string[]; warnings: string[] } {
  const warnings = [...config.warnings, ...checksWithoutService(config.definitions)]
  try {
    new AgentTls(config.tls, (warning) => warnings.push(warning))
  } catch (error) {
    const { message, cause } = error as Error
    if ((cause as NodeJS.ErrnoException | undefined)?.syscall === undefined) return { errors: [message], warnings }
    // A file that cannot be opened is no mistake: configurations are validated on other machines, and by other users.
    warnings.push(`the agent would fail to start as this user on this host: ${message}`)
  }
  return { errors: [], warnings }
}

/** Checks of services that no file defines: the agent starts only if it has the service from elsewhere. */
export function checksWithoutService({ services, checks }: Definitions): string[] {
  const known = new Set(services.map(({ service }) => service.id))
  return checks
    .filter(({ serviceId }) => serviceId !== '' && !known.has(serviceId))
    .map(
      ({ id, serviceId }) =>
        `check "${id}" refers to the service "${serviceId}", which is not defined in any file; the agent will start only if that service was already registered through the HTTP API`,
    )
}

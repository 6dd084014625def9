/** Do the files of the agent have mistakes, and does the running agent have what they say? */
import { consulVersion } from '../../api/versions.ts'
import { configure } from '../../config/configure.ts'
import { debugConfig } from '../../config/debug-config.ts'
import { checksWithoutService } from '../commands/validate.ts'
import { type ConfigSource, configSource } from './expected-config.ts'
import { type DoctorCheck, type Finding, isRollcall, ok, skipped } from './finding.ts'
import { askedAgent, systemIn } from './local-agents.ts'

interface ConfigurationFacts {
  source: Pick<ConfigSource, 'words' | 'isRunning'>
  errors: readonly string[]
  warnings: readonly string[]
  /** The options in the files now, and in the running agent; undefined if they cannot be compared. */
  options: { now: Record<string, unknown>; running: Record<string, unknown> } | undefined
}

export const configurationCheck: DoctorCheck = {
  name: 'configuration',
  async run(context) {
    const asked = await context.agent
    if (asked.kind === 'agent' && !isRollcall(asked.self))
      return [skipped('the agent is Consul; use "consul validate" to check its configuration')]
    const source = await configSource(context)
    if (source === undefined && asked.kind === 'agent') {
      return [
        skipped(`the configuration files are in the agent's container or on another host; run "registry doctor" there`),
      ]
    }
    if (source === undefined) {
      return [
        skipped(
          'no agent process is running here and /etc/rollcall does not exist; use -config-dir to specify the configuration',
        ),
      ]
    }
    if (source.isHidden) return [skipped("only root and the agent's user can read the configuration files")]
    const configured = configure(source.words, systemIn(source.folder), false)
    if ('errors' in configured) return judgeConfiguration({ source, ...configured, options: undefined })
    if (!('config' in configured)) return [skipped('the agent was started with -help')]
    const { config } = configured
    const isAsked = source.isRunning && asked.kind === 'agent' && (await askedAgent(context)) !== undefined
    return judgeConfiguration({
      source,
      errors: [],
      // Services of a running agent may have been registered over HTTP.
      warnings: [...config.warnings, ...(source.isRunning ? [] : checksWithoutService(config.definitions))],
      options: isAsked ? { now: debugConfig(config, consulVersion), running: asked.self.DebugConfig } : undefined,
    })
  },
}

/** Options that the agent chooses itself, or that a reload changes. */
const notCompared = /^(?:NodeID|Version.*|DNSPort|DNSAddrs|HTTPS.*|Logging|Revision|.*File|.*Path|Verify.*|Encrypt.*)$/

export function judgeConfiguration({ source, errors, warnings, options }: ConfigurationFacts): Finding[] {
  const paths = source.words.flatMap((word) => /^--?config-(?:dir|file)=(.+)$/.exec(word)?.[1] ?? [])
  const location = paths.join(' ')
  if (errors.length > 0) {
    const consequence = source.isRunning
      ? 'The agent is still running with its previous configuration, but would fail to restart.'
      : 'The agent cannot start.'
    return errors.map((error) => ({
      status: 'error',
      text: error.trim(),
      advice: `${consequence} Fix the error${location === '' ? '' : `, then check the result with "registry validate ${location}"`}.`,
    }))
  }
  const changed = options === undefined ? [] : changedOptions(options)
  return [
    ...warnings.map((text): Finding => ({ status: 'warning', text })),
    ...(changed.length === 0
      ? []
      : [
          {
            status: 'warning' as const,
            text: `options in the configuration files have changed since the agent started: ${changed.join(', ')}`,
            advice: 'Restart the agent to apply the changes (systemctl restart rollcall).',
          },
        ]),
    ...(warnings.length + changed.length === 0
      ? [ok(location === '' ? 'the configuration is valid' : `the configuration in ${location} is valid`)]
      : []),
  ]
}

function changedOptions({ now, running }: NonNullable<ConfigurationFacts['options']>): string[] {
  return Object.keys(now).filter(
    (name) => !notCompared.test(name) && name in running && JSON.stringify(now[name]) !== JSON.stringify(running[name]),
  )
}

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
    if (asked.kind === 'agent' && !isRollcall(asked.self)) return [skipped('Consul has other options: consul validate')]
    const source = await configSource(context)
    if (source === undefined && asked.kind === 'agent') {
      return [skipped('the files of the agent are in its container, or on its host: registry doctor sees them there')]
    }
    if (source === undefined) {
      return [skipped('no agent runs here as a process, and there is no /etc/rollcall; -config-dir names its files')]
    }
    if (source.isHidden) return [skipped('only root and the user of the agent may read its files')]
    const configured = configure(source.words, systemIn(source.folder), false)
    if ('errors' in configured) return judgeConfiguration({ source, ...configured, options: undefined })
    if (!('config' in configured)) return [skipped('the agent only shows its help')]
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
      ? 'The agent goes on as it was started, and would not start again.'
      : 'The agent does not start.'
    return errors.map((error) => ({
      status: 'error',
      text: error.trim(),
      advice: `${consequence} Correct it${location === '' ? '' : `; "registry validate ${location}" says whether all is right`}.`,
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
            text: `the files have changed since the agent was started: ${changed.join(', ')}`,
            advice: 'These options count when the agent is started again (systemctl restart rollcall).',
          },
        ]),
    ...(warnings.length + changed.length === 0
      ? [ok(location === '' ? 'the options have no mistakes' : `${location} has no mistakes`)]
      : []),
  ]
}

function changedOptions({ now, running }: NonNullable<ConfigurationFacts['options']>): string[] {
  return Object.keys(now).filter(
    (name) => !notCompared.test(name) && name in running && JSON.stringify(now[name]) !== JSON.stringify(running[name]),
  )
}

/**
 * Reads the configuration again while the agent runs, for SIGHUP and `PUT /v1/agent/reload`. Applies the log level, the services,
 * checks, watches and the agent's own tokens of files, certificates, messages and backups; logs the names of other changed options, which take
 * effect at the next start.
 */
import type { AgentConfig } from '../config/agent-config.ts'
import type { ConfigureResult } from '../config/configure.ts'
import { BadRequest, Refused } from '../errors.ts'
import type { Logger } from './logger.ts'
import type { ServiceManager } from './service-manager.ts'

interface ConfigReloadOptions {
  /** Uses the flags of the start and the files as they are now. */
  configure(): ConfigureResult
  config: AgentConfig
  logs: Pick<Logger, 'log' | 'setLevel'>
  serviceManager: Pick<ServiceManager, 'duringReload'>
}

/** The part of the configuration that a reload passes to the agent. */
type ReloadedConfig = Pick<AgentConfig, 'definitions' | 'watches' | 'tokens' | 'tls' | 'notify' | 'backup'>

/** Keys that a reload applies, or that are no options at all. */
const notOptions = new Set([
  ...['warnings', 'notes', 'offline', 'logLevel'],
  ...['definitions', 'watches', 'tokens', 'tls', 'notify', 'backup'],
])

export class ConfigReload {
  readonly #options: ConfigReloadOptions
  #current: AgentConfig
  #apply: (defined: ReloadedConfig) => Promise<void> = async () => {}

  constructor(options: ConfigReloadOptions) {
    this.#options = options
    this.#current = options.config
  }

  /** Sets how a reload reaches the agent, once that runs. @param apply rejects with BadRequest and changes nothing if it cannot */
  apply(apply: (defined: ReloadedConfig) => Promise<void>): void {
    this.#apply = apply
  }

  /** @throws Refused with every mistake, having changed nothing */
  run(): Promise<void> {
    return this.#options.serviceManager.duringReload(() => this.#run())
  }

  async #run(): Promise<void> {
    const { configure, logs } = this.#options
    logs.log('info', 'agent', 'Reloading configuration...')
    const configured = configure()
    if ('errors' in configured) {
      throw this.#refused(configured.errors.join('\n'))
    }
    if (!('config' in configured)) return
    const { config } = configured
    try {
      await this.#apply(config)
    } catch (error) {
      throw error instanceof BadRequest ? this.#refused(error.message) : error
    }
    for (const warning of config.warnings) logs.log('warn', 'agent', warning)
    const names = Object.keys(config) as (keyof AgentConfig)[]
    const changed = names.filter((name) => {
      return !notOptions.has(name) && JSON.stringify(config[name]) !== JSON.stringify(this.#current[name])
    })
    if (changed.length > 0) {
      const list = [...new Set(changed.map(optionName))].join(', ')
      logs.log('warn', 'agent', `these changed options take effect only after a restart: ${list}`)
    }
    logs.setLevel(config.logLevel)
    this.#current = { ...this.#current, logLevel: config.logLevel }
  }

  #refused(reason: string): Refused {
    this.#options.logs.log('error', 'agent', `Failed to reload configs: ${reason}`)
    return new Refused(reason)
  }
}

function optionName(name: keyof AgentConfig): string {
  return name === 'explicitPorts' ? 'ports' : name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)
}

/**
 * The tokens that this agent itself uses: those of its configuration, which a reload replaces, and those set over HTTP,
 * which take precedence. With `enable_token_persistence` the latter are in the data directory and survive a restart.
 */
import type { Disk, Log } from '../../io/io.ts'
import { loadJson, saveJson } from '../storage/json-file.ts'

/**
 * `default`: requests without a token, and services without one. `agent`: this node's own entry in the catalog. `recovery`: opens
 * this agent alone, without servers too. `files`: services of configuration files.
 */
const agentTokenKinds = ['default', 'agent', 'recovery', 'replication', 'dns', 'files'] as const
export type AgentTokenKind = (typeof agentTokenKinds)[number]
/** Secrets by kind; '' or absent: none. */
export type AgentTokenSecrets = Partial<Record<AgentTokenKind, string>>

/** The option names that users know, for messages. */
export const tokenOptions: Readonly<Record<AgentTokenKind, string>> = {
  default: 'acl.tokens.default',
  agent: 'acl.tokens.agent',
  recovery: 'acl.tokens.agent_recovery',
  replication: 'acl.tokens.replication',
  dns: 'acl.tokens.dns',
  files: 'acl.tokens.config_file_service_registration',
}

interface AgentTokenOptions {
  /** The tokens of the configuration. */
  configured?: AgentTokenSecrets | undefined
  management?: string
}

/** A secret that this agent alone takes for the token `target`. */
interface TokenAlias {
  secret: string
  target: string
}

const file = 'acl-tokens.json'

/** Whether this kind of token is for the agent's own work. DNS queries carry no token, so they count as such. */
const isOfAgent = (kind: AgentTokenKind) => kind === 'agent' || kind === 'files' || kind === 'dns'

export class AgentTokens {
  readonly #log: Log
  /** The disk for tokens set over HTTP; undefined: they are not persisted. */
  readonly #disk: Disk | undefined
  #configured: AgentTokenSecrets
  #setOverHttp: AgentTokenSecrets
  #hostToken = ''
  #alias: TokenAlias | undefined
  /** The secret of `acl.tokens.initial_management` on a server; else ''. */
  readonly management: string
  readonly #listeners = new Set<() => void>()

  private constructor(log: Log, disk: Disk | undefined, options: AgentTokenOptions, set: AgentTokenSecrets) {
    this.#log = log
    this.#disk = disk
    this.#configured = options.configured ?? {}
    this.management = options.management ?? ''
    this.#setOverHttp = set
    if (disk !== undefined) this.#warnOfBoth()
  }

  /** Tokens for an agent that persists nothing. */
  static inMemory(log: Log, options: AgentTokenOptions = {}): AgentTokens {
    return new AgentTokens(log, undefined, options, {})
  }

  /** @throws Corrupt, TooNew */
  static async open(io: { disk: Disk; log: Log }, options: AgentTokenOptions = {}): Promise<AgentTokens> {
    const stored = (await loadJson(io.disk, file)) as Record<string, unknown> | undefined
    const known = agentTokenKinds.filter((kind) => typeof stored?.[kind] === 'string')
    const kept = Object.fromEntries(known.map((kind) => [kind, stored![kind] as string]))
    return new AgentTokens(io.log, io.disk, options, kept)
  }

  /** The secret; '' when there is none. */
  get(kind: AgentTokenKind): string {
    // An option that is not given is an empty text.
    return this.#setOverHttp[kind] ?? (this.#configured[kind] || (isOfAgent(kind) ? this.#hostToken : ''))
  }

  /** Sets the token that a protected cluster gives to each agent. It is used where no other is configured. */
  useHostToken(secret: string): void {
    if (secret === this.#hostToken) return
    this.#hostToken = secret
    this.#changed()
  }

  /** The token that the cluster gave to this agent; '' in a cluster that does not protect itself. */
  get hostToken(): string {
    return this.#hostToken
  }

  useAlias(alias: TokenAlias): void {
    this.#alias = alias
    this.#changed()
  }

  get alias(): TokenAlias | undefined {
    return this.#alias
  }

  /** The secret with which the agent writes its own node to the catalog. */
  get forCatalogWrites(): string {
    return this.get('agent') || this.management || this.get('default')
  }

  /**
   * The secret with which the agent reads the jobs of `exec`, and writes their output. Never the management token: the
   * sender of a job chooses its keys.
   */
  get forRemoteExecution(): string {
    return this.get('agent') || this.get('default')
  }

  /** Sets a token over HTTP; '' removes it. Resolves when it is on the disk, if such tokens are kept. */
  async set(kind: AgentTokenKind, secret: string): Promise<void> {
    const next = { ...this.#setOverHttp, [kind]: secret }
    if (this.#disk !== undefined) await saveJson(this.#disk, file, next)
    this.#setOverHttp = next
    this.#changed()
  }

  /** Replaces the configured tokens. A new one replaces the one set over HTTP, unless that is persisted. */
  configure(configured: AgentTokenSecrets): void {
    if (this.#disk === undefined) {
      const unchanged = agentTokenKinds.filter((kind) => (configured[kind] ?? '') === (this.#configured[kind] ?? ''))
      this.#setOverHttp = Object.fromEntries(
        unchanged.flatMap((kind) => (this.#setOverHttp[kind] === undefined ? [] : [[kind, this.#setOverHttp[kind]]])),
      )
    }
    this.#configured = configured
    if (this.#disk !== undefined) this.#warnOfBoth()
    this.#changed()
  }

  /** Calls `onChange` after each change. */
  subscribe(onChange: () => void): void {
    this.#listeners.add(onChange)
  }

  #changed(): void {
    for (const listener of this.#listeners) listener()
  }

  #warnOfBoth(): void {
    for (const kind of agentTokenKinds) {
      if ((this.#setOverHttp[kind] ?? '') === '' || (this.#configured[kind] ?? '') === '') continue
      const both = 'token present in both the configuration and persisted token store, using the persisted token'
      this.#log('warn', 'agent', `"${kind}" ${both}`)
    }
  }
}

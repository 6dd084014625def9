/**
 * Determines the permissions of a request's sender. Every agent has the tokens (by the hash of their secrets), policies
 * and roles in its store, so look-ups never wait, and work while no server is reachable unless `down_policy` says otherwise.
 * Callers catch up with the leader before they refuse a request (`catch-up.ts`).
 */

import type { Authorizer } from '../../acl/access.ts'
import { AuthorizerBuilder } from '../../acl/authorizer-builder.ts'
import { type AclToken, type AclView, anonymousAccessor } from '../../acl/model.ts'
import { RuleAuthorizer } from '../../acl/rule-authorizer.ts'
import type { Rule } from '../../acl/rules.ts'
import { newSecret, secretHash, signInKey, signInKeyHash } from '../../acl/secret-hash.ts'
import { grantingRows, ruleReaders } from '../../acl/token-authorizer.ts'
import { AclNotFound, NoTokensYet } from '../../errors.ts'
import type { Cipher, Clock } from '../../io/io.ts'
import { BoundedCache } from '../../lib/bounded-cache.ts'
import { codeText } from '../../lib/message-codes.ts'
import type { Steps } from '../../lib/steps.ts'
import type { Index, Millis, NodeName, PreparedQueryDefinition } from '../../model.ts'
import { type SecurityStage, securityStages } from '../../store/cluster-security.ts'
import type { AclApi, TokenAccess, TokenOrigin } from '../agent-api.ts'
import { type AgentTokenKind, AgentTokens, tokenOptions } from './agent-tokens.ts'

/** `default_policy`: the decision where no rule matches. */
export type DefaultPolicy = 'allow' | 'deny'

export interface AclSettings {
  enabled: boolean
  defaultPolicy: DefaultPolicy
  datacenter: string
  /** The policy while a non-server agent reaches no server. Default: use its copy of the state, without a time limit. */
  downPolicy?: 'extend-cache' | 'async-cache' | 'allow' | 'deny'
  /** `downPolicy` applies after this time without contact to a server. */
  tokenTtl?: Millis
  /** `enable_key_list_policy`. */
  keyListPolicy?: boolean
  /** The datacenter from which policies and roles are copied; '' or this one: none. */
  primaryDatacenter?: string
  /** Tokens are copied from the primary datacenter, too. */
  tokenReplication?: boolean
}

export interface AccessControlOptions {
  /** The current settings: access control can be switched on while agents run. */
  settings: () => AclSettings
  node: NodeName
  view: () => AclView
  clock: Pick<Clock, 'wall'>
  cipher: Pick<Cipher, 'sha256' | 'randomBytes'>
  tokens?: AgentTokens
  /** How long ago this agent heard from the servers; 0 on a server, which has the state itself. Infinite: never. */
  lastContact?: () => Millis
  /** Whether the view is current, so that a token missing from it does not exist. Default: true. */
  isCurrent?: () => boolean
  /** Whether the first leader of the cluster has yet to write its initial state. */
  isNewCluster?: () => boolean
  /** Default: the view never lags behind. */
  catchUp?: AclApi['catchUp']
  /** Why other agents do not let this one join; undefined: none refuses it. */
  refusal?: () => string | undefined
}

const accessesMax = 1000
/** The accessor of the recovery token, which has no row in the state. */
const recoveryAccessor = 'agent-recovery'
const nothing: Authorizer = new RuleAuthorizer([], false)
/** Allows everything but `acl`, as `default_policy` does. */
const everything: Authorizer = new RuleAuthorizer([], true)

/** A cache of look-ups, valid for one state of access control: clients send the same few tokens again and again. */
class AccessMemory {
  readonly #view: AclView
  readonly #index: Index
  readonly #defaultPolicy: DefaultPolicy
  /** Access by secret. A `Map` compares texts only when their hashes match, so its timing reveals nothing about a secret. */
  readonly requests = new BoundedCache<string, TokenAccess>(accessesMax)
  /** Access by sign-in key. */
  readonly forwarded = new BoundedCache<string, TokenAccess>(accessesMax)
  /** The builders that are known to match this state, by accessor. */
  readonly builders = new BoundedCache<string, AuthorizerBuilder>(accessesMax)

  constructor(view: AclView, defaultPolicy: DefaultPolicy) {
    this.#view = view
    this.#index = view.index
    this.#defaultPolicy = defaultPolicy
  }

  /** A restore makes another view, perhaps with the same index. */
  isOf(view: AclView, defaultPolicy: DefaultPolicy): boolean {
    return view === this.#view && view.index === this.#index && defaultPolicy === this.#defaultPolicy
  }
}

export class AccessControl implements AclApi {
  readonly #options: AccessControlOptions
  /** The security stage of a cluster that protects itself; 0 for others. */
  #stage: SecurityStage | 0 = 0
  readonly tokens: AgentTokens
  #memory: AccessMemory | undefined
  /** By accessor. Outlasts `#memory`, which every login and every other change of access control discards. */
  readonly #builders = new BoundedCache<string, AuthorizerBuilder>(accessesMax)
  readonly digest: (text: string) => string
  readonly #recovery: Authorizer
  /** Lets the host's own token make this agent leave: a user who can read it on the disk can end the agent anyway. */
  readonly #ownAgent: Rule
  /** Whether a user has created a token, as of this index. */
  #inUse = { index: -1, value: false }

  constructor(options: AccessControlOptions) {
    this.#options = options
    this.digest = (secret) => secretHash(options.cipher.sha256, secret)
    this.tokens = options.tokens ?? AgentTokens.inMemory(() => {})
    this.tokens.subscribe(() => {
      this.#memory = undefined
    })
    const rule = { isPrefix: false, source: "this agent's recovery token" } satisfies Partial<Rule>
    this.#ownAgent = {
      ...rule,
      resource: 'agent',
      name: options.node,
      level: 'write',
      source: "this agent's built-in rule for its own token",
    }
    this.#recovery = new RuleAuthorizer(
      [
        { ...rule, resource: 'agent', name: options.node, level: 'write' },
        { ...rule, resource: 'node', name: '', isPrefix: true, level: 'read' },
      ],
      false,
    )
  }

  /** Follows a cluster that becomes protected (`store/cluster-security.ts`). */
  useStage(stage: SecurityStage): void {
    this.#stage = stage
  }

  /** The effective settings: never less strict than the configured ones. */
  get #settings(): AclSettings {
    const settings = this.#options.settings()
    if (this.#stage < securityStages.tokens) return settings
    const isOpen = this.#stage < securityStages.deny && !(settings.enabled && settings.defaultPolicy === 'deny')
    return { ...settings, enabled: true, defaultPolicy: isOpen ? 'allow' : 'deny' }
  }

  get enabled(): boolean {
    return this.#settings.enabled
  }

  get defaultPolicy(): DefaultPolicy {
    return this.#settings.defaultPolicy
  }

  get downPolicy(): string {
    return this.#settings.downPolicy ?? 'extend-cache'
  }

  get awaitsFirstToken(): boolean {
    // Where tokens are copied from the primary datacenter, the leader makes none.
    if (!this.enabled || this.primary?.hasTokens === true) return false
    const { view, isNewCluster } = this.#options
    const { management } = this.tokens
    return management === '' ? isNewCluster?.() === true : view().tokenByHash(this.digest(management)) === undefined
  }

  get keyListPolicy(): boolean {
    return this.#settings.keyListPolicy === true
  }

  get primary(): AclApi['primary'] {
    const { datacenter, primaryDatacenter = '', tokenReplication = false } = this.#settings
    if (primaryDatacenter === '' || primaryDatacenter === datacenter) return undefined
    return { datacenter: primaryDatacenter, hasTokens: tokenReplication }
  }

  get revision(): object {
    return this.#currentMemory
  }

  async catchUp(): Promise<boolean> {
    return (await this.#options.catchUp?.()) ?? true
  }

  newSecret(): string {
    return newSecret(this.#options.cipher.randomBytes)
  }

  access(secret: string): TokenAccess {
    return this.#remembered('requests', secret, () =>
      secret === '' ? this.agentAccess('default') : this.#access(this.signInKey(this.#dealiased(secret)), 'request'),
    )
  }

  /** Compares hashes, because the time to compare secrets would reveal how much of them is right. */
  #dealiased(secret: string): string {
    const { alias } = this.tokens
    return alias !== undefined && this.digest(secret) === this.digest(alias.secret) ? alias.target : secret
  }

  signInKey(secret: string): string {
    return signInKey(this.#options.cipher.sha256, secret)
  }

  signedInAccess(key: string): TokenAccess {
    return this.#access(key, 'request')
  }

  agentAccess(kind: AgentTokenKind): TokenAccess {
    const own = this.tokens.get(kind)
    if (own !== '') return this.#access(this.signInKey(own), kind)
    return kind === 'default' ? this.#access('', 'anonymous') : this.agentAccess('default')
  }

  /** The access of a token forwarded by another agent; this agent's own tokens do not apply. @throws AclNotFound */
  forwardedAccess(key: string): TokenAccess {
    return this.#remembered('forwarded', key, () => this.#access(key, key === '' ? 'anonymous' : 'request'))
  }

  /** Caches the look-ups of tokens that exist. Their permissions are still looked up each time. */
  #remembered(kind: 'requests' | 'forwarded', name: string, find: () => TokenAccess): TokenAccess {
    const known = this.#currentMemory[kind].get(name)
    if (known !== undefined) return known
    const found = find()
    // Whether an unknown token counts as none depends on more than the state.
    if (found.key !== '' || name === '') this.#currentMemory[kind].set(name, found, 1)
    return found
  }

  get #currentMemory(): AccessMemory {
    const view = this.#options.view()
    const { defaultPolicy } = this.#settings
    if (this.#memory?.isOf(view, defaultPolicy) !== true) this.#memory = new AccessMemory(view, defaultPolicy)
    return this.#memory
  }

  capturedAccess({ token, tokenHash }: Pick<PreparedQueryDefinition, 'token' | 'tokenHash'>): TokenAccess {
    return tokenHash === undefined ? this.access(token) : this.#accessByHash(tokenHash, '', 'request')
  }

  /** The accessor of the token with this key, for the log. */
  accessorOf(key: string): string {
    if (key === '') return anonymousAccessor
    return this.#options.view().tokenByHash(this.#hashOf(key))?.accessor ?? 'unknown'
  }

  /** The key of one of the agent's own tokens, `work` for what it writes of its own node; '' when there is none. */
  ownKey(kind: AgentTokenKind | 'work'): string {
    const secret = kind === 'work' ? this.tokens.forCatalogWrites : this.tokens.get(kind)
    return secret === '' ? '' : this.signInKey(secret)
  }

  setAgentToken(kind: AgentTokenKind, secret: string): Promise<void> {
    return this.tokens.set(kind, secret)
  }

  #hashOf(key: string): string {
    return signInKeyHash(this.#options.cipher.sha256, key)
  }

  /** @param key '' without a token. @throws AclNotFound */
  #access(key: string, origin: TokenOrigin): TokenAccess {
    return this.#accessByHash(key === '' ? '' : this.#hashOf(key), key, origin)
  }

  #accessByHash(hash: string, key: string, origin: TokenOrigin): TokenAccess {
    const { view } = this.#options
    const recovery = this.tokens.get('recovery')
    const token = hash === '' ? undefined : view().tokenByHash(hash)
    // Compare hashes: the time to compare secrets would reveal how much of them is right.
    const isRecovery = recovery !== '' && hash === this.digest(recovery)
    if (isRecovery && token === undefined) {
      const authorizer = this.#recovery
      return { accessor: recoveryAccessor, key, description: 'agent recovery token', origin, authorizer }
    }
    if (hash !== '' && token === undefined) {
      const isOwn = origin !== 'request' && origin !== 'anonymous'
      // Anonymous clients may do as much; and left-over options must not lock an agent when the first token is created.
      if (!(isOwn && this.#settings.defaultPolicy === 'allow') && !this.#toleratesUnknown())
        throw this.#notFound(origin)
      return this.forwardedAccess('')
    }
    const { accessor, description, name = '' } = token ?? view().token(anonymousAccessor)!
    // If the recovery token has the secret of a cluster token, it gets that token's permissions, as in Consul.
    const authorizer = () =>
      isRecovery && this.#downAuthorizer() === nothing ? this.#recovery : this.#authorizerOf(accessor, origin)
    return {
      accessor,
      key: token === undefined ? '' : key,
      description: description || name,
      origin: token === undefined ? 'anonymous' : origin,
      get authorizer() {
        return authorizer()
      },
      pendingSteps: () => this.#unfinishedBuilder(accessor) && this.#builderSteps(accessor),
    }
  }

  /**
   * Until the first token is created, an unknown one counts as none where the default policy allows: files written for
   * a Consul have such tokens, and clients that went on working with them must not fail once there is access control.
   * The same holds while a cluster becomes protected: it has tokens of its own by then.
   */
  #toleratesUnknown(): boolean {
    if (this.#stage === securityStages.tokens && !this.#options.settings().enabled) return true
    if (this.#settings.defaultPolicy !== 'allow') return this.#downAuthorizer() === everything
    const acls = this.#options.view()
    if (this.#inUse.index !== acls.index) {
      const isMade = ({ accessor, createIndex }: AclToken) =>
        accessor !== anonymousAccessor && createIndex !== acls.bootstrapped
      this.#inUse = { index: acls.index, value: acls.tokens().some(isMade) }
    }
    return !this.#inUse.value
  }

  #notFound(origin: TokenOrigin): AclNotFound {
    const { isCurrent, lastContact = () => 0 } = this.#options
    const isUnreached = lastContact() === Number.POSITIVE_INFINITY
    const refusal = (isUnreached || isCurrent?.() === false) && this.#options.refusal?.()
    const unreached = `No cluster leader: this agent has not reached a server yet, so it cannot verify tokens ${codeText('no-server')}`
    if (refusal) return new NoTokensYet(`${unreached}. Reason: ${refusal}`)
    if (isCurrent?.() === false) return new NoTokensYet('No cluster leader')
    if (isUnreached) return new NoTokensYet(unreached)
    if (origin === 'request' || origin === 'anonymous') return new AclNotFound()
    return new AclNotFound(`ACL not found: this agent's ${tokenOptions[origin]} does not match any token`)
  }

  /** The authorizer that `down_policy` demands; undefined: the copy of the state decides. */
  #downAuthorizer(): Authorizer | undefined {
    const { lastContact = () => 0 } = this.#options
    const { downPolicy, tokenTtl = 30_000 } = this.#settings
    if (downPolicy !== 'allow' && downPolicy !== 'deny') return undefined
    if (lastContact() <= tokenTtl) return undefined
    return downPolicy === 'allow' ? everything : nothing
  }

  /** Looked up each time, so that a waiting request ends with its token. @throws AclNotFound */
  #authorizerOf(accessor: string, origin: TokenOrigin): Authorizer {
    const down = this.#downAuthorizer()
    if (down !== undefined) return down
    const builder = this.#builderOf(accessor)
    if (builder === undefined) throw this.#notFound(origin)
    return builder.finish()
  }

  /** Looks up the builder for each step, because the token's policies can change between steps. */
  *#builderSteps(accessor: string): Steps {
    for (let builder = this.#unfinishedBuilder(accessor); builder; builder = this.#unfinishedBuilder(accessor)) {
      builder.step()
      yield
    }
  }

  #unfinishedBuilder(accessor: string): AuthorizerBuilder | undefined {
    const builder = this.#builderOf(accessor)
    return builder?.isFinished === false && this.#downAuthorizer() === undefined ? builder : undefined
  }

  /** The builder for the current state; undefined if the token is deleted or has expired. */
  #builderOf(accessor: string): AuthorizerBuilder | undefined {
    const { view, clock } = this.#options
    const token = view().token(accessor)
    if (token === undefined || (token.expires !== 0 && token.expires <= clock.wall())) return undefined
    const { builders } = this.#currentMemory
    const known = builders.get(accessor)
    if (known !== undefined) return known
    const { datacenter, defaultPolicy } = this.#settings
    const { hostToken } = this.tokens
    const isOwn = hostToken !== '' && token.hash === this.digest(hostToken)
    const inputs = [defaultPolicy, isOwn, ...grantingRows(token, view())]
    let builder = this.#builders.get(accessor)
    if (builder?.hasInputs(inputs) !== true) {
      const readers = [...ruleReaders(token, view(), datacenter), () => (isOwn ? [this.#ownAgent] : [])]
      builder = new AuthorizerBuilder(inputs, readers, defaultPolicy === 'allow')
    }
    for (const cache of [builders, this.#builders]) cache.set(accessor, builder, 1)
    return builder
  }
}

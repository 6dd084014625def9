/**
 * Turns a JSON web token into a token of the cluster. A login carries no token, and other agents are not trusted to make one, so the
 * leader verifies the JWT and applies the binding rules. The agent that was asked chooses accessor and secret, and nothing else: it can
 * then repeat the request after a change of leader, and one token is made.
 */
import { boundGrants } from '../../acl/bindings.ts'
import {
  decodeJwt,
  expectValidClaims,
  type MappedClaims,
  mappedClaims,
  missingVariables,
} from '../../acl/jwt-claims.ts'
import { jwtConfig } from '../../acl/jwt-config.ts'
import { expectLoginWithinLimits } from '../../acl/login-limits.ts'
import type { AclTokenDefinition, AuthMethod, AuthMethodDefinition } from '../../acl/model.ts'
import { type RuleFault, RuleFaults } from '../../acl/rule-faults.ts'
import type { Condition } from '../../api/notice-debouncer.ts'
import { missingKeysKind } from '../../api/notices.ts'
import { BadRequest, NotLeader, PermissionDenied, Refused } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import type { Millis } from '../../model.ts'
import { methodKey, rulesOfMethod } from '../../store/acl/logins.ts'
import { parseUuid } from '../../store/uuid.ts'
import type { StoreView } from '../../store/view.ts'
import type { AclApi } from '../agent-api.ts'
import type { Forward } from '../rpc/forward.ts'
import { parseFields } from '../rpc/parse-fields.ts'
import type { Replication } from '../rpc/replication.ts'
import type { RpcChannel } from '../rpc/rpc-channel.ts'
import { IssuerKeys } from './issuer-keys.ts'
import { LoginLog } from './login-log.ts'

export interface LoginsApi {
  /** Reads the configuration of the method, and fetches its keys. @throws Refused */
  expectUsable(method: AuthMethodDefinition): Promise<void>
  /** Resolves when this node's store has the token. @throws PermissionDenied, Refused, BadRequest, NoLeader */
  login(request: LoginRequest): Promise<void>
  /** The stored auth methods, binding rules and policies that cannot work as they are written. */
  ruleFaults(): RuleFault[]
}

/** Sent to the leader: field names must stay. */
interface LoginRequest {
  method: string
  jwt: string
  /** JSON, for the description of the token; '' for none. */
  meta: string
  accessor: string
  secret: string
}

interface LoginsOptions {
  io: Pick<Io, 'clock' | 'log' | 'issuers'>
  store: Pick<StoreView, 'acl'>
  acl: Pick<AclApi, 'digest' | 'primary'>
  datacenter: string
  forward: Pick<Forward, 'requestLeader' | 'proposeOwn' | 'waitUntilFresh' | 'expectCluster'>
  replication: Pick<Replication, 'cluster' | 'isLeader'>
  rpc: Pick<RpcChannel, 'register'>
}

export class Logins implements LoginsApi {
  readonly #options: LoginsOptions
  readonly #log: LoginLog
  readonly #faults = new RuleFaults()
  /** The keys of each method by `methodKey`, with the row that they were made for. */
  readonly #keys = new Map<string, { method: AuthMethod; keys: IssuerKeys }>()

  constructor(options: LoginsOptions) {
    this.#options = options
    this.#log = new LoginLog(options.io)
    options.rpc.register('acl.login', async (body) => {
      const texts = { method: 'string', jwt: 'string', meta: 'string', accessor: 'string', secret: 'string' } as const
      const request = parseFields<LoginRequest & { cluster: string }>(body, { ...texts, cluster: 'string' })
      options.forward.expectCluster(request.cluster)
      if (!options.replication.isLeader) throw new NotLeader()
      await this.#loginAsLeader(request)
      return true
    })
  }

  async expectUsable(method: AuthMethodDefinition): Promise<void> {
    await this.#newKeys(method).expectReachable()
  }

  async login(request: LoginRequest): Promise<void> {
    const { forward, replication } = this.#options
    // A login with an unknown method need not reach the leader.
    await this.#currentMethod(request.method)
    const sent = { ...request, cluster: replication.cluster }
    await forward.requestLeader('acl.login', sent, () => this.#loginAsLeader(request))
    await forward.waitUntilFresh(false)
  }

  ruleFaults(): RuleFault[] {
    return this.#faults.of(this.#options.store.acl)
  }

  /** The leader fetches missing keys without waiting for a login, so that an unreachable issuer is reported, and so is its return. */
  async tick(now: Millis): Promise<void> {
    const { store, replication } = this.#options
    this.#log.tick(now)
    for (const { method } of this.#keys.values()) {
      if (store.acl.authMethod(method.name) === undefined) this.#keys.delete(methodKey(method.name))
    }
    if (!replication.isLeader) return
    const fetchKeys = async (method: AuthMethod) => this.#keysOf(method).fetchIfMissing()
    // A method that is invalid fails here, and is reported by `ruleFaults` and at each login.
    await Promise.allSettled(store.acl.authMethods().map(fetchKeys))
  }

  /** The methods for which this agent, as the leader, has no keys. */
  conditions(): Condition[] {
    if (!this.#options.replication.isLeader) return []
    return [...this.#keys.values()].flatMap(({ method, keys: { missingReason: reason } }) =>
      reason === undefined ? [] : [{ kind: missingKeysKind, subject: method.name, reason }],
    )
  }

  async #loginAsLeader(request: LoginRequest): Promise<void> {
    const { store, acl, forward } = this.#options
    const { jwt, accessor, secret } = request
    if ('error' in parseUuid(secret)) throw new BadRequest('the secret must be a UUID')
    const method = await this.#currentMethod(request.method)
    /** Known only after the signature is verified: anybody can send other claims. */
    let subject: unknown
    try {
      expectLoginWithinLimits(request)
      const keys = this.#keysOf(method)
      const { header, claims } = decodeJwt(jwt)
      await keys.expectSigned(jwt, header.kid)
      // Not awaited, so that a failure is logged once.
      if (store.acl.authMethod(method.name) !== method) return this.#loginAsLeader(request)
      subject = claims.sub
      const created = Math.round(this.#options.io.clock.wall())
      expectValidClaims(claims, keys.config, created)
      const mapped = mappedClaims(claims, keys.config)
      for (const advice of mapped.misaddressed.values()) this.#log.misaddressedClaim(method.name, advice)
      const token = this.#token(request, method, mapped, created)
      const { result } = await forward.proposeOwn({ type: 'acl.token.set', token, create: true })
      if (!('error' in result)) this.#log.success(method.name, accessor, subject, missingVariables(mapped, keys.config))
      // An earlier copy of this request may have made it.
      else if (store.acl.token(accessor)?.hash !== acl.digest(secret)) throw new Refused(result.error)
    } catch (error) {
      if (error instanceof Refused || error instanceof PermissionDenied || error instanceof BadRequest)
        this.#log.failure(method.name, error.message, subject)
      throw error
    }
  }

  /** @param claims the claims of a valid JWT @param created wall clock */
  #token(
    { meta, accessor, secret }: LoginRequest,
    method: AuthMethod,
    claims: MappedClaims,
    created: Millis,
  ): AclTokenDefinition {
    const { store, acl, datacenter } = this.#options
    const { config } = this.#keysOf(method)
    const grants = boundGrants(rulesOfMethod(store.acl, method.name), claims, { config, view: store.acl, datacenter })
    if (grants === undefined) {
      const reason = `no binding rule of auth method "${method.name}" matches, or the bound role or policy does not exist`
      throw new PermissionDenied(`Permission denied: ${reason}`)
    }
    return {
      accessor,
      secret,
      hash: acl.digest(secret),
      ...grants,
      created,
      authMethod: method.name,
      description: `token created via login${meta && `: ${meta}`}`,
      local: method.locality !== 'global' || acl.primary !== undefined,
      expires: method.tokenLifetime && created + method.tokenLifetime,
    }
  }

  async #currentMethod(name: string): Promise<AuthMethod> {
    await this.#options.forward.waitUntilFresh(false)
    const method = this.#options.store.acl.authMethod(name)
    if (method !== undefined) return method
    // The message is logged, and a client may have sent a JWT or an ACL token in place of the name.
    const isName = /^[^.]{0,128}$/.test(name) && 'error' in parseUuid(name)
    throw new PermissionDenied(`ACL not found: auth method ${JSON.stringify(isName ? name : '<hidden>')} not found`)
  }

  #keysOf(method: AuthMethod): IssuerKeys {
    const known = this.#keys.get(methodKey(method.name))
    if (known?.method === method) return known.keys
    const keys = this.#newKeys(method)
    if (known !== undefined) keys.inherit(known.keys)
    this.#keys.set(methodKey(method.name), { method, keys })
    return keys
  }

  #newKeys(method: AuthMethodDefinition): IssuerKeys {
    const { io } = this.#options
    if (method.type !== 'jwt' || io.issuers === undefined) {
      throw new Refused(`auth method "${method.name}" has type ${method.type}, but only type jwt supports logins`)
    }
    return new IssuerKeys(method.name, jwtConfig(method.config), io.issuers, io)
  }
}

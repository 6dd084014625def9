/**
 * Turns a JSON web token into a token of the cluster. A login carries no token, and other agents are not trusted to make one, so the
 * leader verifies the JWT and applies the binding rules. The agent that was asked chooses accessor and secret, and nothing else: it can
 * then repeat the request after a change of leader, and one token is made.
 */
import { boundGrants } from '../../acl/bindings.ts'
import { decodeJwt, expectValidClaims, mappedClaims } from '../../acl/jwt-claims.ts'
import { jwtConfig } from '../../acl/jwt-config.ts'
import type { AclTokenDefinition, AuthMethod, AuthMethodDefinition } from '../../acl/model.ts'
import { AclNotFound, BadRequest, NotLeader, PermissionDenied, Refused } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import { methodKey } from '../../store/acl/logins.ts'
import { parseUuid } from '../../store/uuid.ts'
import type { StoreView } from '../../store/view.ts'
import type { AclApi } from '../agent-api.ts'
import type { Forward } from '../rpc/forward.ts'
import { parseFields } from '../rpc/parse-fields.ts'
import type { Replication } from '../rpc/replication.ts'
import type { RpcChannel } from '../rpc/rpc-channel.ts'
import { IssuerKeys } from './issuer-keys.ts'

export interface LoginsApi {
  /** Reads the configuration of the method, and fetches its keys. @throws Refused */
  expectUsable(method: AuthMethodDefinition): Promise<void>
  /** Resolves when this node's store has the token. @throws AclNotFound, PermissionDenied, Refused, BadRequest, NoLeader */
  login(request: LoginRequest): Promise<void>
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

/** The size limit of a login's meta: every agent keeps it for as long as the token lives. */
const metaLengthMax = 4096

export class Logins implements LoginsApi {
  readonly #options: LoginsOptions
  /** The keys of each method, by row: writing a method again drops its keys. */
  readonly #keys = new WeakMap<AuthMethodDefinition, IssuerKeys>()

  constructor(options: LoginsOptions) {
    this.#options = options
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
    await this.#keysOf(method).expectReachable()
  }

  async login(request: LoginRequest): Promise<void> {
    const { forward, replication } = this.#options
    // A leader of an older build has no methods, and would not understand the request.
    await this.#currentMethod(request.method)
    const sent = { ...request, cluster: replication.cluster }
    await forward.requestLeader('acl.login', sent, () => this.#loginAsLeader(request))
    await forward.waitUntilFresh(false)
  }

  async #loginAsLeader(request: LoginRequest): Promise<void> {
    const { io, store, acl, forward } = this.#options
    const { jwt, meta, accessor, secret } = request
    if ('error' in parseUuid(secret)) throw new BadRequest('the secret must be a UUID')
    if (meta.length > metaLengthMax) {
      throw new BadRequest(`Meta must be at most ${metaLengthMax} characters long, got ${meta.length}`)
    }
    const method = await this.#currentMethod(request.method)
    const keys = this.#keysOf(method)
    const { header, claims } = decodeJwt(jwt)
    await keys.expectSigned(jwt, header.kid)
    if (store.acl.authMethod(method.name) !== method) return this.#loginAsLeader(request)
    const token = this.#token(request, method, claims)
    const { result } = await forward.proposeOwn({ type: 'acl.token.set', token, create: true })
    if (!('error' in result))
      io.log('info', 'acl', 'Login', { method: method.name, accessorID: accessor, sub: claims.sub })
    // An earlier copy of this request may have made it.
    else if (store.acl.token(accessor)?.hash !== acl.digest(secret)) throw new Refused(result.error)
  }

  /** @param claims the claims of a JWT whose signature was verified */
  #token(
    { meta, accessor, secret }: LoginRequest,
    method: AuthMethod,
    claims: Record<string, unknown>,
  ): AclTokenDefinition {
    const { io, store, acl, datacenter } = this.#options
    const { config } = this.#keysOf(method)
    const created = Math.round(io.clock.wall())
    expectValidClaims(claims, config, created)
    const rules = store.acl.bindingRules().filter((rule) => methodKey(rule.method) === methodKey(method.name))
    const grants = boundGrants(rules, mappedClaims(claims, config), { config, view: store.acl, datacenter })
    if (grants === undefined) {
      const reason = `no binding rule of auth method "${method.name}" matches, or the bound role or policy does not exist`
      throw new PermissionDenied(`Permission denied: ${reason}`)
    }
    return {
      ...{ accessor, secret, hash: acl.digest(secret), ...grants, created, authMethod: method.name },
      description: `token created via login${meta && `: ${meta}`}`,
      local: method.locality !== 'global' || acl.primary !== undefined,
      expires: method.tokenLifetime && created + method.tokenLifetime,
    }
  }

  async #currentMethod(name: string): Promise<AuthMethod> {
    await this.#options.forward.waitUntilFresh(false)
    const method = this.#options.store.acl.authMethod(name)
    if (method === undefined) throw new AclNotFound(`ACL not found: auth method ${JSON.stringify(name)} not found`)
    return method
  }

  #keysOf(method: AuthMethodDefinition): IssuerKeys {
    const { io } = this.#options
    if (method.type !== 'jwt' || io.issuers === undefined) {
      throw new Refused(`auth method "${method.name}" has type ${method.type}, but only type jwt supports logins`)
    }
    const keys = this.#keys.get(method) ?? new IssuerKeys(jwtConfig(method.config), io.issuers, io)
    this.#keys.set(method, keys)
    return keys
  }
}

/** The calls of `/v1/acl/`: tokens, policies and roles. Part of `Client`, and fails like it. */
import type {
  AclGrantsShape,
  AclPolicyRequest,
  AclPolicyShape,
  AclReasonShape,
  AclRoleRequest,
  AclRoleShape,
  AclTokenRequest,
  AclTokenShape,
  ExpandedTokenShape,
  PolicyTemplateShape,
} from '../api/acl-shapes.ts'
import type {
  AuthMethodRequest,
  AuthMethodShape,
  BindingRuleRequest,
  BindingRuleShape,
  LoginRequestShape,
} from '../api/login-shapes.ts'
import { type ApiRequest, type ApiResponse, type ClientOptions, send, UnexpectedAnswer } from './request.ts'

export class AclClient {
  readonly #options: ClientOptions

  constructor(options: ClientOptions) {
    this.#options = options
  }

  /** Makes the first management token. @param secret chosen by the caller; Consul 1.8 ignores it */
  bootstrap(secret?: string): Promise<AclTokenShape> {
    return this.#json('PUT', '/v1/acl/bootstrap', secret === undefined ? undefined : { BootstrapSecret: secret })
  }

  readonly token = {
    /** Lists tokens, with secrets if the caller may write ACLs. Older Consuls leave those out. */
    list: (): Promise<AclTokenShape[]> => this.#json('GET', '/v1/acl/tokens'),
    read: (accessor: string): Promise<AclTokenShape> => this.#json('GET', `/v1/acl/token/${escaped(accessor)}`),
    /** A token with all its policies and roles. Older Consuls answer with the token alone. */
    expanded: (accessor: string): Promise<AclTokenShape | ExpandedTokenShape> =>
      this.#json('GET', `/v1/acl/token/${escaped(accessor)}`, undefined, { expanded: 'true' }),
    /** The token of this client, or the one with that secret. */
    self: (secret?: string): Promise<AclTokenShape> =>
      secret === undefined
        ? this.#json('GET', '/v1/acl/token/self')
        : new AclClient({ ...this.#options, token: secret }).token.self(),
    create: (token: AclTokenRequest): Promise<AclTokenShape> => this.#json('PUT', '/v1/acl/token', sendable(token)),
    /** Replaces policies, roles, identities and description. */
    update: (accessor: string, token: AclTokenRequest): Promise<AclTokenShape> =>
      this.#json('PUT', `/v1/acl/token/${escaped(accessor)}`, sendable(token)),
    /** Copies a token; the copy has a secret of its own. */
    clone: (accessor: string, description: string): Promise<AclTokenShape> =>
      this.#json('PUT', `/v1/acl/token/${escaped(accessor)}/clone`, { Description: description }),
    /** An unknown accessor is no error. */
    delete: (accessor: string): Promise<unknown> => this.#json('DELETE', `/v1/acl/token/${escaped(accessor)}`),
  }

  readonly policy = {
    /** Lists the policies without their rules. */
    list: (): Promise<AclPolicyShape[]> => this.#json('GET', '/v1/acl/policies'),
    read: (id: string): Promise<AclPolicyShape> => this.#json('GET', `/v1/acl/policy/${escaped(id)}`),
    create: (policy: AclPolicyRequest): Promise<AclPolicyShape> => this.#json('PUT', '/v1/acl/policy', policy),
    /** Replaces everything but the id. */
    update: (id: string, policy: AclPolicyRequest): Promise<AclPolicyShape> =>
      this.#json('PUT', `/v1/acl/policy/${escaped(id)}`, policy),
    /** An unknown id is no error. */
    delete: (id: string): Promise<unknown> => this.#json('DELETE', `/v1/acl/policy/${escaped(id)}`),
  }

  readonly role = {
    list: (): Promise<AclRoleShape[]> => this.#json('GET', '/v1/acl/roles'),
    /** Undefined when there is no such role. */
    read: (which: { id: string } | { name: string }): Promise<AclRoleShape | undefined> =>
      this.#optional('id' in which ? `/v1/acl/role/${escaped(which.id)}` : `/v1/acl/role/name/${escaped(which.name)}`),
    create: (role: AclRoleRequest): Promise<AclRoleShape> => this.#json('PUT', '/v1/acl/role', sendable(role)),
    /** Replaces everything but the id. */
    update: (id: string, role: AclRoleRequest): Promise<AclRoleShape> =>
      this.#json('PUT', `/v1/acl/role/${escaped(id)}`, sendable(role)),
    /** An unknown id is no error. */
    delete: (id: string): Promise<unknown> => this.#json('DELETE', `/v1/acl/role/${escaped(id)}`),
  }

  readonly template = {
    /** The templates by name. */
    list: (): Promise<Record<string, PolicyTemplateShape>> => this.#json('GET', '/v1/acl/templated-policies'),
    read: (name: string): Promise<PolicyTemplateShape> =>
      this.#json('GET', `/v1/acl/templated-policy/name/${escaped(name)}`),
    preview: (name: string, variables: { name?: string }): Promise<AclPolicyShape> =>
      this.#json('POST', `/v1/acl/templated-policy/preview/${escaped(name)}`, variables),
  }

  readonly authMethod = {
    /** Lists the auth methods without `Config`. */
    list: (): Promise<AuthMethodShape[]> => this.#json('GET', '/v1/acl/auth-methods'),
    read: (name: string): Promise<AuthMethodShape | undefined> =>
      this.#optional(`/v1/acl/auth-method/${escaped(name)}`),
    /** Creates an auth method, or replaces the one of the same name. */
    set: (method: AuthMethodRequest): Promise<AuthMethodShape> => this.#json('PUT', '/v1/acl/auth-method', method),
    /** Deletes an auth method with its binding rules and its tokens. */
    delete: (name: string): Promise<unknown> => this.#json('DELETE', `/v1/acl/auth-method/${escaped(name)}`),
  }

  readonly bindingRule = {
    list: (method?: string): Promise<BindingRuleShape[]> =>
      this.#json('GET', '/v1/acl/binding-rules', undefined, method ? { authmethod: method } : {}),
    read: (id: string): Promise<BindingRuleShape | undefined> => this.#optional(`/v1/acl/binding-rule/${escaped(id)}`),
    create: (rule: BindingRuleRequest): Promise<BindingRuleShape> => this.#json('PUT', '/v1/acl/binding-rule', rule),
    update: (id: string, rule: BindingRuleRequest): Promise<BindingRuleShape> =>
      this.#json('PUT', `/v1/acl/binding-rule/${escaped(id)}`, rule),
    delete: (id: string): Promise<unknown> => this.#json('DELETE', `/v1/acl/binding-rule/${escaped(id)}`),
  }

  /** Makes a token for a JSON web token. */
  login(request: LoginRequestShape): Promise<AclTokenShape> {
    return this.#json('POST', '/v1/acl/login', request)
  }

  /** Deletes the token of this client, or the one with that secret, if a login has made it. */
  async logout(secret?: string): Promise<void> {
    const options = secret === undefined ? this.#options : { ...this.#options, token: secret }
    expectOk(await send(options, { method: 'POST', path: '/v1/acl/logout' }))
  }

  /** Sets a token that the agent itself uses. @param kind as in the path: `default`, `agent`, `agent_master` */
  async setAgentToken(kind: string, secret: string): Promise<void> {
    await this.#ok({ method: 'PUT', path: `/v1/agent/token/${escaped(kind)}`, body: JSON.stringify({ Token: secret }) })
  }

  /**
   * Why a request, or a question to DNS, is allowed or refused to the token of this client.
   * @param question `request` is verb and path; `accessor` asks for another token
   */
  why(
    question: ({ request: string; body?: string } | { name: string }) & { accessor?: string },
  ): Promise<AclReasonShape> {
    const { body, ...query } = { body: undefined, ...question }
    return this.#json(body === undefined ? 'GET' : 'POST', '/v1/rollcall/acl/why', body, query)
  }

  async #json<T>(
    method: ApiRequest['method'],
    path: string,
    body?: object | string,
    query: NonNullable<ApiRequest['query']> = {},
  ): Promise<T> {
    const sent = typeof body === 'object' ? JSON.stringify(body) : body
    return parsed(await this.#ok({ method, path, query, ...(sent === undefined ? {} : { body: sent }) }))
  }

  /** Reads a role, where 404 without a text means that there is none. */
  async #optional<T>(path: string): Promise<T | undefined> {
    const response = await send(this.#options, { method: 'GET', path })
    if (response.status === 404 && response.text === '') return undefined
    return parsed(expectOk(response))
  }

  async #ok(request: ApiRequest): Promise<ApiResponse> {
    return expectOk(await send(this.#options, request))
  }
}

/** Older Consuls refuse the field `TemplatedPolicies`, also an empty one. */
function sendable({ TemplatedPolicies, ...rest }: AclGrantsShape): AclGrantsShape {
  return TemplatedPolicies?.length ? { ...rest, TemplatedPolicies } : rest
}

export function expectOk(response: ApiResponse): ApiResponse {
  if (response.status !== 200) throw new UnexpectedAnswer(response.status, response.text)
  return response
}

export function parsed<T>({ status, text }: ApiResponse): T {
  try {
    return JSON.parse(text) as T
  } catch (error) {
    throw new UnexpectedAnswer(status, text.slice(0, 200), { cause: error })
  }
}

const escaped = encodeURIComponent

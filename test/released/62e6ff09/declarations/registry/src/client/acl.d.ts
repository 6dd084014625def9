import type {
  AclPolicyRequest,
  AclPolicyShape,
  AclReasonShape,
  AclRoleRequest,
  AclRoleShape,
  AclTokenRequest,
  AclTokenShape,
  ExpandedTokenShape,
  PolicyTemplateShape,
} from '../api/acl-shapes.js'
import type {
  AuthMethodRequest,
  AuthMethodShape,
  BindingRuleRequest,
  BindingRuleShape,
  LoginRequestShape,
} from '../api/login-shapes.js'
import { type ApiResponse, type ClientOptions } from './request.js'
export declare class AclClient {
  constructor(options: ClientOptions)
  bootstrap(secret?: string): Promise<AclTokenShape>
  readonly token: {
    list: () => Promise<AclTokenShape[]>
    read: (accessor: string) => Promise<AclTokenShape>
    expanded: (accessor: string) => Promise<AclTokenShape | ExpandedTokenShape>
    self: (secret?: string) => Promise<AclTokenShape>
    create: (token: AclTokenRequest) => Promise<AclTokenShape>
    update: (accessor: string, token: AclTokenRequest) => Promise<AclTokenShape>
    clone: (accessor: string, description: string) => Promise<AclTokenShape>
    delete: (accessor: string) => Promise<unknown>
  }
  readonly policy: {
    list: () => Promise<AclPolicyShape[]>
    read: (id: string) => Promise<AclPolicyShape>
    create: (policy: AclPolicyRequest) => Promise<AclPolicyShape>
    update: (id: string, policy: AclPolicyRequest) => Promise<AclPolicyShape>
    delete: (id: string) => Promise<unknown>
  }
  readonly role: {
    list: () => Promise<AclRoleShape[]>
    read: (
      which:
        | {
            id: string
          }
        | {
            name: string
          },
    ) => Promise<AclRoleShape | undefined>
    create: (role: AclRoleRequest) => Promise<AclRoleShape>
    update: (id: string, role: AclRoleRequest) => Promise<AclRoleShape>
    delete: (id: string) => Promise<unknown>
  }
  readonly template: {
    list: () => Promise<Record<string, PolicyTemplateShape>>
    read: (name: string) => Promise<PolicyTemplateShape>
    preview: (
      name: string,
      variables: {
        name?: string
      },
    ) => Promise<AclPolicyShape>
  }
  readonly authMethod: {
    list: () => Promise<AuthMethodShape[]>
    read: (name: string) => Promise<AuthMethodShape | undefined>
    set: (method: AuthMethodRequest) => Promise<AuthMethodShape>
    delete: (name: string) => Promise<unknown>
  }
  readonly bindingRule: {
    list: (method?: string) => Promise<BindingRuleShape[]>
    read: (id: string) => Promise<BindingRuleShape | undefined>
    create: (rule: BindingRuleRequest) => Promise<BindingRuleShape>
    update: (id: string, rule: BindingRuleRequest) => Promise<BindingRuleShape>
    delete: (id: string) => Promise<unknown>
  }
  login(request: LoginRequestShape): Promise<AclTokenShape>
  logout(secret?: string): Promise<void>
  setAgentToken(kind: string, secret: string): Promise<void>
  why(
    question: (
      | {
          request: string
          body?: string
        }
      | {
          name: string
        }
    ) & {
      accessor?: string
    },
  ): Promise<AclReasonShape>
}
export declare function expectOk(response: ApiResponse): ApiResponse
export declare function parsed<T>({ status, text }: ApiResponse): T

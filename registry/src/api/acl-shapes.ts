/** The JSON of `/v1/acl/`: tokens, policies and roles. */

/** A policy or a role, named by either. */
export interface AclLink {
  ID?: string
  Name?: string
}

export interface ServiceIdentityShape {
  ServiceName: string
  /** None: all. */
  Datacenters?: string[]
}

export interface NodeIdentityShape {
  NodeName: string
  Datacenter: string
}

export interface TemplatedPolicyShape {
  TemplateName: string
  TemplateVariables?: { name: string }
  /** None: all. */
  Datacenters?: string[]
}

export interface PolicyTemplateShape {
  TemplateName: string
  /** JSON Schema of the variables; '' without any. */
  Schema: string
  Template: string
  Description: string
}

/** What tokens and roles are made of. */
export interface AclGrantsShape {
  Policies?: AclLink[] | null
  ServiceIdentities?: ServiceIdentityShape[] | null
  NodeIdentities?: NodeIdentityShape[] | null
  TemplatedPolicies?: TemplatedPolicyShape[] | null
}

export interface AclTokenRequest extends AclGrantsShape {
  AccessorID?: string
  SecretID?: string
  Name?: string
  Description?: string
  Roles?: AclLink[] | null
  Local?: boolean
  /** A duration of Go: `24h`. */
  ExpirationTTL?: string
  /** Of tokens from before Consul 1.4. */
  Rules?: string
}

interface AclRowShape {
  /** Base64. */
  Hash: string
  CreateIndex: number
  ModifyIndex: number
}

export interface AclTokenShape extends AclTokenRequest, AclRowShape {
  AccessorID: string
  Description: string
  Local: boolean
  AuthMethod?: string
  CreateTime: string
  ExpirationTime?: string
  /** In lists only. */
  Legacy?: boolean
}

/** With `?expanded`. */
export interface ExpandedTokenShape extends AclTokenShape {
  /** Also those of its roles, and those that identities and templates stand for. */
  ExpandedPolicies: AclPolicyShape[] | null
  ExpandedRoles: AclRoleShape[] | null
  NamespaceDefaultPolicyIDs: null
  NamespaceDefaultRoleIDs: null
  AgentACLDefaultPolicy: string
  AgentACLDownPolicy: string
  ResolvedByAgent: string
}

export interface AclPolicyRequest {
  Name?: string
  Description?: string
  Rules?: string
  Datacenters?: string[] | null
}

export interface AclPolicyShape extends AclPolicyRequest, AclRowShape {
  ID: string
  Name: string
  Description: string
  /** About rules that can match nothing. Agents of Consul have none. */
  Warnings?: string[]
}

export interface AclRoleRequest extends AclGrantsShape {
  Name?: string
  Description?: string
}

export interface AclRoleShape extends AclRoleRequest, AclRowShape {
  ID: string
  Name: string
  Description: string
}

/** What a request needs, and whether its token may do it. */
export interface AclReasonShape {
  Token: { AccessorID: string; Description: string; Origin: 'request' | 'default' | 'dns' | 'anonymous' }
  DefaultPolicy: string
  Allowed: boolean
  Needs: {
    Resource: string
    Access: string
    Name: string
    Allowed: boolean
    /** The rule that decided, and where it stands; null: the default policy did. */
    Rule: string | null
    Source: string | null
  }[]
  Notes: string[]
}

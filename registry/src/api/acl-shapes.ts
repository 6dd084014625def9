/** The JSON of `/v1/acl/`: tokens, policies and roles. */

/** A reference to a policy or a role, by id or by name. */
export interface AclLink {
  ID?: string
  Name?: string
}

export interface ServiceIdentityShape {
  ServiceName: string
  /** The datacenters where it applies; empty or absent: all. */
  Datacenters?: string[]
}

export interface NodeIdentityShape {
  NodeName: string
  Datacenter: string
}

export interface TemplatedPolicyShape {
  TemplateName: string
  TemplateVariables?: { name: string }
  /** The datacenters where it applies; empty or absent: all. */
  Datacenters?: string[]
}

export interface PolicyTemplateShape {
  TemplateName: string
  /** JSON Schema of the variables; '' without any. */
  Schema: string
  Template: string
  Description: string
}

/** The sources of the permissions of a token or a role. */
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
  /** The token's lifetime as a Go duration: `24h`. */
  ExpirationTTL?: string
  /** The rules of a token from before Consul 1.4. */
  Rules?: string
}

interface AclRowShape {
  /** The content hash, in Base64. */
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
  /** Whether the token is from before Consul 1.4. Only in lists. */
  Legacy?: boolean
}

/** A token as `?expanded` returns it. */
export interface ExpandedTokenShape extends AclTokenShape {
  /** The token's policies, including those of its roles, identities and templates. */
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
  /** Warnings about rules that can match nothing. Consul's agents send none. */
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

/** A permission that a request needs, and whether its token has it. */
export interface AclReasonShape {
  Token: { AccessorID: string; Description: string; Origin: 'request' | 'default' | 'dns' | 'anonymous' }
  DefaultPolicy: string
  Allowed: boolean
  Needs: {
    Resource: string
    Access: string
    Name: string
    Allowed: boolean
    /** The rule that decided; null: the default policy did. `<hidden>` for a token that the caller may not read. */
    Rule: string | null
    Source: string | null
  }[]
  Notes: string[]
}

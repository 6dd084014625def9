export interface AclLink {
  ID?: string
  Name?: string
}
export interface ServiceIdentityShape {
  ServiceName: string
  Datacenters?: string[]
}
export interface NodeIdentityShape {
  NodeName: string
  Datacenter: string
}
export interface TemplatedPolicyShape {
  TemplateName: string
  TemplateVariables?: {
    name: string
  }
  Datacenters?: string[]
}
export interface PolicyTemplateShape {
  TemplateName: string
  Schema: string
  Template: string
  Description: string
}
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
  ExpirationTTL?: string
  Rules?: string
}
interface AclRowShape {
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
  Legacy?: boolean
}
export interface ExpandedTokenShape extends AclTokenShape {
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
export interface AclReasonShape {
  Token: {
    AccessorID: string
    Description: string
    Origin: 'request' | 'default' | 'dns' | 'anonymous'
  }
  DefaultPolicy: string
  Allowed: boolean
  Needs: {
    Resource: string
    Access: string
    Name: string
    Allowed: boolean
    Rule: string | null
    Source: string | null
  }[]
  Notes: string[]
}

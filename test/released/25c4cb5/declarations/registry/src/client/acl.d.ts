import { type ClientOptions } from './request.js'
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
export interface AclGrantsShape {
  Policies?: AclLink[] | null
  ServiceIdentities?: ServiceIdentityShape[] | null
  NodeIdentities?: NodeIdentityShape[] | null
}
export interface AclTokenRequest extends AclGrantsShape {
  AccessorID?: string
  SecretID?: string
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
interface AclPolicyRequest {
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
interface AclRoleRequest extends AclGrantsShape {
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
export declare class AclClient {
  constructor(options: ClientOptions)
  bootstrap(secret?: string): Promise<AclTokenShape>
  readonly token: {
    list: () => Promise<AclTokenShape[]>
    read: (accessor: string) => Promise<AclTokenShape>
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

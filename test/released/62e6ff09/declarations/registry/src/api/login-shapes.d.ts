export interface AuthMethodRequest {
  Name: string
  Type: string
  DisplayName?: string
  Description?: string
  MaxTokenTTL?: string
  TokenLocality?: string
  Config?: Record<string, unknown>
}
export interface AuthMethodShape extends AuthMethodRequest {
  CreateIndex: number
  ModifyIndex: number
}
export interface BindingRuleRequest {
  Description: string
  AuthMethod: string
  Selector: string
  BindType: string
  BindName: string
  BindVars?: {
    name: string
  }
}
export interface BindingRuleShape extends BindingRuleRequest {
  ID: string
  CreateIndex: number
  ModifyIndex: number
}
export interface LoginRequestShape {
  AuthMethod: string
  BearerToken: string
  Meta?: Record<string, string>
}

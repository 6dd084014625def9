/** The JSON of auth methods, binding rules and logins. */

export interface AuthMethodRequest {
  Name: string
  Type: string
  DisplayName?: string
  Description?: string
  /** The lifetime of the tokens that logins create, as a Go duration: `10m`. */
  MaxTokenTTL?: string
  TokenLocality?: string
  /** The method's configuration; absent in lists. */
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
  /** The variables of a templated policy. */
  BindVars?: { name: string }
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

export interface ConfigEntryShape {
  Kind: string
  Name?: string
  CreateIndex: number
  ModifyIndex: number
}
export interface IntentionRequest {
  SourceNS?: string
  SourceName: string
  DestinationNS?: string
  DestinationName: string
  SourceType?: string
  Action?: string | undefined
  Permissions?: unknown[] | undefined
  Description?: string | undefined
  Meta?: Record<string, string> | undefined
}
export interface IntentionShape extends IntentionRequest {
  ID?: string
  CreatedAt?: string | undefined
  UpdatedAt?: string | undefined
  Hash?: string
  SourcePeer?: string | undefined
  Precedence: number
  CreateIndex: number
  ModifyIndex: number
}

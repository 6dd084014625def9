/** The JSON of configuration entries and intentions. */

/** With the fields of its kind. */
export interface ConfigEntryShape {
  Kind: string
  /** The entry of kind `mesh` has none. */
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
  /** `allow` or `deny`; absent with `Permissions`. */
  Action?: string | undefined
  Permissions?: unknown[] | undefined
  Description?: string | undefined
  Meta?: Record<string, string> | undefined
}

export interface IntentionShape extends IntentionRequest {
  /** These four: of an intention that was made with an id. */
  ID?: string
  CreatedAt?: string | undefined
  UpdatedAt?: string | undefined
  Hash?: string
  SourcePeer?: string | undefined
  Precedence: number
  CreateIndex: number
  ModifyIndex: number
}

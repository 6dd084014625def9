/** The JSON of configuration entries and intentions. */

/** A configuration entry; it also has the fields of its kind. */
export interface ConfigEntryShape {
  Kind: string
  /** Absent in the entry of kind `mesh`. */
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
  /** `ID` and the three fields after it exist only in an intention that was created with an id. */
  ID?: string
  CreatedAt?: string | undefined
  UpdatedAt?: string | undefined
  Hash?: string
  SourcePeer?: string | undefined
  Precedence: number
  CreateIndex: number
  ModifyIndex: number
}

import type { ConfigEntryShape, IntentionRequest, IntentionShape } from '../api/config-shapes.js'
import { type ClientOptions } from './request.js'
export type IntentionName =
  | {
      id: string
    }
  | {
      source: string
      destination: string
    }
export declare class MeshClient {
  constructor(options: ClientOptions)
  readonly entry: {
    list: (kind: string) => Promise<ConfigEntryShape[]>
    read: (kind: string, name: string) => Promise<ConfigEntryShape>
    write: (entry: object, cas?: string) => Promise<boolean>
    delete: (kind: string, name: string, cas?: string) => Promise<boolean>
  }
  readonly intention: {
    list: () => Promise<IntentionShape[]>
    read: (which: IntentionName) => Promise<IntentionShape | undefined>
    match: (by: 'source' | 'destination', name: string) => Promise<Record<string, IntentionShape[]>>
    check: (
      source: string,
      destination: string,
    ) => Promise<{
      Allowed: boolean
    }>
    create: (intention: IntentionRequest) => Promise<{
      ID: string
    }>
    replace: (which: IntentionName, intention: IntentionRequest) => Promise<unknown>
    delete: (which: IntentionName) => Promise<unknown>
  }
}

import type { Millis } from '../../model.js'
export type Environment = Readonly<Record<string, string | undefined>>
export interface ConnectOptions {
  address?: string | undefined
  token?: string | undefined
  tokenFile?: string | undefined
  caFile?: string | undefined
  caPath?: string | undefined
  clientCert?: string | undefined
  clientKey?: string | undefined
  tlsServerName?: string | undefined
  datacenter?: string | undefined
  stale?: boolean | undefined
  timeout?: Millis | undefined
}

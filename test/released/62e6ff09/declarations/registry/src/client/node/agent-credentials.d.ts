import type { PeerCertificate, SecureContext } from 'node:tls'
import type { ConnectOptions, Environment } from './connect-options.js'
export interface TlsSettings {
  secureContext: SecureContext
  servername?: string
  rejectUnauthorized?: boolean
  checkServerIdentity?: (host: string, certificate: PeerCertificate) => Error | undefined
}
export declare function tokenSource(options: ConnectOptions, environment: Environment): () => string
export declare function tokenOrigin(options: ConnectOptions, environment: Environment): string | undefined
export declare function tlsSource(options: ConnectOptions, environment: Environment): () => TlsSettings

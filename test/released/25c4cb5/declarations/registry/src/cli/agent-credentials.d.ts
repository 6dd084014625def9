import type { PeerCertificate, SecureContext } from 'node:tls'
export type Environment = Readonly<Record<string, string | undefined>>
export interface TlsSettings {
  secureContext: SecureContext
  servername?: string
  rejectUnauthorized?: boolean
  checkServerIdentity?: (host: string, certificate: PeerCertificate) => Error | undefined
}
export declare function tokenSource(given: ReadonlyMap<string, string>, environment: Environment): () => string
export declare function tokenOrigin(given: ReadonlyMap<string, string>, environment: Environment): string | undefined
export declare function tlsSource(given: ReadonlyMap<string, string>, environment: Environment): () => TlsSettings

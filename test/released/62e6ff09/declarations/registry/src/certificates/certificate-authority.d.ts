export interface CertificateAuthority {
  certificate: string
  privateKey: string
}
interface AuthorityRequest {
  commonName?: string
  days: number
  now: number
  permittedDomains?: readonly string[]
  uri?: string
}
export interface CertificateRequest {
  key: string
  commonName: string
  dnsNames: readonly string[]
  addresses: readonly string[]
  usages: readonly ('server' | 'client')[]
  days: number
  now: number
}
export declare function newPrivateKey(): string
export declare function createCertificateAuthority(request: AuthorityRequest): Promise<CertificateAuthority>
export declare function issueCertificate(authority: CertificateAuthority, request: CertificateRequest): Promise<string>

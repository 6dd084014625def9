/** Makes the certificates of a cluster that protects itself. */
import { createPublicKey } from 'node:crypto'
import type { CertificateMaker } from '../agent/security/identity-grants.ts'
import { createCertificateAuthority, issueCertificate, newPrivateKey } from '../certificates/certificate-authority.ts'
import { certificateFacts } from '../certificates/certificate-facts.ts'

/** Lifetime of the authority. A rotation replaces it. */
const authorityDays = 3650

export const certificateMaker: CertificateMaker = {
  newKey: newPrivateKey,
  publicKey: (key) => createPublicKey(key).export({ type: 'spki', format: 'pem' }) as string,
  issue: issueCertificate,
  newAuthority: (commonName = 'Rollcall CA') =>
    createCertificateAuthority({ commonName, days: authorityDays, now: Date.now() }),
  fingerprint: (certificate) => certificateFacts(certificate).fingerprint,
  facts(certificate) {
    const { notBefore, notAfter, dnsNames, addresses } = certificateFacts(certificate)
    return { from: notBefore, until: notAfter, names: dnsNames, addresses }
  },
}

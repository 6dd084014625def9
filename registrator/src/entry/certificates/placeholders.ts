/**
 * Traefik orders no certificate for a name that one of its certificates has, so a placeholder certificate stops the orders for its names.
 *
 * The placeholder is Traefik's default certificate, which Traefik serves only if no other certificate matches. As an ordinary certificate,
 * the placeholder could hide a real certificate.
 */
import type { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { connect } from 'node:tls'
import { createCertificateAuthority, issueCertificate, newPrivateKey } from 'registry/certificate-authority'
import { defaultCertificateNames, isDefaultCertificate } from 'registry/entry-point'
import type { Millis } from 'registry/model'
import type { ProxyAddress } from '../proxy-request.ts'

/** The `defaultCertificate` in Traefik's configuration, with the content of both files. */
export interface Placeholder {
  certFile: string
  keyFile: string
}

/** `unknown`: the handshake has failed, or the user has set a default certificate, which a placeholder must not replace. */
export type ServedCertificate = 'real' | 'placeholder' | 'none' | 'unknown'

const commonName = defaultCertificateNames.placeholder
const days = 3_650
const handshakeTimeout: Millis = 3_000

/** The authority's key is discarded, and nobody trusts that authority. */
export async function createPlaceholder(dnsNames: readonly string[], now: Millis): Promise<Placeholder> {
  const authority = await createCertificateAuthority({ commonName: 'Rollcall placeholder', days, now })
  const key = newPrivateKey()
  const request = { key, commonName, dnsNames, addresses: [], usages: ['server'], days, now } as const
  return { certFile: await issueCertificate(authority, request), keyFile: key }
}

export const isPlaceholder = ({ subject }: X509Certificate): boolean => subject === `CN=${commonName}`

/** Sends no request, so the site notices nothing. */
export async function servedCertificate({ host, port }: ProxyAddress, name: string): Promise<ServedCertificate> {
  const socket = connect({ host, port, servername: name, rejectUnauthorized: false }).on('error', () => {})
  try {
    await once(socket, 'secureConnect', { signal: AbortSignal.timeout(handshakeTimeout) })
    const certificate = socket.getPeerX509Certificate()
    if (certificate === undefined) return 'unknown'
    if (certificate.checkHost(name)) return isPlaceholder(certificate) ? 'placeholder' : 'real'
    return isDefaultCertificate(certificate) ? 'none' : 'unknown'
  } catch {
    return 'unknown'
  } finally {
    socket.destroy()
  }
}

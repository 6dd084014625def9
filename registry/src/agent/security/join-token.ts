/**
 * The text with which a host joins a protected cluster: `server.SECRET.FINGERPRINT`. With the fingerprint of the cluster's authority
 * the new host makes sure that it talks to this cluster, before it sends the secret. A token from a rotation has the fingerprints
 * of both authorities, because the servers change from one to the other while the token is valid.
 */
import { BadRequest } from '../../errors.ts'

interface JoinTokenParts {
  role: 'server' | 'client'
  secret: string
  /** SHA-256 of each authority's certificate, in hex. */
  fingerprints: readonly string[]
}

export function joinTokenText({ role, secret, fingerprints }: JoinTokenParts): string {
  return [role, secret, ...fingerprints].join('.')
}

/** @throws BadRequest, which does not repeat the text */
export function parseJoinToken(text: string): JoinTokenParts {
  const [role, secret = '', ...fingerprints] = text.trim().split('.')
  const hasFingerprints = /^[0-9a-f]{64}(\.[0-9a-f]{64})?$/i.test(fingerprints.join('.'))
  if ((role !== 'server' && role !== 'client') || secret.length !== 24 || !hasFingerprints) {
    throw new BadRequest(
      'invalid join token; copy the whole token, which has the form server.SECRET.FINGERPRINT or client.SECRET.FINGERPRINT',
    )
  }
  return { role, secret, fingerprints: fingerprints.map((each) => each.toLowerCase()) }
}

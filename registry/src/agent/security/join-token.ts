/**
 * The text with which a host joins a protected cluster: `server.SECRET.FINGERPRINT`. With the fingerprint of the cluster's authority
 * the new host makes sure that it talks to this cluster, before it sends the secret.
 */
import { BadRequest } from '../../errors.ts'

interface JoinTokenParts {
  role: 'server' | 'client'
  secret: string
  /** SHA-256 of the authority's certificate, in hex. */
  fingerprint: string
}

export function joinTokenText({ role, secret, fingerprint }: JoinTokenParts): string {
  return `${role}.${secret}.${fingerprint}`
}

/** @throws BadRequest, which does not repeat the text */
export function parseJoinToken(text: string): JoinTokenParts {
  const [role, secret = '', fingerprint = '', ...rest] = text.trim().split('.')
  const isWhole =
    (role === 'server' || role === 'client') && secret.length === 24 && /^[0-9a-f]{64}$/i.test(fingerprint)
  if (!isWhole || rest.length > 0) {
    throw new BadRequest(
      'invalid join token; copy the whole token, which has the form server.SECRET.FINGERPRINT or client.SECRET.FINGERPRINT',
    )
  }
  return { role, secret, fingerprint: fingerprint.toLowerCase() }
}

/**
 * Values derived from a token's secret. The state keeps its hash, so a copy of the state opens nothing. A browser that is signed
 * in keeps the sign-in key, which opens the web page of every agent and nothing else: it is no secret of the API, and does not
 * reveal the secret. Agents that write for a client pass the key to the leader, and keep it with what the client has registered.
 */
import type { Cipher } from '../io/io.ts'

type Sha256 = Cipher['sha256']

export const signInKey = (sha256: Sha256, secret: string): string => sha256(secret)

export const signInKeyHash = (sha256: Sha256, key: string): string => sha256(key)

/** The hash by which the state finds a token. */
export const secretHash = (sha256: Sha256, secret: string): string => signInKeyHash(sha256, signInKey(sha256, secret))

/** A UUID of version 4, as Consul's secrets are. Never from `io.random`: a few of its values are enough to predict the next. */
export function newSecret(randomBytes: Cipher['randomBytes']): string {
  const bytes = randomBytes(16)
  bytes[6] = ((bytes[6] as number) & 0x0f) | 0x40
  bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80
  const hex = Buffer.from(bytes).toString('hex')
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-')
}

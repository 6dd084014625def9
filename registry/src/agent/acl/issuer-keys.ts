/**
 * The keys with which one auth method verifies JWTs. Keys from a URL are fetched while there are none, when no known key fits, and
 * when they are old. Logins need no token, so they share one fetch, and fetches have the rate limit of wrong secrets. While the URL is
 * unreachable, the known keys keep working.
 */
import { invalidMethod, type JwtConfig } from '../../acl/jwt-config.ts'
import { keysMax } from '../../acl/login-limits.ts'
import { SecretAttempts } from '../../acl/secret-attempts.ts'
import { Refused } from '../../errors.ts'
import type { Io, Issuers, PublicJwk } from '../../io/io.ts'
import { isRecord } from '../../lib/values.ts'
import type { Millis } from '../../model.ts'

/** A key that its issuer has withdrawn works for at most this long. */
const keysLifetime: Millis = 10 * 60_000
/** The pause between fetches while there are no keys. It leaves a part of the rate limit to logins. */
const retryInterval: Millis = 15_000

export class IssuerKeys {
  readonly config: JwtConfig
  readonly #method: string
  readonly #io: Pick<Io, 'clock' | 'log'>
  readonly #issuers: Issuers
  readonly #attempts: SecretAttempts
  #keys: PublicJwk[]
  #fetchedAt: Millis = Number.NEGATIVE_INFINITY
  #fetch: Promise<void> | undefined
  /** The error of the last fetch. */
  #failure: string | undefined

  /** @throws Refused for keys or certificates that cannot be read */
  constructor(method: string, config: JwtConfig, issuers: Issuers, io: Pick<Io, 'clock' | 'log'>) {
    this.#method = method
    this.config = config
    this.#io = io
    this.#issuers = issuers
    this.#attempts = new SecretAttempts(io.clock)
    this.#keys = config.keys.map((pem, at) => {
      const key = issuers.publicKey(pem)
      if (key !== undefined) return key
      const reason = 'data does not contain any valid RSA, ECDSA, or ED25519 public keys'
      throw invalidMethod(`error parsing public key JWTValidationPubKeys[${at}]: ${reason}`)
    })
    if (config.authorities !== '' && !issuers.hasCertificates(config.authorities)) {
      const field = config.keysUrl ? 'JWKSCACert' : 'OIDCDiscoveryCACert'
      throw invalidMethod(`error checking ${field}: could not parse CA PEM value successfully`)
    }
  }

  /** Why no JWT can be verified. Undefined if there are keys, and before the first fetch has ended. */
  get missingReason(): string | undefined {
    if (this.#keys.length > 0 || this.#fetchedAt === Number.NEGATIVE_INFINITY) return undefined
    return this.#failure ?? 'the issuer publishes no keys'
  }

  /** Keeps the keys of a changed method if their source is the same. They count as old, so the next login tries to replace them. */
  inherit(former: IssuerKeys): void {
    const source = ({ keysUrl, discoveryUrl, authorities }: JwtConfig) =>
      [keysUrl, discoveryUrl, authorities].join('\n')
    if (this.config.keys.length === 0 && source(former.config) === source(this.config)) this.#keys = former.#keys
  }

  async fetchIfMissing(): Promise<void> {
    if (this.#keys.length === 0 && this.#io.clock.now() - this.#fetchedAt >= retryInterval) await this.#refresh()
  }

  /** @throws Refused with the words that `nomad setup consul` looks for */
  async expectReachable(): Promise<void> {
    await this.#refresh()
    const field = this.config.keysUrl ? 'JWKSURL' : 'OIDCDiscoveryURL'
    if (this.#failure !== undefined) throw invalidMethod(`error checking ${field}: ${this.#failure}`)
  }

  /** @param keyId the `kid` in the JWT's header @throws Refused */
  async expectSigned(jwt: string, keyId: unknown): Promise<void> {
    const isOld = this.#io.clock.now() - this.#fetchedAt > keysLifetime
    if (!isOld && (await this.#isSigned(jwt, keyId))) return
    await this.#refresh()
    if (await this.#isSigned(jwt, keyId)) return
    const failure = this.#failure === undefined ? '' : `; ${this.#failure}`
    throw new Refused(`no known key successfully validated the token signature${failure}`)
  }

  async #isSigned(jwt: string, keyId: unknown): Promise<boolean> {
    const candidates = this.#keys.filter(({ kid }) => keyId === undefined || kid === undefined || kid === keyId)
    for (const key of candidates.slice(0, Math.max(keysMax, this.config.keys.length))) {
      if (await this.#issuers.isSigned(jwt, key, this.config.algorithms)) return true
    }
    return false
  }

  async #refresh(): Promise<void> {
    if (this.config.keys.length > 0) return
    if (this.#fetch === undefined && this.#attempts.pause('') === 0) {
      this.#attempts.countWrong('')
      this.#fetch = this.#replaceKeys()
    }
    await this.#fetch
  }

  async #replaceKeys(): Promise<void> {
    try {
      const url = this.config.keysUrl || (await this.#discoveredUrl())
      const { keys } = await this.#document(url)
      if (!Array.isArray(keys)) throw new Error(`the response from ${url} has no "keys" list`)
      this.#keys = keys.filter(isRecord)
      this.#failure = undefined
    } catch (error) {
      const failure = `fetching keys failed: ${(error as Error).message}`
      if (failure !== this.#failure) this.#io.log('warn', 'acl', `auth method: ${failure}`, { method: this.#method })
      this.#failure = failure
    }
    this.#fetchedAt = this.#io.clock.now()
    this.#fetch = undefined
  }

  /** OpenID Connect Discovery 1.0, section 4. */
  async #discoveredUrl(): Promise<string> {
    const { discoveryUrl } = this.config
    const found = await this.#document(`${discoveryUrl.replace(/\/$/, '')}/.well-known/openid-configuration`)
    if (found.issuer !== discoveryUrl) {
      throw new Error(`expected the issuer "${discoveryUrl}", but the provider reports ${JSON.stringify(found.issuer)}`)
    }
    const url = URL.parse(String(found.jwks_uri))
    const schemes = ['https:', new URL(discoveryUrl).protocol]
    if (url === null || !schemes.includes(url.protocol)) throw new Error('jwks_uri must be an https:// URL')
    return url.href
  }

  async #document(url: string): Promise<Record<string, unknown>> {
    const text = await this.#issuers.document(url, this.config.authorities)
    try {
      return { ...JSON.parse(text) }
    } catch {
      // The parser's message is left out: it quotes a document that the client may not be able to read.
      throw new Error(`the response from ${url} is not JSON`)
    }
  }
}

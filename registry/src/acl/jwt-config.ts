/** `Config` of an auth method of type `jwt`. As in Consul, names of fields match in any case, and a single text counts as a list. */
import { Refused } from '../errors.ts'
import { isRecord } from '../lib/values.ts'

export interface JwtConfig {
  /** Public keys in PEM. A method has either keys or one of the URLs. */
  keys: string[]
  keysUrl: string
  discoveryUrl: string
  /** The CA certificates for the JWKS or discovery URL, in PEM; '': those of the machine. */
  authorities: string
  issuer: string
  audiences: string[]
  algorithms: string[]
  /** Maps claims to the names `value.NAME`; `lists` does the same for `list.NAME`. */
  values: Mapping[]
  lists: Mapping[]
  /** The mapped names as rules write them: `value.team`, `list.groups`. */
  variables: ReadonlySet<string>
  /** Tolerances for the times of claims, in seconds. */
  leeways: { expiration: number; notBefore: number; clockSkew: number }
}

type Mapping = [claim: string, name: string]

/** The supported algorithms. None uses a shared secret: a public key must never count as one. */
const algorithms = ['RS', 'ES', 'PS'].flatMap((family) => [256, 384, 512].map((bits) => family + bits)).concat('EdDSA')

export const invalidMethod = (reason: string): Refused => new Refused(`Invalid Auth Method: ${reason}`)

/** @param json an object @throws Refused in Consul's words */
export function jwtConfig(json: string): JwtConfig {
  const fields = new ConfigFields(JSON.parse(json))
  const [keysAuthority, discoveryAuthority] = [fields.text('JWKSCACert'), fields.text('OIDCDiscoveryCACert')]
  const given = fields.texts('JWTSupportedAlgs')
  const [values, lists] = [fields.mappings('ClaimMappings'), fields.mappings('ListClaimMappings')]
  const config: JwtConfig = {
    keys: fields.texts('JWTValidationPubKeys'),
    keysUrl: fields.url('JWKSURL'),
    discoveryUrl: fields.url('OIDCDiscoveryURL'),
    authorities: keysAuthority || discoveryAuthority,
    issuer: fields.text('BoundIssuer'),
    audiences: fields.texts('BoundAudiences'),
    algorithms: given.length > 0 ? given : algorithms,
    values,
    lists,
    variables: new Set([...values.map(([, name]) => `value.${name}`), ...lists.map(([, name]) => `list.${name}`)]),
    leeways: {
      expiration: fields.seconds('ExpirationLeeway', 150),
      notBefore: fields.seconds('NotBeforeLeeway', 150),
      clockSkew: fields.seconds('ClockSkewLeeway', 60),
    },
  }
  fields.expectNoOthers()
  if ([config.keys, config.keysUrl, config.discoveryUrl].filter(({ length }) => length > 0).length !== 1) {
    throw invalidMethod(
      `exactly one of 'JWTValidationPubKeys', 'JWKSURL', or 'OIDCDiscoveryURL' must be set for type "jwt"`,
    )
  }
  if (keysAuthority && !config.keysUrl) throw invalidMethod("'JWKSCACert' should not be set unless 'JWKSURL' is set")
  if (discoveryAuthority && !config.discoveryUrl) {
    throw invalidMethod("'OIDCDiscoveryCACert' should not be set unless 'OIDCDiscoveryURL' is set")
  }
  const unknown = given.find((each) => !algorithms.includes(each))
  if (unknown !== undefined) throw invalidMethod(`Invalid supported algorithm: ${unknown}`)
  return config
}

/** The configuration, or why it is invalid: the methods in a snapshot are not validated. */
export function storedJwtConfig(json: string): JwtConfig | string {
  try {
    return jwtConfig(json)
  } catch (error) {
    if (!(error instanceof Refused)) throw error
    return error.message.replaceAll('\n\n', ' ')
  }
}

/** Not a part of `jwtConfig`, because stored methods must stay readable. @throws Refused */
export function expectOneIssuer({ issuer, discoveryUrl }: JwtConfig): void {
  if (issuer === '' || discoveryUrl === '' || issuer === discoveryUrl) return
  const both = `BoundIssuer ${JSON.stringify(issuer)} and OIDCDiscoveryURL ${JSON.stringify(discoveryUrl)}`
  throw invalidMethod(`the iss claim of a JWT cannot equal both ${both}; remove BoundIssuer, or use JWKSURL`)
}

const isText = (value: unknown): value is string => typeof value === 'string'

const undecodable = (reason: string) => invalidMethod(`error decoding config: 1 error(s) decoding:\n\n* ${reason}`)

class ConfigFields {
  readonly #unread: Map<string, unknown>

  constructor(config: object) {
    this.#unread = new Map(Object.entries(config))
  }

  text(name: string): string {
    const value = this.#take(name) ?? ''
    if (!isText(value)) throw undecodable(`'${name}' expected a string`)
    return value
  }

  /** Reads a URL, which must have no password: fetch errors show it to clients without a token. */
  url(name: string): string {
    const text = this.text(name)
    const url = URL.parse(text)
    if (text === '' || (/^https?:$/.test(url?.protocol ?? '') && url?.username === '' && url.password === ''))
      return text
    throw invalidMethod(`error checking ${name}: expected an http:// or https:// URL without a user name or password`)
  }

  texts(name: string): string[] {
    const values = [this.#take(name) ?? []].flat()
    if (!values.every(isText)) throw undecodable(`'${name}' expected a list of strings`)
    return values.filter((each) => each !== '')
  }

  mappings(name: string): Mapping[] {
    const value = this.#take(name) ?? {}
    if (!isRecord(value) || !Object.values(value).every(isText))
      throw undecodable(`'${name}' expected a map of strings`)
    const seen = new Set<unknown>()
    const twice = Object.values(value).find((each) => seen.size === seen.add(each).size)
    if (twice !== undefined) throw invalidMethod(`${name} contains multiple mappings for key ${JSON.stringify(twice)}`)
    return Object.entries(value) as Mapping[]
  }

  /** Converts nanoseconds to seconds. 0 stands for the default, and a negative number for 0. */
  seconds(name: string, byDefault: number): number {
    const value = this.#take(name) ?? 0
    if (!/^-?\d+$/.test(String(value))) {
      throw undecodable(`cannot parse '${name}' as int: expected nanoseconds, received ${JSON.stringify(value)}`)
    }
    return Number(value) === 0 ? byDefault : Math.max(0, Number(value) / 1e9)
  }

  /** A misspelled `BoundIssuer` would let every issuer in. Libraries send the fields of other types, without a value. */
  expectNoOthers(): void {
    const others = [...this.#unread].filter(([, value]) => value && !['[]', '{}'].includes(JSON.stringify(value)))
    if (others.length > 0)
      throw undecodable(
        `'' has invalid keys: ${others
          .map(([name]) => name)
          .sort()
          .join(', ')}`,
      )
  }

  #take(name: string): unknown {
    const given = [...this.#unread.keys()].find((each) => each.toLowerCase() === name.toLowerCase()) ?? name
    const value = this.#unread.get(given)
    this.#unread.delete(given)
    return value
  }
}

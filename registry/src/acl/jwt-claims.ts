/**
 * The claims of a JSON web token (RFC 7519): whether an auth method accepts them, and how it maps them to names. Does
 * not verify the signature; `agent/acl/issuer-keys.ts` does. Errors begin as Consul's, and never have the token.
 */
import { Refused } from '../errors.ts'
import { isRecord } from '../lib/values.ts'
import type { Millis } from '../model.ts'
import type { JwtConfig } from './jwt-config.ts'

type Claims = Record<string, unknown>

/** The claims as selectors and bind names see them. A claim that the token lacks is absent. */
export interface MappedClaims {
  value: Record<string, string>
  list: Record<string, string[]>
  /** Advice by variable (`value.team`), for nested claims that the token has but that a mapping names without a JSON pointer. */
  misaddressed: Map<string, string>
}

/** @throws Refused */
export function decodeJwt(jwt: string): { header: Claims; claims: Claims } {
  if (jwt === '') throw new Refused('missing jwt')
  const [, header, claims] = /^([\w-]+)\.([\w-]+)\.[\w-]*$/.exec(jwt) ?? []
  if (header === undefined || claims === undefined) {
    throw new Refused('error parsing token: compact JWS format must have three parts in base64url')
  }
  return { header: decodedPart(header), claims: decodedPart(claims) }
}

function decodedPart(part: string): Claims {
  try {
    const value: unknown = JSON.parse(Buffer.from(part, 'base64url').toString())
    if (isRecord(value)) return value
  } catch {
    // The parser's message would quote the token.
  }
  throw new Refused('error parsing token: the header and the claims must be JSON objects')
}

const invalid = (reason: string) => new Refused(`error validating claims: ${reason}`)

/** @param now wall clock @throws Refused */
export function expectValidClaims(claims: Claims, config: JwtConfig, now: Millis): void {
  const { issuer, audiences, discoveryUrl } = config
  if ([issuer, discoveryUrl].some((expected) => expected !== '' && claims.iss !== expected)) {
    throw invalid(`validation failed, invalid issuer claim (iss): received ${JSON.stringify(claims.iss ?? '')}`)
  }
  expectCurrent(claims, config.leeways, now / 1000)
  const given = [claims.aud ?? []].flat()
  if (audiences.length === 0) {
    if (given.length > 0) throw invalid('audience claim found in JWT but no audiences are bound')
  } else if (!audiences.some((each) => given.includes(each))) {
    throw invalid(`aud claim does not match any bound audience: received ${JSON.stringify(given)}`)
  }
}

/** As in Consul, a missing time is derived from the others: no token is valid forever. */
function expectCurrent(claims: Claims, { expiration, notBefore, clockSkew }: JwtConfig['leeways'], now: number): void {
  const time = (name: string) => {
    const value = claims[name] ?? 0
    if (!Number.isFinite(value)) throw invalid(`${name} must be a Unix time (seconds since 1970)`)
    return value as number
  }
  const [issued, begins, ends] = [time('iat'), time('nbf'), time('exp')]
  if (!(issued || begins || ends)) throw new Refused('no issue time, notbefore, or expiration time encoded in token')
  if (now + clockSkew < (begins || issued || ends - notBefore)) {
    throw invalid('validation failed, token not valid yet (nbf)')
  }
  if (now - clockSkew > (ends || Math.max(issued, begins) + expiration)) {
    throw invalid('validation failed, token is expired (exp)')
  }
  if (now + clockSkew < issued) throw invalid('validation failed, token issued in the future (iat)')
}

/** @throws Refused for a claim that cannot be text */
export function mappedClaims(claims: Claims, { values, lists }: JwtConfig): MappedClaims {
  const misaddressed = new Map<string, string>()
  const mapped = <T>(kind: string, mappings: JwtConfig['values'], convert: (found: unknown, claim: string) => T) =>
    Object.fromEntries(
      mappings.flatMap(([claim, name]) => {
        const found = claimAt(claims, claim)
        const pointer = found === undefined && intendedPointer(claims, claim.replace(/^\$?[./]/, ''))
        if (pointer) {
          const advice = `the JWT has no claim ${JSON.stringify(claim)}; to map the nested claim, write ${JSON.stringify(pointer)} in the auth method`
          misaddressed.set(`${kind}.${name}`, advice)
        }
        return found === undefined || found === null ? [] : [[name, convert(found, claim)]]
      }),
    )
  return {
    value: mapped('value', values, claimText),
    list: mapped('list', lists, (found, claim) => [found].flat().map((each) => claimText(each, claim))),
    misaddressed,
  }
}

/** The mapped variables whose claims the token lacks. */
export function missingVariables({ value, list }: MappedClaims, { values, lists }: JwtConfig): string[] {
  const missing = (kind: string, mappings: JwtConfig['values'], found: object) =>
    mappings.flatMap(([, name]) => (Object.hasOwn(found, name) ? [] : `${kind}.${name}`))
  return [...missing('value', values, value), ...missing('list', lists, list)]
}

/**
 * The JSON pointer to the claim that `path` names if dots and slashes can separate its steps. Names of claims contain both
 * (`kubernetes.io`, URLs), so only a token shows what a mapping means.
 */
function intendedPointer(parent: unknown, path: string): string | undefined {
  if (typeof parent !== 'object' || parent === null) return undefined
  for (const { index } of path.matchAll(/[./]|$/g)) {
    const step = path.slice(0, index)
    if (!Object.hasOwn(parent, step)) continue
    const rest = index === path.length ? '' : intendedPointer((parent as Claims)[step], path.slice(index + 1))
    if (rest !== undefined) return `/${step.replaceAll('~', '~0').replaceAll('/', '~1')}${rest}`
  }
  return undefined
}

/** @param claim a name, or a JSON pointer (RFC 6901) */
function claimAt(claims: Claims, claim: string): unknown {
  const unescaped = (step: string) => step.replaceAll('~1', '/').replaceAll('~0', '~')
  const path = claim.startsWith('/') ? claim.slice(1).split('/').map(unescaped) : [claim]
  const member = (at: unknown, step: string) =>
    typeof at === 'object' && at !== null && Object.hasOwn(at, step) ? (at as Claims)[step] : undefined
  return path.reduce(member, claims)
}

/** Numbers lose their fraction, as in Consul. Those above 2^53 have lost digits, and could stand for another user. */
function claimText(found: unknown, claim: string): string {
  if (typeof found === 'string' || typeof found === 'boolean') return String(found)
  if (typeof found === 'number' && Number.isSafeInteger(Math.trunc(found))) return String(Math.trunc(found))
  throw new Refused(`error converting claim '${claim}' to string: expected a string, a boolean or a number below 2^53`)
}

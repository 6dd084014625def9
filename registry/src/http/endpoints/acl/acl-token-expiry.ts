/** The expiry of a token: between a minute and a day after its creation, or never. */
import type { AclToken } from '../../../acl/model.ts'
import { Refused } from '../../../errors.ts'
import { formatDuration } from '../../../formats/duration.ts'
import { parseRfc3339 } from '../../../formats/go-time.ts'
import type { Millis } from '../../../model.ts'
import type { HttpServices } from '../../http-options.ts'
import { decodeError, type JsonFields } from '../../json/decode-json.ts'

const lifeMin: Millis = 60_000
const lifeMax: Millis = 24 * 3_600_000

/** @returns 0: never @throws Refused in Consul's words, BadRequest */
export function expiryOf(fields: JsonFields, created: Millis): Millis {
  const life = fields.duration('ExpirationTTL')
  if (life < 0) throw new Refused(`Token Expiration TTL '${formatDuration(life)}' should be > 0`)
  const time = expirationTime(fields)
  if (life !== 0 && time !== undefined) {
    throw new Refused('Token Expiration TTL and Expiration Time cannot both be set')
  }
  if (life === 0 && time === undefined) return 0
  const expires = time ?? created + life
  const left = expires - created
  if (left < 0) throw new Refused('ExpirationTime cannot be before CreateTime')
  const outside =
    left > lifeMax ? (['more', lifeMax] as const) : left < lifeMin ? (['less', lifeMin] as const) : undefined
  if (outside === undefined) return expires
  const [than, limit] = outside
  const was = `(was ${formatDuration(left)})`
  throw new Refused(`ExpirationTime cannot be ${than} than ${formatDuration(limit)} in the future ${was}`)
}

/** Undefined if none was given. @throws BadRequest */
export function expirationTime(fields: JsonFields): Millis | undefined {
  const text = fields.text('ExpirationTime')
  if (text === '' || text.startsWith('0001-01-01T00:00:00')) return undefined
  const time = parseRfc3339(text)
  if (time === undefined)
    throw decodeError(`expected a time like 2026-11-22T10:05:39Z, received ${JSON.stringify(text)}`)
  return time
}

export function isExpired({ expires }: AclToken, { clock }: Pick<HttpServices, 'clock'>): boolean {
  return expires !== 0 && expires <= clock.wall()
}

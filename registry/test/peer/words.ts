/** The parts of random calls: references to earlier answers, and names that several kinds of calls share. */
import * as fc from 'fast-check'

export interface Made {
  method: string
  path: string
  body?: string
}

export const get = (path: string): Made => ({ method: 'GET', path })
export const put = (path: string, body?: string): Made => ({ method: 'PUT', path, ...(body !== undefined && { body }) })

export const oneOf = <T>(...values: T[]): fc.Arbitrary<T> => fc.constantFrom(...values)
/** An optional value, present in one case of three. */
export const perhaps = <T>(value: fc.Arbitrary<T>) =>
  fc.oneof({ arbitrary: fc.constant(undefined), weight: 2 }, { arbitrary: value, weight: 1 })
/** The usual value, or in a tenth of the cases one that is refused or unusual. */
export const mostly = <T>(usual: fc.Arbitrary<T>, ...others: T[]) =>
  fc.oneof({ arbitrary: usual, weight: 9 }, { arbitrary: fc.constantFrom(...others), weight: 1 })
export const rarely = <T>(value: fc.Arbitrary<T>) =>
  fc.oneof({ arbitrary: fc.constant(undefined), weight: 9 }, { arbitrary: value, weight: 1 })

/** An index that was seen, counted from the newest; a number on either side. */
export const index = fc.nat({ max: 9 }).map((number) => `<i${number}>`)
/** A session that was made, counted from the newest; or none. */
export const session = fc.oneof(
  { arbitrary: fc.nat({ max: 4 }).map((number) => `<s${number}>`), weight: 20 },
  {
    arbitrary: oneOf('11111111-2222-3333-4444-555555555555', 'abc', 'zzzzzzzz-zzzz-zzzz-zzzz-zzzzzzzzzzzz', ''),
    weight: 1,
  },
)
/** The `dc` parameter: the datacenter that is asked, or an unknown one. */
export const dc = rarely(oneOf('dc1', 'dc1', '', 'nowhere'))

/** Nodes that have no agent. */
export const written = oneOf('n1', 'n1', 'n2')
/** Rows written under another spelling keep it in Consul; ours have that of their node. */
export const node = mostly(written, 'N1')
export const service = oneOf('web', 'web', 'web', 'db', 'Web')

/** A query string of the parameters that are present. */
export function query(
  parameters: Record<string, fc.Arbitrary<string | readonly string[] | undefined>>,
): fc.Arbitrary<string> {
  return fc.record(parameters).map((values) => {
    const pairs = Object.entries(values).flatMap(([name, value]) =>
      (value === undefined ? [] : [value].flat()).map(
        (each) => `${name}=${each.startsWith('<') ? each : encodeURIComponent(each)}`,
      ),
    )
    return pairs.length === 0 ? '' : `?${pairs.join('&')}`
  })
}

/** Compares released declarations with today's types. The compiler runs these checks, which each recording applies to its exports. */

/** Fails to compile for any path of a difference, and the error names the path. */
export type NothingLost<Paths extends never> = Paths

/** `in`: the caller provides the value. `out`: the caller receives it. */
type Direction = 'in' | 'out'
type Opposite<D extends Direction> = { in: 'out'; out: 'in' }[D]
type Opaque = AbortSignal | Uint8Array | ReadonlyMap<unknown, unknown> | ReadonlySet<unknown> | RegExp | Date
type Primitive = string | number | bigint | boolean | symbol | null | undefined
type Callable = (...args: never) => unknown

/** The paths at which a key, a member of a union or a signature of `Was` is missing in `Now`. Additions are no differences. */
export type Lost<Was, Now, Path extends string, D extends Direction = 'out', Depth extends 0[] = []> =
  | (Depth['length'] extends 9
      ? never
      : unknown extends Was
        ? never
        : Unmatched<Was, Overloads<Now>, Path, D, [...Depth, 0]>)
  | (D extends 'in' ? never : NewlyAbsent<Was, Now, Path>)

type NewlyAbsent<Was, Now, Path extends string> = [Extract<Now, null | undefined>] extends [Was]
  ? never
  : `${Path} may be absent`

/** Each member of the union `Was` needs one member of `Now` without differences. */
type Unmatched<Was, Now, Path extends string, D extends Direction, Depth extends 0[]> = Was extends unknown
  ? true extends (
      Now extends unknown
        ? [Differences<Was, Now, Path, D, Depth>] extends [never]
          ? true
          : false
        : never
    )
    ? never
    : Now extends null | undefined
      ? `${Path} has changed`
      : Differences<Was, Now, Path, D, Depth>
  : never

type Overloads<T> = T extends { (...args: infer A): infer R; (...args: infer B): infer S; (...args: infer C): infer U }
  ? ((...args: A) => R) | ((...args: B) => S) | ((...args: C) => U)
  : T

type Differences<Was, Now, Path extends string, D extends Direction, Depth extends 0[]> = [Was] extends [
  Primitive | Opaque,
]
  ? [Was] extends [Now]
    ? never
    : `${Path} has changed`
  : [Was, Now] extends [(...args: infer A) => infer R, (...args: infer B) => infer S]
    ? Arguments<A, B, Path, Opposite<D>, Depth> | Lost<R, S, `${Path}()`, D, Depth>
    : [Was, Now] extends [abstract new (...args: infer A) => infer R, abstract new (...args: infer B) => infer S]
      ? Arguments<A, B, Path, Opposite<D>, Depth> | Lost<R, S, `new ${Path}`, D, Depth>
      : [Was, Now] extends
            | [Promise<infer A>, Promise<infer B>]
            | [AsyncIterable<infer A>, AsyncIterable<infer B>]
            | [readonly (infer A)[], readonly (infer B)[]]
        ? Lost<A, B, Path, D, Depth>
        : Was extends Callable | readonly unknown[] | Promise<unknown>
          ? `${Path} has changed`
          : Fields<Was, Now, Path, D, Depth>

type Arguments<
  Was extends unknown[],
  Now extends unknown[],
  Path extends string,
  D extends Direction,
  Depth extends 0[],
> =
  | (D extends 'in'
      ? Was['length'] extends Now['length']
        ? never
        : `${Path} takes another number of arguments`
      : never)
  | { [K in keyof Was & keyof Now & `${number}`]: Lost<Was[K], Now[K], `${Path}(${K})`, D, Depth> }[keyof Was &
      keyof Now &
      `${number}`]

/** A client, which has `kv`, is an argument that the library has made. The result of `connect` covers it. */
type Fields<Was, Now, Path extends string, D extends Direction, Depth extends 0[]> = [D, Was, Now] extends [
  'in',
  { kv: unknown },
  { kv: unknown },
]
  ? never
  :
      | {
          [K in keyof Was & string]: K extends keyof Now
            ? Lost<Was[K], Now[K], `${Path}.${K}`, D, Depth>
            : `${Path}.${K} is gone`
        }[keyof Was & string]
      | (D extends 'in' ? NewlyRequired<Omit<Now, keyof Was>, Path> : never)

type NewlyRequired<Added, Path extends string> = {
  [K in keyof Added & string]: undefined extends Added[K] ? never : `${Path}.${K} is required`
}[keyof Added & string]

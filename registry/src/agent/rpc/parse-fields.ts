import { BadRequest } from '../../errors.ts'

/** The required fields of `T`. */
type RequiredFields<T> = { [Name in keyof T as object extends Pick<T, Name> ? never : Name]: unknown }

/** Checks that the body of a request from another agent has these fields, of these types. @throws BadRequest */
export function parseFields<T>(
  body: unknown,
  expected: Record<keyof RequiredFields<T>, 'string' | 'number' | 'boolean' | 'object'>,
): T {
  if (body === null || typeof body !== 'object') throw new BadRequest('expected a request with fields')
  for (const [name, type] of Object.entries(expected)) {
    const value = (body as Record<string, unknown>)[name]
    if (typeof value !== type || (typeof value === 'number' && !(value >= 0 && value < Number.POSITIVE_INFINITY))) {
      const received = typeof value === 'number' ? String(value) : typeof value
      throw new BadRequest(`expected "${name}" to be a ${type as string}, received ${received}`)
    }
  }
  return body as T
}

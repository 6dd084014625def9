/** Rejects unknown fields where a typo would do harm. Newer clients send fields that we lack, but leave them empty. */
import { decodeError, sameFieldName } from './decode-json.ts'

/** @throws BadRequest for a field that has a value and is none of `names` */
export function rejectUnknownFields(given: unknown, names: readonly string[]): void {
  for (const [name, value] of Object.entries(given ?? {})) {
    if (!isZeroValue(value) && !names.some((each) => sameFieldName(name, each))) {
      throw decodeError(`json: unknown field ${JSON.stringify(name)}`)
    }
  }
}

/** Whether this is the zero value of any Go type, as its encoder writes it. */
function isZeroValue(value: unknown): boolean {
  return typeof value === 'object' ? Object.keys(value ?? {}).length === 0 : !value
}

/** Reads the values of options, each as its kind. */

import { parseDuration } from '../formats/duration.ts'
import type { Millis } from '../model.ts'
import type { OptionKey } from './option-table.ts'
import type { OptionValues } from './option-values.ts'
import { durationUnitsHint } from './service-definitions.ts'

export type OptionReader = ReturnType<typeof optionReader>

/** @param errors gets values below their minimum, and invalid durations */
export function optionReader(values: OptionValues, errors: string[]) {
  const text = (key: OptionKey) => (values.get(key) as string | undefined) ?? ''
  /** @param name for messages */
  const parsedDuration = (name: string, given: string, least: Millis = 0): Millis => {
    try {
      const parsed = parseDuration(given)
      if (parsed < least) errors.push(`${name} cannot be ${given}. Must be at least ${least}ms`)
      return parsed
    } catch (error) {
      errors.push(`${name}: ${(error as Error).message}${durationUnitsHint(given)}`)
      return 0
    }
  }
  const optionalCount = (key: OptionKey, least: number) => {
    const count = values.get(key) as number | undefined
    const valid = least === 0 ? 'greater than or equal to zero' : `at least ${least}`
    if (count !== undefined && count < least) errors.push(`${key} cannot be ${count}. Must be ${valid}`)
    return count
  }
  return {
    has: (key: OptionKey) => text(key) !== '',
    text,
    isTrue: (key: OptionKey) => values.get(key) === true,
    /** Undefined if not given; the default depends on other options. */
    optionalBoolean: (key: OptionKey) => values.get(key) as boolean | undefined,
    number: (key: OptionKey) => (values.get(key) as number | undefined) ?? 0,
    list: (key: OptionKey) => (values.get(key) as string[] | undefined) ?? [],
    map: (key: OptionKey) => (values.get(key) as Record<string, string> | undefined) ?? {},
    requireNonNegative: (...keys: OptionKey[]) => {
      for (const key of keys) optionalCount(key, 0)
    },
    parsedDuration,
    duration: (key: OptionKey, least?: Millis) => parsedDuration(key, text(key), least),
    optionalDuration: (key: OptionKey, least: Millis) =>
      text(key) === '' ? undefined : parsedDuration(key, text(key), least),
    optionalCount,
  }
}

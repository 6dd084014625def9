/** Compares a recording with today's result. Additions are no differences. */

/** In a recording, stands for any text that is not empty. */
export const someText = '<text>'

/** An entry of `corrections.json` or `scenario-corrections.json`: a difference that is intended. */
export interface Correction {
  /** The beginning of the difference's text. */
  at: string
  reason: string
}

export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

const matches = (was: unknown, now: unknown): boolean =>
  was === now || (was === someText && typeof now === 'string' && now !== '')

/** The paths at which something is gone or has changed. */
export function* lost(was: unknown, now: unknown, at: string): Iterable<string> {
  if (Array.isArray(was) && Array.isArray(now) && was.every((each) => typeof each === 'string')) {
    for (const each of was) if (!now.some((other) => matches(each, other))) yield `${at}: ${each} is gone`
  } else if (Array.isArray(was) && Array.isArray(now)) {
    if (was.length !== now.length) yield `${at}: there were ${was.length}, there are ${now.length}`
    else for (const [nth, each] of was.entries()) yield* lost(each, now[nth], `${at}[${nth}]`)
  } else if (isObject(was) && isObject(now)) {
    for (const [key, value] of Object.entries(was)) {
      const place = `${at}/${key}`
      // Numbers of log entries, and a hash of all fields: they say only whether something has changed.
      if (/Index$|^ContentHash$/.test(key) && typeof value === typeof now[key]) continue
      if (Object.hasOwn(now, key)) yield* lost(value, now[key], place)
      else yield `${place} is gone`
    }
  } else if (!matches(was, now)) yield `${at}: was ${JSON.stringify(was)}, is ${JSON.stringify(now)}`
}

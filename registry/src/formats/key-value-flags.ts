/** Flags such as `-meta key=value`, which may be repeated. */

/** @throws Error that names a value without `=` */
export function keyValueFlag<Name extends string>(
  flags: Record<NoInfer<Name>, readonly string[]>,
  flag: Name,
): Record<string, string> {
  return Object.fromEntries(
    flags[flag].map((text) => {
      const at = text.indexOf('=')
      if (at < 1) throw new Error(`-${flag}: expected key=value, received "${text}"`)
      return [text.slice(0, at), text.slice(at + 1)]
    }),
  )
}

/** Warns of values that look like a list; as in Consul, they are not split. @param several how a second item looks */
export function listWarnings(flag: string, values: readonly string[], several: RegExp): string[] {
  return values
    .filter((value) => several.test(value))
    .map((value) => `-${flag}: "${value}" is treated as a single value; repeat the flag to pass multiple values`)
}

/** Patterns of paths: `*` matches within one part of a path, `**` across parts, and `{a,b}` either text. */

const expressions = new Map<string, RegExp>()

export function matches(pattern: string, path: string): boolean {
  let expression = expressions.get(pattern)
  if (expression === undefined) {
    const symbols: Record<string, string> = { '**': '.*', '*': '[^/]*' }
    const choices = alternatives(pattern).map((choice) =>
      choice.replaceAll(/\*\*?|[^\w/-]/g, (symbol) => symbols[symbol] ?? `\\${symbol}`),
    )
    expression = new RegExp(`^(?:${choices.join('|')})$`, 's')
    expressions.set(pattern, expression)
  }
  return expression.test(path)
}

/** Expands braces as a shell does. */
export function alternatives(pattern: string): string[] {
  const [, before, choices, after] = /^(.*?)\{([^{}]*)\}(.*)$/.exec(pattern) ?? []
  if (choices === undefined) return [pattern]
  return choices.split(',').flatMap((choice) => alternatives(`${before}${choice}${after}`))
}

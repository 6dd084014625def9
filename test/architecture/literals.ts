/**
 * The texts that the string and template literals of a source file can produce. A value in a template becomes `NAME`, each branch of a
 * condition and each entry of a table gives a text of its own, and `code(…)` becomes a quotation. Understands only the style that the formatter enforces.
 */

interface Literal {
  texts: string[]
  /** The position after the literal. */
  end: number
}

const placeholder = 'NAME'
/** A comment, a regular expression, or a literal that is only compared. */
const skipped = /\/\*[\s\S]*?\*\/|\/\/.*|(?<=[(=,:?!&|] ?)\/(?:\\.|\[(?:\\.|[^\]])*\]|[^/\n])+\/|[=!]== '[^']*'/y

export const literalTexts = (source: string): string[] => literalsUntilBrace(`${source}}`, 0).texts

/** The literals of the code that begins at `start`, up to the brace that closes it. */
function literalsUntilBrace(source: string, start: number): Literal {
  const texts: string[] = []
  let depth = 0
  for (let at = start; at < source.length;) {
    const character = source.charAt(at)
    skipped.lastIndex = at
    if (skipped.test(source)) at = skipped.lastIndex
    else if (`'"\``.includes(character)) {
      const literal = literalAt(source, at)
      const isCode = source.slice(0, at).trimEnd().endsWith('code(')
      texts.push(...literal.texts.map((text) => (isCode ? `"${text}"` : text)))
      at = literal.end
    } else {
      if (character === '}' && depth === 0) return { texts, end: at + 1 }
      depth += Number(character === '{') - Number(character === '}')
      at++
    }
  }
  throw new Error(`unbalanced braces after ${JSON.stringify(source.slice(start, start + 80))}`)
}

function literalAt(source: string, start: number): Literal {
  const quote = source.charAt(start)
  let texts = ['']
  const append = (endings: readonly string[]): void => {
    texts = texts.flatMap((text) => endings.map((ending) => text + ending))
  }
  let at = start + 1
  while (source.charAt(at) !== quote) {
    if (at >= source.length) throw new Error(`unfinished literal ${JSON.stringify(source.slice(start, start + 80))}`)
    if (quote === '`' && source.startsWith('${', at)) {
      const inner = literalsUntilBrace(source, at + 2)
      append(valuesOf(source, source.slice(at + 2, inner.end), inner.texts))
      at = inner.end
    } else {
      if (source.charAt(at) === '\\') at++
      append([source.charAt(at++)])
    }
  }
  return { texts, end: at + 1 }
}

/** @param literals those within the expression */
function valuesOf(source: string, expression: string, literals: string[]): string[] {
  const tableName = /^(\w+)\[/.exec(expression)?.[1]
  const table = tableName && new RegExp(`const ${tableName} = \\{`).exec(source)
  if (table) return literalsUntilBrace(source, table.index + table[0].length).texts
  return /^\s*code\(|\s\?\s|&&/.test(expression) && literals.length > 0 ? literals : [placeholder]
}

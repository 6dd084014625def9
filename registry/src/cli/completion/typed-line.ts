/** A command line that is being typed, up to the cursor, as a shell reads it. */

export interface TypedLine {
  /** The complete words, without quotes; the name of the program first. */
  words: string[]
  /** The word at the cursor, without quotes; it may be empty. */
  last: string
  /** The word at the cursor as it was typed. */
  raw: string
  /** The quote that is open at the cursor. */
  quote: '' | '"' | "'"
}

/** Leaves variables as they are: nobody knows their values here. */
export function typedLine(line: string): TypedLine {
  const words: string[] = []
  let word: string | undefined
  let quote: TypedLine['quote'] = ''
  let begin = line.length
  for (let at = 0; at < line.length; at++) {
    const character = line[at] as string
    if (quote === '' && /\s/.test(character)) {
      if (word !== undefined) words.push(word)
      word = undefined
      continue
    }
    if (word === undefined) begin = at
    word ??= ''
    const escapes = quote === '' || (quote === '"' && /["$`\\]/.test(line[at + 1] ?? ''))
    if (character === '\\' && escapes) word += line[++at] ?? ''
    else if (quote === '' && (character === '"' || character === "'")) quote = character
    else if (character === quote) quote = ''
    else word += character
  }
  return { words, last: word ?? '', raw: word === undefined ? '' : line.slice(begin), quote }
}

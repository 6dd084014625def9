/** Base64 in JSON as Go's decoder accepts it: the standard alphabet, padded, with line breaks anywhere. */

/** The bytes, or the offset of the first illegal character. */
export function readBase64(text: string): { value: Uint8Array } | { illegal: number } {
  const value = Buffer.from(text, 'base64')
  // By far the most common case.
  if (value.toString('base64') === text) return { value }
  const illegal = illegalAt(text)
  return illegal === undefined ? { value } : { illegal }
}

/** Node's decoder accepts more than the standard, and stops silently at an unknown character. */
function illegalAt(text: string): number | undefined {
  /** How many characters of the current group of four were read. */
  let inGroup = 0
  for (let at = 0; at < text.length; at++) {
    const character = text[at] as string
    if (character === '\n' || character === '\r') continue
    if (/[A-Za-z0-9+/]/.test(character)) {
      inGroup = (inGroup + 1) % 4
      continue
    }
    if (character !== '=' || inGroup < 2) return at
    return inGroup === 2 ? illegalPadding(text, at + 1) : illegalEnd(text, at + 1)
  }
  return inGroup === 0 ? undefined : text.length - inGroup
}

/** Expects the second of two padding characters. */
function illegalPadding(text: string, from: number): number | undefined {
  const at = afterLineEnds(text, from)
  if (at >= text.length) return at
  // Go reports the offset before it.
  return text[at] === '=' ? illegalEnd(text, at + 1) : at - 1
}

function illegalEnd(text: string, from: number): number | undefined {
  const at = afterLineEnds(text, from)
  return at < text.length ? at : undefined
}

function afterLineEnds(text: string, from: number): number {
  let at = from
  while (text[at] === '\n' || text[at] === '\r') at++
  return at
}

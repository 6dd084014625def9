/** Control characters, which the output of checks and values of keys may contain, as visible symbols. */

/** All control characters but tab and line breaks, and the two characters that override the direction of writing. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are looked for
const controls = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f\u202d\u202e]/g

export const withVisibleControls = (text: string): string => text.replace(controls, visibleControl)

/** Unicode has a picture for each ASCII control character: ␛ for escape. */
function visibleControl(character: string): string {
  const code = character.charCodeAt(0)
  return code < 0x20 ? String.fromCharCode(0x2400 + code) : code === 0x7f ? '\u2421' : '\ufffd'
}

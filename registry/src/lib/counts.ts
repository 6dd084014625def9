/** Counts and lists in words. */

/** `1 instance`, `3 instances`. */
export function count(number: number, one: string, many = `${one}s`): string {
  // The first `toLocaleString` of a process takes 10 ms and 8 MB.
  const digits = Number.isInteger(number) && Math.abs(number) < 1000 ? number : number.toLocaleString('en-US')
  return `${digits} ${number === 1 ? one : many}`
}

/** `the only server answers`, `both servers answer`, `all 3 servers answer`. */
export function allOf(number: number, one: string, [singular, plural]: readonly [string, string]): string {
  if (number === 1) return `the only ${one} ${singular}`
  return `${number === 2 ? 'both' : `all ${number}`} ${one}s ${plural}`
}

/** The text with a capital, for the beginning of a sentence. */
export const capitalized = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}`

/** `a`, `a and b`, `a, b and c`. */
export function listed(words: readonly string[]): string {
  return words.length < 2 ? (words[0] ?? '') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`
}

const small = ['No', 'One', 'Two', 'Three', 'Four', 'Five', 'Six', 'Seven', 'Eight', 'Nine', 'Ten']

/** A number for the beginning of a sentence: `Two`, `14`. */
export function spelled(number: number): string {
  return small[number] ?? number.toLocaleString('en-US')
}

const namesMax = 4

/** A shortened list: `a, b, c and 5 more`. */
export function shortened(names: readonly string[], max = namesMax): string {
  if (names.length <= max) return listed(names)
  return listed([...names.slice(0, max - 1), `${names.length - max + 1} more`])
}

/** How long ago something was, as people say it. Also runs in browsers. */

const units = [
  [86_400, 'day'],
  [3_600, 'hour'],
  [60, 'minute'],
  [1, 'second'],
] as const

/** An age in words: "4 minutes". */
export function ageText(millis: number): string {
  const seconds = Math.max(0, Math.round(millis / 1000))
  const [length, name] = units.find(([least]) => seconds >= least) ?? [1, 'second']
  const number = Math.floor(seconds / length)
  return `${number} ${name}${number === 1 ? '' : 's'}`
}

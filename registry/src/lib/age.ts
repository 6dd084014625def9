/** How long something took, or how long ago something was, as people say it. Also runs in browsers. */

const units = [
  [86_400_000, 'day'],
  [3_600_000, 'hour'],
  [60_000, 'minute'],
] as const

/** Such as `90 seconds` or `3 days`: rounded down, in the largest unit of which there are at least two. */
export function ageText(millis: number): string {
  const [length, name] = units.find(([each]) => millis >= 2 * each) ?? [1000, 'second']
  const number = Math.floor(Math.max(0, millis) / length)
  return `${number} ${name}${number === 1 ? '' : 's'}`
}

/** The value of a numeric option. Exits with status 2 for any other text, before a run spends minutes on its setup. */
export function positiveNumber(option: string, text: string): number {
  const value = Number(text)
  if (Number.isFinite(value) && value > 0) return value
  console.error(`${option}: expected a number above 0, received "${text}"`)
  process.exit(2)
}

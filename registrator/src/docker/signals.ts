/** Signals in Docker's notation: a name in any case, with or without SIG, or a number. */

/** Linux's signals from number 1 on; further names for the same number are in `aliases`. */
const names = (
  'HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG ' +
  'XCPU XFSZ VTALRM PROF WINCH IO PWR SYS'
).split(' ')
const aliases: Readonly<Record<string, string>> = { IOT: 'ABRT', CLD: 'CHLD', POLL: 'IO', UNUSED: 'SYS' }
/** Range of the real-time signals that the C library leaves to programs. */
const [realTimeMin, realTimeMax] = [34, 64]

/** @returns undefined if the text names no signal */
export function signalNumber(text: string): number | undefined {
  if (/^\d+$/.test(text)) return Number(text)
  const name = text.toUpperCase().replace(/^SIG/, '')
  const [, end, sign, offset = '0'] = /^RT(MIN|MAX)(?:([+-])(\d{1,2}))?$/.exec(name) ?? []
  if (end !== undefined) {
    const number = (end === 'MIN' ? realTimeMin : realTimeMax) + Number(`${sign ?? ''}${offset}`)
    return number >= realTimeMin && number <= realTimeMax ? number : undefined
  }
  const at = names.indexOf(aliases[name] ?? name)
  return at === -1 ? undefined : at + 1
}

/** `SIGKILL` for 9; undefined for a number without a name. */
export function signalName(number: number): string | undefined {
  const name = names[number - 1]
  return name && `SIG${name}`
}

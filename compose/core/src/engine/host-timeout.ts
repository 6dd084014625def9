/** How long a host may be silent. TCP doubles its pauses, so a connection can stay silent for twice the length of a network outage. */
import { PluginError } from '../model/errors.ts'

/** In milliseconds. */
export function hostTimeout(): number {
  const text = process.env.ROLLCALL_TIMEOUT_SECONDS || '60'
  const seconds = Number(text)
  if (Number.isInteger(seconds) && seconds >= 5 && seconds <= 86_400) return seconds * 1000
  throw new PluginError(400, `ROLLCALL_TIMEOUT_SECONDS: expected a whole number from 5 to 86400, received "${text}"`)
}

export const timeoutAdvice = 'To wait longer, set ROLLCALL_TIMEOUT_SECONDS'

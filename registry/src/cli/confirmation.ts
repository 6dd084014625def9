/**
 * Confirmation of commands that do harm and are probably not meant. At a terminal the user is asked. Scripts rely on what
 * commands have always done: without a terminal there is a warning, and the command goes on.
 */
import type { Invocation } from './command.ts'

interface Danger {
  /** `this deletes all keys`; shown as the warning. */
  warning: string
  /** Details for the question only, because it takes a request to find them out. */
  detail?: () => Promise<string>
}

/** @returns whether to go on */
export async function confirmed(
  { prompt, err }: Pick<Invocation, 'prompt' | 'err'>,
  { warning, detail = async () => '' }: Danger,
): Promise<boolean> {
  if (prompt === undefined) {
    err(`Warning: ${warning}`)
    return true
  }
  const question = warning.replace(/^[a-z]/, (letter) => letter.toUpperCase())
  if ((await prompt(`${question}${await detail()}. Type "yes" to continue: `)).trim() === 'yes') return true
  err('Cancelled. Nothing was changed.')
  return false
}

/** Confirms where no script relies on going on: without a terminal it takes `-yes`. @returns whether to go on */
export async function confirmedOrYes(
  { prompt, err, flags }: Invocation<{ yes: boolean }>,
  question: string,
): Promise<boolean> {
  if (flags.yes) return true
  if (prompt !== undefined && (await prompt(`${question} Type "yes" to continue: `)).trim() === 'yes') return true
  err(
    prompt === undefined
      ? `${question} Cannot ask for confirmation without a terminal; use -yes to confirm. Nothing was changed.`
      : 'Cancelled. Nothing was changed.',
  )
  return false
}

/** Asks when a flag that narrows the targets of a command is empty, as from an unset variable. */
export async function confirmedForAll<Name extends string>(
  call: Invocation<Record<NoInfer<Name>, string | undefined>>,
  names: readonly Name[],
  consequence: string,
): Promise<boolean> {
  const empty = names.find((name) => call.flags[name] === '')
  return empty === undefined || confirmed(call, { warning: `-${empty} is empty, so ${consequence}` })
}

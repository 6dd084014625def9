/** Shows a plan, asks, and applies its phases with progress. */
import { print, printError } from 'registrator/print'
import { UnexpectedAnswer, Unreachable } from 'registry/client'
import { during } from 'rollcall-core/engine/activities'
import { PluginError, Refusal } from 'rollcall-core/model/errors'
import { Failure } from 'rollcall-installer/lib/errors'
import { listPhases, type Phase } from 'rollcall-installer/lib/phases'
import { confirm } from '../confirmation.ts'
import type { HostOptions } from './host-options.ts'

/** @returns false for --dry-run */
export async function reviewAndApply(
  { flags }: HostOptions,
  phases: readonly Phase[],
  notes: readonly string[],
  advice = (): string => 'Fix the cause, then run the same command again.',
): Promise<boolean> {
  print(`Plan:\n${listPhases(phases)}\n${notes.map((note) => `\n${note}`).join('')}${notes.length > 0 ? '\n' : ''}`)
  if (flags.has('dry-run')) return false
  await confirm('Continue?', flags.has('yes'))
  for (const [index, { title, apply }] of phases.entries()) {
    printError(`[${index + 1}/${phases.length}] ${title}`)
    await during(`Step ${index + 1} of ${phases.length}`, async () => apply()).catch((error) => {
      if (![Failure, PluginError, Unreachable, UnexpectedAnswer].some((kind) => error instanceof kind)) throw error
      throw new Refusal(`${error.message}\nStep ${index + 1} of ${phases.length} did not finish. ${advice()}`)
    })
  }
  return true
}

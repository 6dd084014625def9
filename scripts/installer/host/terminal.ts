/** The messages, questions and progress of a script on a host. */

import { randomBytes } from 'node:crypto'
import { closeSync, openSync, readFileSync, rmSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { isatty } from 'node:tty'
import type { Command } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { listPhases, type Phase } from '../lib/phases.ts'
import { readLine } from '../lib/prompt.ts'
import { linesOf } from '../lib/text.ts'
import { stopwatch } from '../lib/waiting.ts'

let prefix = ''

export function speakAs(script: string): void {
  prefix = `${script}: `
}

/** Writes at once, so that the messages stay in order with the output of commands. */
function write(descriptor: number, text: string): void {
  for (let rest = Buffer.from(`${text}\n`); rest.length > 0;) {
    try {
      rest = rest.subarray(writeSync(descriptor, rest))
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN') continue
      // After the loss of the connection, the script finishes its work, which may be a rollback.
      return
    }
  }
}

export const print = (text: string): void => write(1, text)
export const printError = (text: string): void => write(2, text)
export const say = (text: string): void => print(prefix + text)

export const isForPlugin = process.env.JOIN_OVER_SSH === 'plugin'

/** `docker rollcall` has shown its own plan. */
export function sayDetail(text: string): void {
  if (!isForPlugin) say(text)
}

export const canAsk = (): boolean => isatty(0) && isatty(2)

/** Yes is the default, also without a terminal. Jobs of Ansible and of `ssh -t` have a terminal too, so a question can time out. */
export function ask(question: string, seconds = 0): 'yes' | 'no' | 'unattended' {
  while (canAsk()) {
    const { line, end } = readLine(`${prefix}${question} [Y/n${seconds > 0 ? `; yes in ${seconds} s` : ''}] `, {
      seconds,
    })
    if (end === 'timeout') return 'unattended'
    if (end === 'closed') fail('no answer was entered; run this script again')
    if (/^(y|yes)?$/i.test(line)) break
    if (/^no?$/i.test(line)) return 'no'
    printError(`expected yes or no, received "${line}"`)
  }
  return 'yes'
}

/** No is the default. */
export const consents = (question: string): boolean => /^y(es)?$/i.test(readLine(`${question} [y/N] `).line)

/** Says every ten seconds, and later every minute, that the work goes on. */
export async function patiently<T>(activity: string, work: Promise<T>): Promise<T> {
  const elapsed = stopwatch()
  let round = 0
  const timer = setInterval(() => {
    if (++round <= 6 || round % 6 === 0) printError(`  … still ${activity} (${elapsed()} s)`)
  }, 10_000)
  return work.finally(() => clearInterval(timer))
}

/** Hides the output, unless the command fails. @returns the output of a failure, whose end has been shown */
export async function failureOf(activity: string, command: Command): Promise<string | undefined> {
  const path = `${tmpdir()}/rollcall-log.${randomBytes(4).toString('hex')}`
  const log = openSync(path, 'wx', 0o600)
  const { ok } = await patiently(activity, command.start({ stdout: log, stderr: log })).finally(() => closeSync(log))
  if (ok) return void rmSync(path)
  const output = readFileSync(path, 'utf8')
  const success = /^ *(Container|Network|Volume) .* (Creat|Recreat|Start|Stopp|Runn|Wait)(ing|ed) *$/
  const lines = linesOf(output).filter((line) => !success.test(line))
  printError([...lines.slice(-20), `  (the full output is in ${path})`].join('\n'))
  return output
}

export async function applyPhases(phases: readonly Phase[], isDryRun: boolean): Promise<void> {
  if (isDryRun) sayDryRun(phases)
  else for (const { apply } of phases) await apply()
}

export function sayDryRun(phases: readonly Pick<Phase, 'title'>[]): void {
  say(`nothing was changed. Without --dry-run, this script takes these steps:\n${listPhases(phases)}`)
}

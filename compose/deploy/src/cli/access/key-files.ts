/**
 * The key files of `--identity`. Like the agent's keys, the files apply to every login of this process. The settings keep one list for
 * all hosts, which each login reads anew, so that the context's proxy also sees a new file.
 */
import { readFileSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { resolve } from 'node:path'
import { messageOf, PluginError } from 'rollcall-core/model/errors'
import { shellQuoted } from 'rollcall-installer/lib/text'
import type { KeyFiles } from 'rollcall-installer/remote/ssh-keys'
import { UsageError } from '../command-line.ts'
import { readSettings, type Settings, writeSettings } from './settings.ts'

/** What the command line says. */
export interface KeyChoice {
  /** Absolute paths. */
  files: readonly string[]
  /** Set by an empty value. */
  forgetsSaved: boolean
}

let currentChoice: KeyChoice = { files: [], forgetsSaved: false }

/** Separates `--identity FILE` and `-i FILE` from the other arguments. Fails if ssh could not use a file. */
export function takeKeyFiles(
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
): { choice: KeyChoice; rest: string[] } {
  const values: string[] = []
  const rest: string[] = []
  const words = [...args]
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const [option, inline] = /^(?:-i|--identity)(?:=(.*))?$/s.exec(word) ?? []
    if (option === undefined) {
      rest.push(word)
      continue
    }
    const value = inline ?? words.shift()
    if (value === undefined || value.startsWith('-')) throw new UsageError('the option --identity requires a value')
    values.push(value)
  }
  // A shell does not expand the tilde in `--identity=~/key`.
  const absolute = (path: string): string => resolve(path.replace(/^~(?=\/|$)/, () => environment.HOME || homedir()))
  const files = values.filter((value) => value !== '').map(absolute)
  const [problem] = files.flatMap((file) => problemOf(file) ?? [])
  if (problem) throw new PluginError(400, `--identity: ${problem}`)
  return { choice: { files, forgetsSaved: values.includes('') }, rest }
}

export function useKeyFiles(choice: KeyChoice): void {
  currentChoice = choice
}

export const chosenKeyFiles = (): KeyChoice => currentChoice

/** The files for the next login. */
export function keyFilesOf(environment: NodeJS.ProcessEnv): KeyFiles {
  const files = listedFiles(environment)
  return { usable: files.filter((file) => !problemOf(file)), problems: files.flatMap((file) => problemOf(file) ?? []) }
}

/** Keeps a file that has vanished, because the file may be on a removable disk. */
export function withKeyFiles(environment: NodeJS.ProcessEnv, { keyFiles: _former, ...settings }: Settings): Settings {
  const keyFiles = listedFiles(environment)
  return keyFiles.length > 0 ? { ...settings, keyFiles } : settings
}

/** Does nothing without `--identity`, or without settings. */
export async function rememberKeyFiles(environment: NodeJS.ProcessEnv): Promise<void> {
  if (currentChoice.files.length === 0 && !currentChoice.forgetsSaved) return
  const settings = readSettings(environment)
  if (settings) await writeSettings(environment, withKeyFiles(environment, settings))
}

function listedFiles(environment: NodeJS.ProcessEnv): string[] {
  const { files, forgetsSaved } = currentChoice
  try {
    const saved = forgetsSaved ? [] : (readSettings(environment)?.keyFiles ?? [])
    return [...new Set([...files, ...saved])]
  } catch {
    // `connect` replaces damaged settings, and the other commands report the damage.
    return [...files]
  }
}

/** Why ssh could not use the file. ssh itself skips such a file, and ends with "Permission denied". */
function problemOf(file: string): string | undefined {
  const subject = `the key file "${file}"`
  // ssh has no escape for a variable, and its releases differ in their handling of backslashes.
  if (/\$\{|\\|\p{Cc}/u.test(file))
    return `${subject} has "\${", a backslash or a control character in its path; rename or move the file`
  try {
    const stats = statSync(file)
    if (!stats.isFile()) return `${subject} is not a file`
    const content = stats.size < 1_000_000 ? readFileSync(file, 'latin1') : ''
    if (/^(ssh|ecdsa|sk)-\S+ AAAA|BEGIN .*PUBLIC KEY/.test(content))
      return `${subject} is a public key; pass the private key, which usually has the same name without ".pub"`
    if (!content.includes('PRIVATE KEY-----')) return `${subject} is not a private key in OpenSSH's format or in PEM`
    if (content.includes('OPENSSH PRIVATE KEY-----\r'))
      return `${subject} has Windows line endings, which ssh cannot read; run: perl -pi -e 's/\\r$//' ${shellQuoted(file)}`
    if (stats.uid === process.getuid?.() && (stats.mode & 0o077) !== 0)
      return `${subject} is open to other users, so ssh ignores the file; run: chmod 600 ${shellQuoted(file)}`
    return undefined
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT'
    return isMissing ? `${subject} does not exist` : `${subject} cannot be read (${messageOf(error)})`
  }
}

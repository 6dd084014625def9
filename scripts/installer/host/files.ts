/** The files and programs of this host. */
import { accessSync, constants, lstatSync, readFileSync } from 'node:fs'
import { command, showErrors } from '../lib/command.ts'
import { hostTexts } from '../lib/scripts.ts'

export const isRoot = (): boolean => process.geteuid?.() === 0

/** Empty if the file is missing or unreadable. */
export function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}

export function permits(path: string, access: 'R_OK' | 'W_OK' | 'X_OK'): boolean {
  try {
    accessSync(path, constants[access])
    return true
  } catch {
    return false
  }
}

/** Does not follow a link. */
export function kindOf(path: string): 'file' | 'other' | 'none' {
  try {
    return lstatSync(path).isFile() ? 'file' : 'other'
  } catch {
    return 'none'
  }
}

/** Every program of this name in PATH. */
export const findPrograms = (name: string): string[] =>
  (process.env.PATH ?? '')
    .split(':')
    .map((folder) => `${folder}/${name}`)
    .filter((path) => permits(path, 'X_OK') && !permits(`${path}/.`, 'X_OK'))

export const hasProgram = (name: string): boolean => findPrograms(name).length > 0

/** Creates a directory that all users can read. @returns whether this user can write to it */
export const prepareFolder = (path: string): boolean =>
  command`sh -c 'umask 022 && mkdir -p "$0"' ${path}`.succeeds() && permits(path, 'W_OK')

/** Keeps the mode, owner and links of an existing file, and its content after a failure. Prints the cause of a failure. */
export const writeUserFile = (path: string, mode: string, input: string | Buffer): boolean =>
  command`bash --norc -c ${hostTexts.writeFile} write-file ${path} ${mode} cat`.run({ ...showErrors, input }).ok

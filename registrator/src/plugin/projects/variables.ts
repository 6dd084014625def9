/** Reads a variable as Compose does. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseEnv } from 'node:util'

/** @param files the `--env-file`s, which replace the directory's `.env`. @returns '' if the variable is not set */
export function composeVariable(name: string, directory: string, files: readonly string[]): string {
  const existing = (files.length > 0 ? files : [join(directory, '.env')]).filter(existsSync)
  const values = existing.map((file) => parseEnv(readFileSync(file, 'utf8'))[name])
  return process.env[name] ?? values.findLast(Boolean) ?? ''
}

/** Compose runs more than once for each command, but a pipe such as `-f <(COMMAND)` can be read only once. */
import { mkdtempSync, rmSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { localStats } from '../../resources/files/checkout.ts'
import { parseComposeArguments } from './compose-arguments.ts'

/** Replaces each pipe among the Compose files and environment files with a private file that lasts as long as this process. */
export async function withoutPipes(args: readonly string[]): Promise<string[]> {
  const { options, commandEnd } = parseComposeArguments(args)
  const files = options.get('file') ?? []
  const pipes = [...files, ...(options.get('env-file') ?? [])].filter((file) => localStats(file)?.isFIFO())
  if (pipes.length === 0) return [...args]
  const directory = mkdtempSync(join(tmpdir(), 'rollcall-'))
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }))
  const copyOf = (pipe: string): string => join(directory, `pipe-${pipes.indexOf(pipe)}`)
  for (const pipe of new Set(pipes)) await writeFile(copyOf(pipe), await readFile(pipe))
  const replaced = args.map((word, at) => {
    const [, option = '', value = ''] = /^(--file=|--env-file=|-f=?)?(.*)$/s.exec(word) ?? []
    return at < (commandEnd || args.length) && pipes.includes(value) ? option + copyOf(value) : word
  })
  const first = files.find((file) => file !== '-') ?? ''
  // A later option of the user overrides this option.
  return pipes.includes(first) ? [`--project-directory=${dirname(first)}`, ...replaced] : replaced
}

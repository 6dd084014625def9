/**
 * Copies owners, modes, times and extended attributes with cp and tar, because Node has no access to extended attributes. Neither program
 * removes such an attribute. Lists of paths are relative, and are strings of bytes.
 */
import fs from 'node:fs'
import { tarOptions } from '../helper/moves/archive.ts'
import { toBuffer } from '../helper/protocol.ts'
import { runProgram } from './programs.ts'

type Paths = AsyncIterable<string> | Iterable<string>

const tarBlockSize = 512

/** Leaves the content of files alone. Creates missing files without content, and links, pipes and devices. */
export async function copyAttributes(from: string, to: string, paths: Paths, signal?: AbortSignal): Promise<void> {
  const cp = [
    'cp',
    '--archive',
    '--attributes-only',
    '--no-preserve=links',
    '--parents',
    `--target-directory=${to}`,
    '--',
  ]
  await runProgram(['xargs', '--null', '--no-run-if-empty', ...cp], { cwd: from, input: listOf(paths), signal })
}

/** @param paths of directories or empty files */
export async function archiveAttributes(
  from: string,
  archive: string,
  paths: Paths,
  signal?: AbortSignal,
): Promise<void> {
  const options = ['--create', '--format=posix', '--no-recursion', '--null', '--no-unquote', '--files-from=-']
  await runProgram(['tar', ...tarOptions, `--file=${archive}`, ...options], { cwd: from, input: listOf(paths), signal })
}

export async function extractAttributes(archive: string, to: string): Promise<void> {
  await runProgram(['tar', ...tarOptions, `--file=${archive}`, '--extract', '--same-owner', '--same-permissions'], {
    cwd: to,
  })
}

/** Compares two archives of these paths. @returns the paths with an extended attribute that only the archive `present` has */
export function withSurplusAttributes(paths: readonly string[], present: string, wanted: string): string[] {
  const presentNames = attributeNamesIn(present)
  const wantedNames = attributeNamesIn(wanted)
  return paths.filter((_, at) => presentNames.get(at)?.some((name) => !wantedNames.get(at)?.includes(name)))
}

/** By the number of the member. A header of type x precedes its member, and has records of the form `LENGTH KEY=VALUE\n`. */
function attributeNamesIn(archive: string): Map<number, string[]> {
  const names = new Map<number, string[]>()
  const file = fs.openSync(archive, 'r')
  const textAt = (position: number, length: number): string => {
    const buffer = Buffer.allocUnsafe(length)
    return buffer.toString('latin1', 0, fs.readSync(file, buffer, 0, length, position))
  }
  try {
    let position = 0
    let member = 0
    for (;;) {
      const header = textAt(position, tarBlockSize)
      const size = Number.parseInt(header.slice(124, 136), 8)
      if (Number.isNaN(size)) return names
      if (header[156] !== 'x') member++
      else
        for (
          let rest = textAt(position + tarBlockSize, size);
          rest;
          rest = rest.slice(Number.parseInt(rest, 10) || size)
        ) {
          const name = /^\d+ SCHILY\.xattr\.([^=]*)/.exec(rest)?.[1]
          if (name) names.set(member, [...(names.get(member) ?? []), name])
        }
      position += tarBlockSize * (1 + Math.ceil(size / tarBlockSize))
    }
  } finally {
    fs.closeSync(file)
  }
}

/** Joins the paths, because a write for each path would be slow. */
async function* listOf(paths: Paths): AsyncIterable<Buffer> {
  let list = ''
  for await (const path of paths) {
    list += `./${path}\0`
    if (list.length < 16_384) continue
    yield toBuffer(list)
    list = ''
  }
  if (list) yield toBuffer(list)
}

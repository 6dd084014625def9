/**
 * Restores the data of a recorded host on a bench. Some stored names and values depend on inodes and on the path of Docker's data directory,
 * which differ there. This file replaces them with what release 0.9.0 would have stored, and so repeats the hashes of that release.
 */
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { inheritIdentity } from 'rollcall-recovery/data/data-identities'
import type { RecoveryContext } from 'rollcall-recovery/host/context'
import { placeOf } from 'rollcall-recovery/moves/survey'
import type { RecordedRecoveryHost } from '../../test/released/recorded-deployment.ts'
import { type RecordedFile, restoreFiles } from '../../test/released/recorded-files.ts'

type Replacement = [recorded: string, onBench: string]

const projects = '/var/lib/rollcall-projects'
/** The engine double has its data in the host's root directory, and on the same file system as the projects. */
const dockerRoot = '/var/lib/docker'

/** @param files the contents of /var/lib/rollcall-projects */
export function restoreHostData(
  context: RecoveryContext,
  files: readonly RecordedFile[],
  { volumeFiles, volumeCopies = {} }: RecordedRecoveryHost,
): void {
  const { root } = context
  // The recovery process has the host's root directory at /host.
  const restoration = { relocate: (link: string) => root + link.replace(/^\/host\b/, ''), inodes: new Map() }
  for (const [name, content] of Object.entries(volumeFiles)) restoreFiles(root + volumePath(name), content, restoration)

  let text = JSON.stringify({ [projects]: files, ...volumeCopies })
  const replacements: Replacement[] = [...mirrorNames(files), ...linkTreeNames(root, files), [dockerRoot, '']]
  for (const [recorded, onBench] of replacements) text = text.replaceAll(recorded, onBench)
  for (const [directory, content] of Object.entries<RecordedFile[]>(JSON.parse(text))) {
    if (directory !== projects) fs.mkdirSync(root + directory, { recursive: true, mode: 0o700 })
    restoreFiles(root + directory, content, restoration)
  }
  keepIdentities(context, files)
}

function mirrorNames(files: readonly RecordedFile[]): Replacement[] {
  type Stored = { copies: Record<string, { directory: string }> }
  return recordsIn<Stored>(files, 'mirrors').flatMap(([project, { copies }]) =>
    Object.entries(copies)
      .filter(([path]) => path.startsWith(dockerRoot))
      .map(([path, { directory }]): Replacement => {
        const id = hash('sha256', `${project} ${path.slice(dockerRoot.length)}`).slice(0, 16)
        return [directory, `${projects}/.recovery/mirrors/.rollcall-mirror-${id}`]
      }),
  )
}

/** Supports only the trees of volumes. */
function linkTreeNames(root: string, files: readonly RecordedFile[]): Replacement[] {
  return recordsIn<{ path: string; inode: string }>(files, 'staging/kept-links').flatMap(([id, record]) => {
    const path = record.path.slice(dockerRoot.length)
    const inode = fs.statSync(root + path, { bigint: true }).ino
    const quoted = (value: unknown): string => `\\"${value}\\"`
    return [
      [id, hash('sha256', `${inode} ${path}`).slice(0, 12)],
      [quoted(record.inode), quoted(inode)],
    ]
  })
}

/** An owner would otherwise take its restored directories for replaced data. */
function keepIdentities(context: RecoveryContext, files: readonly RecordedFile[]): void {
  for (const [, { sources }] of recordsIn<{ sources: Record<string, { id: string }> }>(files, 'mirror-sources'))
    for (const [key, { id }] of Object.entries(sources)) {
      const volume = key.startsWith('/') ? undefined : key
      const source = volume ? volumePath(volume) : key
      const item = { name: key, title: key, volume, source, place: placeOf(context.root, source) }
      inheritIdentity(context, item, { id, isNew: true })
    }
}

/** The JSON files in a directory of the recovery process. */
function recordsIn<T>(files: readonly RecordedFile[], folder: string): [name: string, record: T][] {
  return files.flatMap(({ path, text = '' }) => {
    const name = new RegExp(`^\\.recovery/${folder}/([^/]+)\\.json$`).exec(path)?.[1]
    return name ? [[name, JSON.parse(text)]] : []
  })
}

const volumePath = (name: string): string => `/volumes/${name}/_data`

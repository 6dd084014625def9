/**
 * Reads the Compose files themselves, only to warn of the `x-rollcall` keys that Compose drops. Call after Compose has accepted the files.
 * Leaves out the files in Git or in a registry, and whatever the YAML parser cannot read.
 */
import { readFileSync } from 'node:fs'
import { dirname, relative, resolve } from 'node:path'
import { decodeTextFile } from 'registry/text-file'
import { type ComposeDocument, type ComposeSource, entriesOf } from '../../model/settings/misplaced-keys.ts'
import { localStats } from '../../resources/files/checkout.ts'

export interface SourceFiles {
  /** Absolute paths, or `-` for the standard input. */
  paths: readonly string[]
  directory: string
  input: string | undefined
  /** Replaces the variables in a path. */
  expand(path: string): Promise<string>
}

export async function readComposeSources({ paths, directory, input, expand }: SourceFiles): Promise<ComposeSource[]> {
  const sources: ComposeSource[] = []
  // The loop also visits the entries that it adds.
  const files = new Map(paths.map((path) => [path, { directory, isMain: true }]))
  for (const [path, { directory: base, isMain }] of files) {
    const file = path === '-' ? 'the standard input' : relative(process.cwd(), path)
    for (const document of await documentsIn(path === '-' ? (input ?? '') : textOf(path))) {
      sources.push({ file, isMain, ...document })
      for (const reference of referencesIn(document.content)) {
        const absolute = async (each: string): Promise<string> => resolve(base, await expand(each))
        const named = await Promise.all(reference.paths.map(absolute))
        const own = reference.directory ? await absolute(reference.directory) : dirname(named[0] ?? base)
        for (const each of named) if (!files.has(each)) files.set(each, { directory: own, isMain: false })
      }
    }
  }
  return sources
}

function textOf(path: string): string {
  try {
    return localStats(path)?.isFile() ? decodeTextFile(readFileSync(path)) : ''
  } catch {
    return ''
  }
}

async function documentsIn(text: string): Promise<ComposeDocument[]> {
  // Most files need no parser.
  if (!/x-ro+l|include|extends/i.test(text)) return []
  const { parseDocuments } = await import('./compose-documents.ts')
  return parseDocuments(text)
}

/** The files of each `include` and `extends`, with their project directory if the entry names one. */
function referencesIn({
  include,
  services,
}: Record<string, unknown>): { paths: string[]; directory?: string | undefined }[] {
  const field = (parent: unknown, key: string): unknown => new Map(entriesOf(parent)).get(key)
  const texts = (value: unknown): string[] => [value].flat().filter((each) => typeof each === 'string')
  return [
    ...entriesOf(include).map(([, entry]) => ({
      paths: texts(field(entry, 'path') ?? entry),
      directory: texts(field(entry, 'project_directory'))[0],
    })),
    ...entriesOf(services).map(([, service]) => ({ paths: texts(field(field(service, 'extends'), 'file')) })),
  ]
}

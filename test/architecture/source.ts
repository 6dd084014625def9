/** Lists the source files and their imports for the architecture tests. */
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

export const root = join(dirname(fileURLToPath(import.meta.url)), '../..')

/** Every file of the repository, from its root; nothing that is installed or made. */
export function allFiles(folder = ''): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true })
    .filter(({ name }) => name !== 'node_modules' && !name.startsWith('.'))
    .flatMap((entry) => {
      const path = join(folder, entry.name)
      return entry.isDirectory() ? allFiles(path) : path
    })
}

export interface SourceFile {
  /** The path from the repository's root. */
  path: string
  text: string
  imports: string[]
}

/** The sources of the plugin and of the recovery process. */
export const composeFolders = ['compose/core/src', 'compose/deploy/src', 'compose/recovery/src']

/** Product source: no tests, no data. */
export function sourceFiles(): SourceFile[] {
  return [
    'registry/src',
    'registrator/src',
    ...composeFolders,
    'distributed_app/src',
    'distributed_client/src',
  ].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts') && !name.endsWith('.test.ts'))
      .map((name) => {
        const path = `${folder}/${name}`
        const text = readFileSync(join(root, path), 'utf8')
        return { path, text, imports: importsOf(text) }
      }),
  )
}

function importsOf(text: string): string[] {
  const found = text.matchAll(
    /(?:^|\n)(?:import|export)\b[^'"]*?\bfrom '([^']+)'|\bimport\('([^']+)'\)|\nimport '([^']+)'/g,
  )
  return [...found].map((match) => (match[1] ?? match[2] ?? match[3]) as string)
}

/** Where an import leads, from the repository's root. Returns the specifier for a package outside `compose/`. */
export function target(file: Pick<SourceFile, 'path'>, specifier: string): string {
  if (specifier.startsWith('.')) return join(dirname(file.path), specifier)
  return specifier.replace(/^rollcall-(core|recovery)\/(.*)/, 'compose/$1/src/$2.ts')
}

/** The code alone: comments and texts blanked. */
export function code(text: string): string {
  return text
    .replaceAll(/\/\*[\s\S]*?\*\//g, '')
    .replaceAll(/(^|[^:'"`])\/\/.*$/gm, '$1')
    .replaceAll(/'(?:[^'\\\n]|\\.)*'/g, "''")
    .replaceAll(/"(?:[^"\\\n]|\\.)*"/g, '""')
}

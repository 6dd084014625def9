import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { allFiles, root, sourceFiles, target } from './source.ts'

/** The names that others import from each file, by its path from the root; `*` for a file that is imported whole. */
function importedNames(): Map<string, Set<string>> {
  const imported = new Map<string, Set<string>>()
  const note = (from: string, specifier: string, names: string[]) => {
    const path = target({ path: from }, specifier)
    imported.set(path, new Set([...(imported.get(path) ?? []), ...names]))
  }
  // The listed exports of a package count as used.
  for (const file of ['registry', 'registrator'].map((folder) => `${folder}/package.json`))
    for (const path of Object.values<string>(JSON.parse(readFileSync(join(root, file), 'utf8')).exports))
      note(file, path, ['*'])
  note('package.json', 'registry/src/client/node/client-library.ts', ['*'])
  for (const file of allFiles().filter((path) => path.endsWith('.ts'))) {
    const text = readFileSync(join(root, file), 'utf8')
    const statements = /(?:^|\n)(?:import|export)\s+(?:type\s+)?(\*|\{[^}]*\})(?:\s+as\s+\w+)?\s+from '([^']+)'/g
    for (const [, names = '', specifier = ''] of text.matchAll(statements)) note(file, specifier, namesIn(names))
    for (const [, names, specifier = ''] of text.matchAll(/(?:const (\{[^}]*\}) = await )?import\('([^']+)'\)/g)) {
      note(file, specifier, namesIn(names ?? '*'))
    }
  }
  return imported
}

/** `{ one, type two as three }` takes `one` and `two`. */
function namesIn(list: string): string[] {
  if (list === '*') return ['*']
  const names = list.slice(1, -1).split(',')
  return names.map(
    (name) =>
      name
        .trim()
        .replace(/^type\s+/, '')
        .split(/\s+as\s+|:/)[0] as string,
  )
}

describe('exports', () => {
  it('are imported by another file; what only its own file uses is not exported', () => {
    const imported = importedNames()
    const unused = sourceFiles().flatMap(({ path, text }) =>
      [...text.matchAll(/^export (?:abstract |async )?(?:class|function\*?|const|interface|type|enum) (\w+)/gm)]
        .map((match) => match[1] as string)
        .filter((name) => !imported.get(path)?.has(name) && !imported.get(path)?.has('*'))
        .map((name) => `${path}: ${name}`),
    )
    assert.deepEqual(unused, [])
  })
})

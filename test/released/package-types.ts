/** Records the types that the npm package exports. Applications in TypeScript import them, and nothing of them is left at run time. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'

const root = join(import.meta.dirname, '../..')

/** Writes `declarations/`, and `types.ts`, which compiles for as long as today's exports are compatible with them. */
export async function recordTypes(folder: string): Promise<void> {
  const source = 'test/released/library.ts'
  writeDeclarations([source], join(folder, 'declarations'))
  const values = Object.keys(await import(join(root, source)))
  const types = exportedTypes(join(root, source)).filter((name) => !values.includes(name))
  const checks = values.map((name) => `NothingLost<Lost<typeof was.${name}, typeof now.${name}, '${name}'>>`)
  const lines = [
    '/** Made by record.ts: everything that can be imported from the library of this release. */',
    `import type * as now from '../library.ts'`,
    `import type { Lost, NothingLost } from '../signatures.ts'`,
    `import type * as was from './declarations/test/released/library.js'`,
    '',
    `export type { ${types} } from '../library.ts'`,
    `export type Values = [${checks.join(',\n')}]`,
  ]
  writeFileSync(join(folder, 'types.ts'), `${lines.join('\n')}\n`)
}

/** The declarations of the sources, and of the files that these refer to. */
function writeDeclarations(sources: readonly string[], folder: string): void {
  const stage = mkdtempSync(join(tmpdir(), 'rollcall-types-'))
  const options = `--ignoreConfig --strict --exactOptionalPropertyTypes --declaration --emitDeclarationOnly --removeComments
    --rewriteRelativeImportExtensions --skipLibCheck --types node --module nodenext --target es2024 --rootDir .`
  const args = [...options.split(/\s+/), '--outDir', stage, ...sources]
  execFileSync('node_modules/.bin/tsc', args, { cwd: root, stdio: 'inherit' })
  const needed = new Set(sources.map((source) => source.replace(/\.ts$/, '.d.ts')))
  for (const path of needed) {
    const text = readFileSync(join(stage, path), 'utf8')
      .replaceAll(/(['"]\.[^'"]+)\.ts(?=['"])/g, '$1.js')
      // Sentences and version numbers may change.
      .replaceAll(/( =|:) "([^"\n]* [^"\n]*|\d+\.\d+\.\d+)";/g, ': string;')
      // With private fields, no other class would be compatible.
      .replaceAll(/^\s*#private;\n/gm, '')
    for (const [, other = ''] of text.matchAll(/['"](\.[^'"]+)\.js['"]/g))
      needed.add(`${join(dirname(path), other)}.d.ts`)
    mkdirSync(join(folder, dirname(path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  }
  rmSync(stage, { recursive: true })
}

function exportedTypes(path: string): string[] {
  const text = readFileSync(path, 'utf8')
  const declared = text.matchAll(/^export (?:abstract )?(?:class|interface|type) (\w+)/gm)
  const listed = [...text.matchAll(/^export (?:type )?\{([^}]*)\}/gm)].flatMap(([, names = '']) => names.split(','))
  const others = [...text.matchAll(/^export (?:type )?\* from '(.+)'/gm)].map(([, other = '']) =>
    join(dirname(path), other),
  )
  const names = [
    ...[...declared].map(([, name]) => name as string),
    ...listed.map((name) => name.trim().replace(/^(type )?(\w+ as )?/, '')).filter((name) => name !== ''),
    ...others.flatMap(exportedTypes),
  ]
  return [...new Set(names)].sort()
}

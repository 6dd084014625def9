/** Records the types that the packages export. Applications in TypeScript import them, and nothing of them is left at run time. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'

const root = join(import.meta.dirname, '../..')

/** Writes `declarations/`, and `types.ts`, which compiles for as long as today's exports are compatible with them. */
export async function recordTypes(folder: string): Promise<void> {
  const { exports } = JSON.parse(readFileSync(join(root, 'registry/package.json'), 'utf8')) as {
    exports: Record<string, string>
  }
  const modules = [
    { specifier: '../library.ts', source: 'test/released/library.ts', check: 'Lost' },
    ...Object.entries(exports).map(([name, path]) => ({
      specifier: join('registry', name),
      source: join('registry', path),
      check: 'Unusable',
    })),
  ]
  writeDeclarations(
    modules.map(({ source }) => source),
    join(folder, 'declarations'),
  )
  const imports = [`import type { Lost, NothingLost, Unusable } from '../signatures.ts'`]
  const checks: string[] = []
  for (const [nth, { specifier, source, check }] of modules.entries()) {
    const [was, now] = [`was${nth}`, `now${nth}`]
    const values = Object.keys(await import(join(root, source)))
    const types = exportedTypes(join(root, source)).filter((name) => !values.includes(name))
    imports.push(`import type * as ${now} from '${specifier}'`)
    imports.push(`import type * as ${was} from './declarations/${source.replace(/\.ts$/, '.js')}'`)
    if (types.length > 0)
      checks.push(`export type { ${types.map((name) => `${name} as ${name}${nth}`)} } from '${specifier}'`)
    const each = values.map((name) => `NothingLost<${check}<typeof ${was}.${name}, typeof ${now}.${name}, '${name}'>>`)
    checks.push(`export type Values${nth} = [${each.join(',\n')}]`)
  }
  const head = '/** Made by record.ts: everything that can be imported from the packages of this release. */'
  writeFileSync(join(folder, 'types.ts'), [head, ...imports, '', ...checks, ''].join('\n'))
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

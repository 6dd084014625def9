/** Keeps the registrator's bundle small: it uses the registry's client, not its command line. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { root, sourceFiles, target } from '../../test/architecture/source.ts'

describe('the modules of the registrator', () => {
  it('include no command of the registry', () => {
    const text = readFileSync(join(root, 'registry/package.json'), 'utf8')
    const { exports } = JSON.parse(text) as { exports: Record<string, string> }
    const files = new Map(sourceFiles().map((file) => [file.path, file]))
    const reached = new Set(['registrator/src/main.ts'])
    // Paths that are added during the iteration are visited, too.
    for (const path of reached) {
      const file = files.get(path)
      for (const specifier of file?.imports ?? []) {
        const exported = exports[specifier.replace(/^registry\//, './')]
        if (exported !== undefined) reached.add(join('registry', exported))
        else if (file !== undefined && specifier.startsWith('.')) reached.add(target(file, specifier))
      }
    }
    assert.ok(reached.has('registry/src/client/client.ts'), 'the packages of the registry are followed')
    assert.deepEqual(
      [...reached].filter((path) => path.startsWith('registry/src/cli/commands/')),
      [],
    )
  })
})

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { allFiles, composeFolders, root } from './source.ts'

/**
 * Matches `const [a, b] = [x, y]` as the formatter writes it, on one line or on several lines.
 * Real lists do not match: `const [first] = [...a, ...b]` and `const [a, b] = [x, y].map(f)`.
 */
const packedDeclaration =
  /^( *)(?:const|let) \[.*\](?:: .+)? = \[(?!\s*\.\.\.)(?:(?:(?!\]\.\w+\().)*|(?:\n\1 .*)+\n\1)\](?: as .+)?$/gm

describe('the plugin and the installer', () => {
  it('do not pack declarations into an array', () => {
    const packed = [...composeFolders, 'scripts/installer', 'scripts/host']
      .flatMap((folder) => allFiles(folder))
      .filter((path) => path.endsWith('.ts') && !path.endsWith('.test.ts'))
      .flatMap((path) => {
        const declarations = readFileSync(join(root, path), 'utf8').match(packedDeclaration) ?? []
        return declarations.map((declaration) => `${path}: ${declaration.trim()}`)
      })
    assert.deepEqual(packed, [])
  })
})

import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from './source.ts'

const page = readFileSync(join(root, 'docs/development/bug-classes.md'), 'utf8')
const promises = readFileSync(join(root, 'docs/development/membership.md'), 'utf8')

/** The folders at which the paths of these pages start. */
const folders = ['', 'registry/src', 'registry/test', 'registry/src/gossip']

/** The files and tests that a page names, and that do not exist. */
function lostIn(text: string): string[] {
  return [...text.matchAll(/`([\w./-]+\.(?:ts|txt))`((?:,? “[^”]+”)*)/g)].flatMap(([, file = '', titles = '']) => {
    const path = folders.map((folder) => join(root, folder, file)).find(existsSync)
    if (path === undefined) return [file]
    const code = readFileSync(path, 'utf8')
    // Some titles are made of parts: the text before the first part is enough.
    return [...titles.matchAll(/“([^”]+)”/g)]
      .filter(([, title]) => !code.includes(`('${title}'`) && !code.includes(`(\`${title}`))
      .map(([, title]) => `${file}: ${title}`)
  })
}

describe('the page of membership', () => {
  it('names tests that there are, and files', () => {
    assert.deepEqual(lostIn(promises), [])
  })
})

describe('the page of bug classes', () => {
  it('names tests that there are, and files', () => {
    assert.deepEqual(lostIn(page), [])
  })

  it('names a test for each class', () => {
    const items = [...page.matchAll(/^(\d+)\. .*(?:\n .*)*/gm)]
    assert.notDeepEqual(items, [])
    for (const [item, number] of items) assert.match(item, /\.test\.ts` “|`scenarios\//, `class ${number}`)
  })
})

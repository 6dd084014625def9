import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { root } from '../../scripts/packages/bundling.ts'
import { bundleParts, writeProgram } from '../../scripts/packages/parts.ts'

const sources = {
  'main.js': `import { count } from './counter.js'
    console.log('first')
    import('./later.js').then(async ({ default: later }) => {
      later()
      const { default: library } = await import('./library.cjs')
      console.log(count, library(), (function () { return this })())
    })`,
  'counter.js': 'export let count = 0; export function add() { count++ }',
  'later.js': `import { add } from './counter.js'; console.log('later'); export default () => add()`,
  'library.cjs': `module.exports = () => require('path').basename('/a/compiled')`,
}
const output = 'first\nlater\n1 compiled undefined\n'

describe('a program in parts', () => {
  let folder: string
  const parts = () => join(folder, 'parts')
  const node = (...words: string[]) => execFileSync(process.execPath, words, { cwd: folder, encoding: 'utf8' })
  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-parts-'))
    for (const [name, text] of Object.entries(sources)) writeFileSync(join(folder, name), text)
    await bundleParts({ program: join(folder, 'main.js') }, parts())
    await writeProgram(join(folder, 'program.mjs'), 'program', parts())
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  it('behaves as its modules do: loaded on demand and once, strict, with exports that change', () => {
    assert.equal(node('program.mjs'), output)
  })

  it('runs from its code cache, and from its text under other options of V8', () => {
    node(join(root, 'compose/image/code-cache.mjs'), parts())
    // V8 compares only the length of the text.
    for (const name of readdirSync(parts()).filter((each) => each.endsWith('.js'))) {
      const file = join(parts(), name)
      writeFileSync(file, readFileSync(file, 'utf8').replace('compiled', 'its text'))
    }
    assert.equal(node('program.mjs'), output)
    assert.equal(node('--optimize-for-size', 'program.mjs'), output.replace('compiled', 'its text'))
  })
})

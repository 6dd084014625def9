import assert from 'node:assert/strict'
import { sourceFiles } from './source.ts'

describe('commands and the registrator', () => {
  it('print only through the functions that escape and redact', () => {
    const printing = sourceFiles()
      .filter(
        ({ path, text }) =>
          /^(registry\/src\/cli|registrator\/src|compose\/\w+\/src)\//.test(path) && /\bconsole\.\w+\(/.test(text),
      )
      .map(({ path }) => path)
    assert.deepEqual(printing.sort(), ['registrator/src/print.ts', 'registry/src/cli/main.ts'])
  })
})

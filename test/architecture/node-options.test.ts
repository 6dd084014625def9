/** The options with which scripts and containers start Node. `compose/image/registrator` explains them. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

const root = join(import.meta.dirname, '../..')

describe('the programs with a small heap', () => {
  it('compile on the main thread, so that they cannot deadlock when they exit', () => {
    const search = ['grep', '-l', '-e', '--optimize-for-size', '--', ':!test', ':!*.md']
    const files = execFileSync('git', search, { cwd: root, encoding: 'utf8' }).trim().split('\n')
    for (const file of files)
      for (const option of ['--no-concurrent-sparkplug', '--no-concurrent-recompilation'])
        assert.ok(readFileSync(join(root, file), 'utf8').includes(option), `${file} lacks ${option}`)
  })
})

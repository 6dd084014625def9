/** test/bench/growth.ts with small counts and without Consul: it has a row for everything that it measures. */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'

const script = fileURLToPath(new URL('../bench/growth.ts', import.meta.url))

describe('test/bench/growth.ts', () => {
  it('measures services, keys, watchers and members at each size', async () => {
    const { stdout } = await promisify(execFile)(process.execPath, [script, '--quick', '--peers', 'no'])
    const [head, , ...rows] = stdout.trim().split('\n')
    assert.equal(head, '| for each | | 10 | 30 | 200 | 400 |')
    const cells = rows.map((row) => row.split('|').map((cell) => cell.trim()))
    const names = cells.map(([, name = '']) => name)
    const of = (kind: string) => names.filter((name) => name.startsWith(`${kind}: `)).length
    assert.deepEqual([of('service'), of('key'), of('watcher'), of('member')], [5, 5, 4, 3], stdout)
    for (const [, name = '', program, ...values] of cells) {
      assert.equal(program, 'Rollcall')
      const measured = values.filter((value) => value !== '').map(Number)
      assert.equal(measured.length, 2, name)
      // A garbage collection may free more memory than these few rows take.
      assert.ok(name.endsWith('memory, bytes') || measured.every((value) => value > 0), `${name}: ${measured}`)
    }
  })
})

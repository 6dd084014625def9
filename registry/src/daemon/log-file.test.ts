import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { LogFile } from './log-file.ts'

describe('the log in files', () => {
  let folder: string
  let now: number
  const open = (more: object = {}, path = `${folder}/`) =>
    new LogFile({ path, bytes: 0, every: 1_000, keep: 0, wall: () => now, ...more })
  const contents = () =>
    readdirSync(folder)
      .sort()
      .map((name) => `${name}: ${readFileSync(join(folder, name), 'utf8')}`)
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-log-'))
    now = 1_797_561_460_017
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  it("is named as Consul's, in a folder or after a name, and changes with time", () => {
    const file = open()
    file.write('one')
    now += 999
    file.write('two')
    now += 1
    file.write('three')
    file.close()
    open({}, join(folder, 'my.txt')).close()
    assert.deepEqual(contents(), [
      'consul-1797561460017000000.log: one\ntwo\n',
      'consul-1797561461017000000.log: three\n',
      'my-1797561461017000000.txt: ',
    ])
  })

  it('changes when it is full, also within a millisecond and when the clock was set back', () => {
    const file = open({ bytes: 4 })
    for (const line of ['one', 'two', 'three']) file.write(line)
    now -= 500
    file.write('four')
    file.close()
    assert.deepEqual(contents(), [
      'consul-1797561460017000000.log: one\n',
      'consul-1797561460017000001.log: two\n',
      'consul-1797561460017000002.log: three\n',
      'consul-1797561460017000003.log: four\n',
    ])
  })

  it('takes away the oldest of its own, and nothing else', () => {
    const others = ['consul-old.log', 'other-1797561460017000000.log', 'consul-1797561460017000000.txt']
    for (const name of others) writeFileSync(join(folder, name), '')
    for (const [keep, left] of [
      [2, 3],
      [-1, 1],
    ] as const) {
      const file = open({ bytes: 1, keep })
      for (let nth = 0; nth < 6; nth++) file.write(`${nth}`)
      file.close()
      const names = readdirSync(folder)
      assert.equal(names.length - others.length, left, names.join())
      assert.deepEqual(
        others.filter((name) => !names.includes(name)),
        [],
      )
      now += 10
    }
  })

  it('after a clock that was ahead keeps its own file, and takes away those of the future first', () => {
    const run = (at: number, line: string) => {
      const file = open({ keep: 2, wall: () => at })
      file.write(line)
      file.close()
    }
    for (const nth of [1, 2, 3]) run(now + 7_200_000 + nth, `ahead ${nth}`)
    for (const nth of [1, 2]) run(now + nth, `right ${nth}`)
    const lines = () => contents().map((each) => each.slice(each.indexOf(' ')).trim())
    assert.deepEqual(lines(), ['right 1', 'right 2', 'ahead 3'])
    run(20_000, 'in 1970')
    assert.equal(lines()[0], 'in 1970')
    for (const nth of [3, 4, 5]) run(now + nth, `right ${nth}`)
    assert.deepEqual(lines(), ['right 3', 'right 4', 'right 5'])
  })

  it('goes on under its name after the file was moved, replaced or deleted', () => {
    const name = 'consul-1797561460017000000.log'
    const path = join(folder, name)
    const file = open()
    file.write('one')
    renameSync(path, `${path}.1`)
    file.write('two')
    renameSync(path, `${path}.2`)
    writeFileSync(path, '')
    file.write('three')
    assert.deepEqual(contents(), [`${name}: three\n`, `${name}.1: one\n`, `${name}.2: two\n`])
    rmSync(path)
    file.write('four')
    file.close()
    assert.equal(readFileSync(path, 'utf8'), 'four\n')
  })

  it('a missing folder fails the start; one that disappears later ends nothing', () => {
    assert.throws(() => open({}, `${folder}/none/`), /ENOENT.*none\/consul-/)
    const file = open()
    rmSync(folder, { recursive: true })
    now += 5_000
    file.write('for nobody')
    file.close()
  })
})

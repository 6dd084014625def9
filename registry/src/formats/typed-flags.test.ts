import assert from 'node:assert/strict'
import { parseFlags } from './flags.ts'
import { booleanFlag, listFlag, readFlags, stringFlag } from './typed-flags.ts'

const table = [
  booleanFlag('dry-run', ''),
  booleanFlag('shell', '', { default: true }),
  stringFlag('name', 'text', ''),
  stringFlag('wait', 'duration', '', { default: '2s' }),
  listFlag('tag', 'tag', ''),
]

const read = (...args: string[]) => readFlags(table, parseFlags(args, table).values)

describe('typed flags', () => {
  it('apply defaults to absent flags', () => {
    assert.deepEqual(read().flags, { 'dry-run': false, shell: true, name: undefined, wait: '2s', tag: [] })
  })

  it('convert each spelling of a boolean', () => {
    for (const arg of ['-dry-run', '--dry-run=true', '-dry-run=1']) assert.equal(read(arg).flags['dry-run'], true, arg)
    for (const arg of ['-shell=false', '-shell=0', '-shell=F']) assert.equal(read(arg).flags.shell, false, arg)
  })

  it('use the last occurrence of a boolean or a string, and all occurrences of a list', () => {
    const { flags } = read('-tag=b', '-name=x', '-dry-run', '-tag', 'a', '-name=y', '-dry-run=false', '-tag=b')
    assert.deepEqual(flags, { 'dry-run': false, shell: true, name: 'y', wait: '2s', tag: ['b', 'a', 'b'] })
  })

  it('keep an empty string instead of the default, and the text "false" as a string', () => {
    const { flags } = read('-wait=', '-name=false')
    assert.deepEqual([flags.wait, flags.name], ['', 'false'])
  })

  it('report a flag as given even if its value is empty or the default', () => {
    const { isGiven } = read('-name=', '-wait=2s', '-dry-run=false')
    assert.deepEqual(table.map(({ name }) => name).filter(isGiven), ['dry-run', 'name', 'wait'])
  })

  it('ignore flags that are not in the table', () => {
    assert.deepEqual(readFlags(table, [{ name: 'other', value: 'x' }]).flags, read().flags)
  })
})

import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { fitsInPath } from '../../client/path.ts'
import { parseExport } from './kv-import.ts'

describe('a tree of keys as JSON', () => {
  it('is read with all digits of its flags, in the spelling of exports and of the HTTP API', () => {
    const exported = '[{"key":"a/b","flags":18446744073709551615,"value":"aGk="},{"key":"empty","flags":0,"value":""}]'
    const operations = [
      { Verb: 'set', Key: 'a/b', Value: 'aGk=', Flags: '18446744073709551615' },
      { Verb: 'set', Key: 'empty', Value: '', Flags: '0' },
    ]
    assert.deepEqual(parseExport(exported), { operations, errors: [] })
    const listed =
      '[{"LockIndex":0,"Key":"a/b","Flags":18446744073709551615,"Value":"aGk="},{"Key":"empty","Flags":0,"Value":null}]'
    assert.deepEqual(parseExport(listed), { operations, errors: [] })
    assert.equal(parseExport('[{"key":"a"}]', 'old/').operations[0]?.Key, 'old/a')
  })

  it('has every mistake named by its key', () => {
    const { errors } = parseExport(
      '[{"key":"one","value":"!!"},{"key":"two","flags":-1},{"value":"aGk="},{"key":"four\\ud800"},{"key":"five","flags":18446744073709551616},7]',
    )
    assert.equal(errors.length, 6)
    for (const [at, name] of ['one', 'two', 3, /four/, 'five', 6].entries()) assertMentions(errors[at], name)
    matchSnapshot(errors)
    const flagged = (flags: string) => parseExport(`[{"key":"app/pid","flags":${flags},"value":"aGk="}]`)
    for (const flags of ['42', '42.0', '"42"', '" 42 "']) assert.equal(flagged(flags).operations[0]?.Flags, '42', flags)
    for (const flags of ['"n/a"', '""', '4.2', '1e3', 'true', '[7]', '{}', '"0x2a"', '"18446744073709551616"']) {
      assertMentions(flagged(flags).errors[0], 'flags', 'app/pid')
    }
    matchSnapshot(parseExport('[{"key":"a","value":5}]').errors[0])
    matchSnapshot(parseExport('{"key":"a"}').errors[0])
    assert.match(parseExport('[').errors[0] ?? '', /^Cannot unmarshal data: /)
  })

  it('may have keys that no path can name, which are known: an export of them goes in again', () => {
    const keys = (...names: string[]) => JSON.stringify(names.map((key) => ({ key, value: 'aGk=' })))
    matchSnapshot(parseExport(keys('a'), '/').errors[0])
    matchSnapshot(parseExport(keys('\ud800')).errors[0])
    const odd = ['/a', 'd//e', './x', 'a/../b', 'a/..', '.', 'a//', 'bell\u0007']
    const usual = ['a/', '...', 'a b?#%2F', 'grüße/日本']
    const { operations, errors } = parseExport(keys(...odd, ...usual))
    assert.deepEqual(errors, [])
    assert.deepEqual(
      operations.map(({ Key }) => Key).filter((key) => !fitsInPath(key)),
      odd,
    )
  })
})

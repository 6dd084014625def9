import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { parseFlags } from '../formats/flags.ts'
import { commandGroups, commands } from './command-table.ts'
import { absentCommands, aliases, synonyms, unknownCommand } from './suggestion.ts'

describe('what a mistyped command was meant to be', () => {
  /** The suggested commands, separated by commas; `''` for none. */
  const meant = (group: string, ...words: string[]) =>
    (unknownCommand(group, words, 'registry')[0]?.match(/"registry .*?"/g) ?? []).join(', ')

  it('is the one that looks like it', () => {
    assert.equal(meant('', 'mebmers'), '"registry members"')
    assert.equal(meant('', 'catalgo'), '"registry catalog"')
    assert.equal(meant('kv', 'gte'), '"registry kv get"')
    assert.equal(meant('operator raft', 'list-peer'), '"registry operator raft list-peers"')
  })

  it('is the one that other tools call so, or several', () => {
    assert.equal(meant('', 'backup'), '"registry snapshot save"')
    assert.equal(meant('kv', 'set'), '"registry kv put"')
    assert.equal(meant('', 'ls'), '"registry services", "registry kv get -keys"')
    matchSnapshot(unknownCommand('', ['ls'], 'registry'))
  })

  it('is a command that consul has', () => {
    assertMentions(unknownCommand('', ['ps'], 'consul')[0], 'consul catalog services')
  })

  it('has what was typed behind it, as a shell takes it', () => {
    assert.equal(meant('', 'set', 'a b', "it's"), `"registry kv put 'a b' 'it'\\''s'"`)
  })

  it('exists', () => {
    const names = [...commands, ...commandGroups].map(({ name }) => name)
    for (const [word, meant] of Object.entries({ ...aliases, ...synonyms })) {
      for (const each of [meant].flat()) assert.ok(names.includes(each.replace(/ -.*/, '')), `${word}: ${each}`)
      assert.ok(!names.includes(word), `${word} is a command itself`)
    }
  })

  it('runs at once only if it reads', () => {
    const reading = commands.filter(({ readOnly }) => readOnly).map(({ name }) => name)
    const writing = Object.values(aliases).filter((meant) => !reading.includes(meant.replace(/ -.*/, '')))
    assert.deepEqual(writing, [])
  })

  it('names commands of ours where one of Consul is left out', () => {
    const names = commands.map(({ name }) => name)
    for (const [command, remedy] of absentCommands) {
      assert.ok(!names.includes(command), command)
      const named = [...remedy.matchAll(/"(.*?)"/g)].map(([, line = '']) =>
        line.replace(/^registry | (-|[A-Z]).*/g, ''),
      )
      assert.deepEqual(
        named.filter((name) => !names.includes(name)),
        [],
        command,
      )
      assert.notEqual(named.length, 0)
    }
  })

  it('is nothing that ends or changes something, however alike', () => {
    for (const word of ['leaves', 'lease']) assert.equal(meant('', word), '"registry leader"')
    for (const word of ['leav', 'recovr', 'relaod', 'loin', 'lokc', 'forceleave', 'zzz']) {
      assert.equal(meant('', word), '', word)
    }
    assert.equal(meant('kv', 'constructor'), '')
  })
})

describe('what a mistyped flag was meant to be', () => {
  const flags = ['status', 'format', 'wan', 'detailed'].map((name) => ({ name, takes: 'value', help: '' }) as const)
  const error = (...words: string[]) => parseFlags(words, flags).errors[0]

  it('is part of the error message', () => {
    assertMentions(error('-statsu=a'), 'flag provided but not defined: -statsu', '-status')
    assertMentions(error('-json'), 'flag provided but not defined: -json', '-format=json')
    assertMentions(error('-o', 'json'), 'flag provided but not defined: -o', '-format=json')
    assertMentions(error('-det'), 'flag provided but not defined: -det', '-detailed')
    assertMentions(error('-verbose'), 'flag provided but not defined: -verbose', '-detailed')
    matchSnapshot(error('-statsu=a'))
    assert.equal(error('-zzz'), 'flag provided but not defined: -zzz')
  })
})

describe('flags behind an argument', () => {
  const flags = [
    { name: 'stale', takes: 'nothing', help: '' },
    { name: 'separator', takes: 'value', help: '' },
  ] as const
  const parsed = (words: string, isText?: (position: number) => boolean) => {
    const { args, values } = parseFlags(words.split(' '), flags, isText)
    return [args.join(' '), values.map(({ name, value }) => `${name}=${value}`).join(' ')]
  }

  it('count where no text is expected', () => {
    assert.deepEqual(
      parsed('a -stale -separator : b', () => false),
      ['a b', 'stale=true separator=:'],
    )
    assert.deepEqual(
      parsed('a -stale -stale', (position) => position === 1),
      ['a -stale', 'stale=true'],
    )
    assert.deepEqual(
      parsed('a -- -stale', () => false),
      ['a -stale', ''],
    )
    assert.deepEqual(
      parsed('a -b -stale', () => false),
      ['a -b', 'stale=true'],
    )
  })

  it('belong to the program that a command runs', () => {
    assert.deepEqual(parsed('-stale ls -- -stale'), ['ls -- -stale', 'stale=true'])
  })
})

// biome-ignore-all lint/suspicious/noTemplateCurlyInString: they are the file's variables
/** Compares the installer's reader with both versions of Docker Compose, which define the format of .env files. Uses no engine. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parse } from 'yaml'
import { parseEnv, withValues } from '../../scripts/installer/lib/env-file.ts'
import { composeProgram } from '../docker/hosts.ts'
import { mentions } from '../mentions.ts'

/** Lines in different notations that both versions of Compose read alike, each for its own variable. */
const alike: [text: string, key: string, value: string][] = [
  ['FIRST=host1', 'FIRST', 'host1'],
  ['PLAIN=host1', 'PLAIN', 'host1'],
  ['DOUBLE="host1"', 'DOUBLE', 'host1'],
  ["SINGLE='host1'", 'SINGLE', 'host1'],
  ['BLANKS = host1', 'BLANKS', 'host1'],
  ['  INDENTED=host1', 'INDENTED', 'host1'],
  ['TRAILING=host1  \t ', 'TRAILING', 'host1'],
  ['export EXPORTED=host1', 'EXPORTED', 'host1'],
  ['COMMENTED=host1 # the first', 'COMMENTED', 'host1'],
  ['QUOTED_COMMENT="a # b" # c', 'QUOTED_COMMENT', 'a # b'],
  ['#HIDDEN=1', 'HIDDEN', 'unset'],
  ['EMPTY=', 'EMPTY', ''],
  ['NO_COMMENT=a#b', 'NO_COMMENT', 'a#b'],
  // A comment needs a value before it.
  ['NO_VALUE= # comment', 'NO_VALUE', '# comment'],
  ['SEVERAL=10.0.0.1 10.0.0.2', 'SEVERAL', '10.0.0.1 10.0.0.2'],
  ['LINES="one\nPLAIN=two\nthree"', 'LINES', 'one\nPLAIN=two\nthree'],
  ['OTHER=${PLAIN}-b', 'OTHER', 'host1-b'],
  ['DEFAULT="${NOWHERE:-c}"', 'DEFAULT', 'c'],
  ['TWICE=1\nTWICE=2', 'TWICE', '2'],
]

/** Forms that 1.29 reads otherwise, or not at all; the values are those of Compose 2. */
const unlike: [text: string, key: string, value: string][] = [
  ['PLAIN=host1', 'PLAIN', 'host1'],
  ['COLON: host1', 'COLON', 'host1'],
  ['VARIABLE=$PLAIN', 'VARIABLE', 'host1'],
  ["LITERAL='${PLAIN}'", 'LITERAL', '${PLAIN}'],
]

describe('the .env files of the installer', () => {
  let folder = ''
  let composes: string[] = []
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-env-'))
    composes = [composeProgram(1), composeProgram(2)]
  })
  after(() => rmSync(folder, { recursive: true, force: true }))

  const run = (words: string[]): string => {
    const { status, stdout, stderr } = spawnSync(words[0] as string, words.slice(1), { cwd: folder, encoding: 'utf8' })
    assert.equal(status, 0, `${words.join(' ')}: ${stdout}${stderr}`)
    return stdout
  }
  const file = () => join(folder, '.env')
  const byCompose = (compose: string, keys: string[]) => {
    const labels = Object.fromEntries(keys.map((key) => [key, `\${${key}-unset}`]))
    writeFileSync(join(folder, 'compose.yml'), JSON.stringify({ services: { one: { image: 'one', labels } } }))
    const labelled = parse(run([compose, '-f', 'compose.yml', 'config'])).services.one.labels as Record<string, string>
    // A dollar sign is written twice there.
    return Object.fromEntries(Object.entries(labelled).map(([key, value]) => [key, value.replaceAll('$$', '$')]))
  }
  const parsed = () => parseEnv(readFileSync(file()), '.env')
  const byUs = (keys: string[]) =>
    keys.map((key) => ({ key, value: parsed().values[key] ?? 'unset', unlike: parsed().ambiguous.has(key) }))
  const change = (changes: Record<string, string>) => writeFileSync(file(), withValues(parsed(), changes))
  const values = (list: { key: string; value: string }[]) =>
    Object.fromEntries(list.map(({ key, value }) => [key, value]))

  const forms: [title: string, form: (text: string) => string][] = [
    ['as it is', (text) => text],
    ['with a byte-order mark and without an end of its last line', (text) => `\ufeff${text.trimEnd()}`],
  ]
  for (const [title, form] of forms) {
    it(`reads a file as both Composes do, ${title}`, () => {
      const keys = alike.map(([, key]) => key)
      writeFileSync(file(), form(alike.map(([text]) => `${text}\n`).join('')))
      const expected = Object.fromEntries(alike.map(([, key, value]) => [key, value]))
      const read = byUs(keys)
      assert.deepEqual(values(read), expected)
      assert.deepEqual(
        read.filter((each) => each.unlike),
        [],
      )
      for (const compose of composes) assert.deepEqual(byCompose(compose, keys), expected, compose)
    })
  }

  it('reads lines that end as in Windows as both Composes do', () => {
    const lines = alike.filter(([, key]) => key !== 'LINES')
    const keys = lines.map(([, key]) => key)
    writeFileSync(
      file(),
      lines
        .map(([text]) => `${text}\n`)
        .join('')
        .replaceAll('\n', '\r\n'),
    )
    const expected = Object.fromEntries(lines.map(([, key, value]) => [key, value]))
    assert.deepEqual(values(byUs(keys)), expected)
    for (const compose of composes) assert.deepEqual(byCompose(compose, keys), expected, compose)
  })

  it('names the forms that the two read differently, and writes them so that both read the same', () => {
    const keys = unlike.map(([, key]) => key)
    const expected = Object.fromEntries(unlike.map(([, key, value]) => [key, value]))
    writeFileSync(file(), unlike.map(([text]) => `${text}\n`).join(''))
    assert.deepEqual(byCompose(composes[1] as string, keys), expected)
    const read = byUs(keys)
    assert.deepEqual(values(read), expected)
    assert.deepEqual(
      read.filter((each) => each.unlike).map(({ key }) => key),
      keys.slice(1),
    )
    // Compose 1.29 has no notation for a literal text; none of our own keys needs one.
    change(values(byUs(['COLON', 'VARIABLE'])))
    const { LITERAL: _, ...rest } = expected
    for (const compose of composes) assert.deepEqual(byCompose(compose, Object.keys(rest)), rest, compose)
  })

  it('writes only the lines of the keys that it was given', () => {
    writeFileSync(file(), '# mine\r\n\r\nexport A = "1" # a\r\nB="x\r\nA=2"\r\nC=3')
    change({ A: '7', D: '8' })
    assert.equal(readFileSync(file(), 'utf8'), '# mine\r\n\r\nA=7\r\nB="x\r\nA=2"\r\nC=3\r\nD=8\r\n')
  })

  for (const [title, content, fact] of [
    ['in UTF-16', Buffer.from('\ufeffA=1\n', 'utf16le'), 'UTF-8'],
    ['whose lines end with CR alone', '# mine\rA=1\r', 'CR'],
  ] as const) {
    it(`rejects a file ${title}, and names the cause`, () => {
      writeFileSync(file(), content)
      assert.throws(parsed, ({ message }: Error) => mentions(message, '.env') && mentions(message, fact))
    })
  }
})

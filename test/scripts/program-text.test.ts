/** No shell script evaluates program text that the shell has assembled. Data belongs in arguments. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { allFiles, root } from '../architecture/source.ts'

/** The commands that evaluate their next word. */
const evaluator =
  /(?:\beval|\btrap|\b(?:ba)?sh(?: \S*rollcall\/\S+)?(?: -\w+)* -[a-z]*c|\bnode(?: \S*rollcall\/\S+)?(?: --[\w=-]+)* (?:-[ep]|--eval|--print)) +/g
const wordEnd = '(?=[\\s;)]|$)'
const literal = `(?:'[^']*'|"(?:[^"$\`\\\\]|\\\\.)*"|[\\w-])+${wordEnd}`
const wholeFile = `"\\$\\(<"[^"]+"\\)"${wordEnd}`

const exceptions: Record<string, string> = {
  'compose/image/init: trap "kill -$signal': 'a handler of a POSIX shell cannot find out which signal it handles',
  'scripts/demo/docker.sh: bash -c "$words"': 'the demo shows constant commands, and then runs them',
}

/** The places where a script evaluates anything but a literal, a whole file, or a variable that is set once to a literal. */
function assembledPrograms(source: string): string[] {
  const code = source.replaceAll(/^\s*#.*/gm, '').replaceAll(/\\\n\s*/g, '')
  const isConstant = (name: string): boolean =>
    code.match(new RegExp(`\\b${name}\\+?=`, 'g'))?.length === 1 && new RegExp(`\\b${name}=${literal}`).test(code)
  return [...code.matchAll(evaluator)].flatMap(({ 0: command, index }) => {
    const rest = code.slice(index + command.length)
    // The quotes of the first form are inside a string for another shell.
    const [, name] = /^'\$(\w+)'/.exec(rest) ?? new RegExp(`^"\\$(\\w+)"${wordEnd}`).exec(rest) ?? []
    const isAllowed = name ? isConstant(name) : new RegExp(`^(?:${literal}|${wholeFile})`).test(rest)
    return isAllowed ? [] : [command + rest.split('\n')[0]]
  })
}

const scripts = ['.ci/run', ...allFiles()]
  .filter((path) => !/(^|\/)(test|dist)\/(?!\S+\.sh$)|^test\//.test(path) && /\.sh$|(^|\/)[^.]+$|^\.ci/.test(path))
  .map((path) => ({ path, text: readFileSync(join(root, path), 'utf8') }))
  .filter(({ path, text }) => path.endsWith('.sh') || /^#!.*sh\b/.test(text))

describe('the shell scripts', () => {
  it('evaluate no program text that they have assembled', () => {
    const found = scripts.flatMap(({ path, text }) => assembledPrograms(text).map((each) => `${path}: ${each}`))
    const known = Object.keys(exceptions)
    assert.deepEqual(found.map((each) => known.find((start) => each.startsWith(start)) ?? each).sort(), known)
  })

  it('for hosts contain no JavaScript', () => {
    const forHosts = scripts.filter(({ path }) => /^scripts\/(host\/|(join|leave|upgrade)\.sh)/.test(path))
    const withJavaScript = forHosts.filter(({ text }) => /=> |\brequire\(|\bprocess\.\w+/.test(text))
    assert.deepEqual(
      withJavaScript.map(({ path }) => path),
      [],
    )
  })

  it('are checked by a rule that tells assembled text from constant text', () => {
    const assembled = [
      'node -e "console.log($port)"',
      `docker run --entrypoint node rollcall/registry \\\n  -e 'listen('"$port"')'`,
      'node -e "$(<"$file"); main()"',
      'eval "exec $descriptor>&-"',
      `text='a'\ntext+=$more\nbash -ec "$text"`,
      `trap "rm -r '$folder'" EXIT`,
    ]
    for (const each of assembled) assert.equal(assembledPrograms(each).length, 1, each)
    const constant = [
      `sh -c 'echo "$1"' sh "$port"`,
      'bash -c "$(<"$file")"',
      `text='a'\nbash -c "$text"`,
      'trap - EXIT',
    ]
    for (const each of constant) assert.deepEqual(assembledPrograms(each), [], each)
  })
})

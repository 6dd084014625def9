/**
 * Finds what the text of one file refers to: modules, paths and environment variables. The search is textual and errs towards too
 * much: a path in a message counts like a path that is opened. It misses most paths that a program computes.
 */
import { dirname, join } from 'node:path'
import { alternatives } from './patterns.ts'

const importStatement = /\b(?:from|import|require)\s*\(?\s*(['"`])([^'"`\s]+)\1/g
const substitution = /\$\{[^{}]*\}|\$\w+/g
/** A word with a dot or a slash. It may have wildcards and braces. */
const pathWord = /(?<![\w.*/@-])[\w*@-]*[./](?:[\w.*/@-]|\{[\w.,*/{}-]+\})*/g
/** Other words are paths only directly after a directory of the repository. */
const plainName = /(?<=(?:\b(?:root|dirname), |new URL\()['"`])[\w-]+(?=['"`])/g

export function isTestCode(path: string): boolean {
  return path.endsWith('.test.ts') || /^(?!scripts\/)(\w+\/|compose\/deploy\/)?test\//.test(path)
}

export function isModule(path: string): boolean {
  return /\.[cm]?[jt]s$/.test(path)
}

export function importSpecifiers(text: string): string[] {
  return [...text.matchAll(importStatement)].map((match) => match[2] as string)
}

/** Returns patterns from the root of the repository for all that the paths in a file may mean. Most of them match nothing. */
export function namedPaths(path: string, text: string, isFolder: (path: string) => boolean): string[] {
  const source = codeThatOpensFiles(path, text)
  // A substitution may stand for any part of a path, and may itself contain a path.
  const code = [source.replaceAll(substitution, '**'), ...(source.match(substitution) ?? [])].join('\n')
  const words = new Set([...(code.match(pathWord) ?? []), ...(code.match(plainName) ?? [])])
  // What precedes a path is a variable, and what follows it is the end of a sentence.
  const names = [...words]
    .flatMap(alternatives)
    .map((word) => word.replace(/^[*/]+|(?<=[./].*\w)\.$|(?<=.)\/+$/g, ''))
    .filter((name) => !/^[*.]*$|^[^/]*\*/.test(name))
  const parents = [dirname(path)]
  while (parents.at(-1) !== '.') parents.push(dirname(parents.at(-1) as string))
  const paths = names.flatMap((name) => {
    if (/^\.\.?\//.test(name)) return [join(dirname(path), name), name.replace(/^(\.\.?\/)+/, '')]
    // The first parts may be the place of a copy of the repository.
    const parts = name.split('/')
    const endings = parts.slice(1, -1).map((_, index) => parts.slice(index + 1).join('/'))
    return [...parents.map((parent) => (parent === '.' ? name : `${parent}/${name}`)), ...endings]
  })
  if (/import\.meta\.dirname(?!, ['"`]|\}\/)/.test(code)) paths.push(dirname(path))
  // A file may name a directory in one string, and a file of that directory in another.
  const folders = [...new Set(paths.filter(isFolder))]
  return [...paths, ...folders.flatMap((folder) => names.map((name) => `${folder}/${name}`))]
}

/** Leaves out comments, and whole files whose paths can only be parts of messages. */
function codeThatOpensFiles(path: string, text: string): string {
  if (path.endsWith('.md')) return text.match(/^(?:host\d)?\$ .*/gm)?.join('\n') ?? ''
  if (isModule(path)) {
    const sign = isTestCode(path) ? /import\.meta|node:(fs|child_process)|\broot\b/ : /import\.meta/
    if (!/^(test|scripts)\//.test(path) && !sign.test(text)) return ''
    return text.replaceAll(/^\s*(?:\/\/|\/\*\*|\* ).*|\bfrom '[^']+'/gm, '')
  }
  if (/\.ya?ml$/.test(path)) return text.match(/(?<=\s)\.\.?\/\S+/g)?.join('\n') ?? ''
  if (!text.startsWith('#!') && !path.endsWith('.sh')) return ''
  // Scripts name pages only to recommend them.
  return text.replaceAll(/^\s*#.*|[\w/-]+\.md\b/gm, '')
}

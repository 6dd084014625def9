/** Finds the messages of the product that say what to do, in its sources: `FOUND; REMEDY`, and the failures of the scripts for hosts. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

export interface Message {
  /** Path from the root of the repository. */
  file: string
  /** Values that differ are `…`. */
  text: string
  remedy: string
}

const root = join(import.meta.dirname, '../..')

const installerFiles = (folder: string): string[] =>
  readdirSync(join(root, 'scripts/installer', folder))
    .sort()
    .map((name) => `installer/${folder}/${name}`)

/** Scripts that users run on their hosts, with their files in scripts/. */
export const hostScripts: Readonly<Record<string, readonly string[]>> = {
  'scripts/join.sh': [
    'host/run-installer.sh',
    'host/requirements.sh',
    ...['join', 'host', 'lib'].flatMap(installerFiles),
  ],
  'scripts/join.sh with additional hosts': installerFiles('remote'),
  'The join command': ['host/join-host.sh'],
  'scripts/upgrade.sh': installerFiles('upgrade'),
  'scripts/leave.sh': installerFiles('leave'),
}

/** A failure always ends a script: each is a message, also without a remedy of its own. */
export function scriptMessages(name: string): Message[] {
  const file = `scripts/${name}`
  const source = readFileSync(join(root, file), 'utf8')
  return [...source.matchAll(/\bfail\w*( |\(\s*(run,\s*)?)(?=['"`])/g)].flatMap(({ 0: { length }, index }) => {
    const text = (name.endsWith('.sh') ? shellText : literals)(source, index + length).replaceAll(/…+/g, '…')
    return /[a-z]{3} [a-z]/.test(text) ? [{ file, ...parted(text) }] : []
  })
}

/** Errors and warnings of the programs that have a remedy behind a semicolon. */
export function programMessages(folder: string): Message[] {
  const paths = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).sort()
  return paths
    .filter((path) => path.endsWith('.ts') && !path.endsWith('.test.ts'))
    .flatMap((path) => {
      const file = `${folder}/${path}`
      const source = readFileSync(join(root, file), 'utf8')
      const begins = /\bnew (?:Error|[A-Z]\w+)\(\s*(?=['"`])|\blog\??\.?\(\s*'(?:warn|error)',\s*'\w+',\s*(?=['"`])/g
      return [...source.matchAll(begins)].flatMap(({ 0: { length }, index }) => {
        const message = parted(literals(source, index + length))
        return message.remedy === '' ? [] : [{ file, ...message }]
      })
    })
}

/** Answers of agents to which commands add advice. */
export function answersWithAdvice(): Message[] {
  const file = 'registry/src/cli/failure-advice.ts'
  const source = readFileSync(join(root, file), 'utf8')
  const rows = source.matchAll(/^ {2}\[\s*'([^']+)',\s+(['"`])(.+)\2,?\s*\],$/gm)
  return [...rows].map(([, text = '', , remedy = '']) => ({ file, text, remedy }))
}

function parted(text: string): Pick<Message, 'text' | 'remedy'> {
  const at = /; |(?<=[^.…])\. (?=[A-Z"])/.exec(text)
  if (at === null) return { text, remedy: '' }
  return { text: text.slice(0, at.index), remedy: text.slice(at.index + at[0].length) }
}

/** Reads string literals that are joined by `+`. */
function literals(source: string, at: number): string {
  let text = ''
  for (;;) {
    const quote = source[at] as string
    at++
    while (source[at] !== quote) {
      if (source[at] === '\\') {
        text += source[at + 1] === 'n' ? ' ' : source[at + 1]
        at += 2
      } else if (quote === '`' && source.startsWith('${', at)) {
        text += '…'
        at = closing(source, at + 2, '{', '}')
      } else text += source[at++]
    }
    const next = /^\s*\+\s*(?=['"`])/.exec(source.slice(at + 1, at + 100))
    if (next === null) return text
    at += 1 + next[0].length
  }
}

/** Reads a word of the shell in single or double quotes. */
function shellText(source: string, at: number): string {
  const quote = source[at++]
  let text = ''
  while (source[at] !== quote) {
    if (quote === '"' && source[at] === '\\') {
      text += source[at + 1]
      at += 2
    } else if (quote === '"' && source[at] === '$') {
      const [name = ''] = /^\$(?:\w+|[({])/.exec(source.slice(at, at + 50)) ?? ['$']
      at += name.length
      if (name === '$(') at = closing(source, at, '(', ')')
      if (name === '${') at = closing(source, at, '{', '}')
      text += '…'
    } else text += source[at++]
  }
  return text
}

/** @returns the place behind the bracket that closes the one before `at` */
function closing(source: string, at: number, open: string, close: string): number {
  for (let depth = 1; depth > 0; at++) {
    if (source[at] === open) depth++
    if (source[at] === close) depth--
  }
  return at
}

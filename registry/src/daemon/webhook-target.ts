/** Reads the URL and the headers of the receiver of messages from their files. Errors name the files, never what is in them. */
import { readFileSync, statSync } from 'node:fs'
import type { NotifyConfig } from '../config/agent-config.ts'
import { BadRequest } from '../errors.ts'
import type { WebhookTarget } from '../io/node-webhook.ts'
import { decodeTextFile } from '../lib/text-file.ts'

/** Reads the files; called for each message, so that a new secret needs no reload. @throws BadRequest */
export function readWebhookTarget({
  urlFile,
  headersFile,
}: Pick<NotifyConfig, 'urlFile' | 'headersFile'>): WebhookTarget {
  const lines = linesOf('notify.url_file', urlFile)
  const [line = ''] = lines
  const url = URL.canParse(line) ? new URL(line) : undefined
  const hasSpaces = /\s/.test(line)
  if (lines.length !== 1 || url === undefined || hasSpaces || !/^https?:$/.test(url.protocol)) {
    const one = hasSpaces && url !== undefined ? 'a URL that contains spaces' : 'other text'
    const received = lines.length === 1 ? one : `${lines.length} lines`
    throw new BadRequest(`notify.url_file: expected one http:// or https:// URL in ${urlFile}, received ${received}`)
  }
  return { url, headers: headersFile === undefined ? {} : headersIn(headersFile) }
}

function headersIn(file: string): Record<string, string> {
  const headers: Record<string, string> = {}
  for (const [at, line] of linesOf('notify.headers_file', file).entries()) {
    const [, name = '', value = ''] = /^([!#$%&'*+.^_`|~0-9A-Za-z-]+):\s*([\x20-\x7e]+)$/.exec(line) ?? []
    if (name === '') {
      const remedy = /[^\t -~]/.test(line) ? '; headers must contain only ASCII characters' : ''
      throw new BadRequest(
        `notify.headers_file: line ${at + 1} of ${file} is not a header such as "Authorization: Bearer …"${remedy}`,
      )
    }
    headers[name] = value
  }
  return headers
}

/** The non-empty lines of the file. */
function linesOf(option: string, file: string): string[] {
  let bytes: Uint8Array
  try {
    bytes = readFileSync(file)
  } catch (error) {
    throw new BadRequest(`${option}: cannot read the file: ${(error as Error).message}`)
  }
  return textOf(bytes, `${option}: ${file}`)
    .split(/\r\n|\r|\n/)
    .map((line) => line.trim())
    .filter((line) => line !== '')
}

function textOf(bytes: Uint8Array, file: string): string {
  try {
    return decodeTextFile(bytes)
  } catch {
    // The original error's message would reveal a part of the text.
    throw new BadRequest(`${file} is not UTF-8 or UTF-16 text`)
  }
}

/** The files with secrets that every user of this host can read, for a warning. */
export function filesReadableByAll({ urlFile, headersFile }: NotifyConfig): string[] {
  return [urlFile, headersFile].filter((file): file is string => file !== undefined && isReadableByAll(file))
}

function isReadableByAll(file: string): boolean {
  try {
    return (statSync(file).mode & 0o004) !== 0
  } catch {
    return false
  }
}

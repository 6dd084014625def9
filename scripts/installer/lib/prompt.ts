/** Reads the user's answers and secrets. */
import { readFileSync } from 'node:fs'
import { command } from './command.ts'

type Reply = { line: string; end?: 'timeout' | 'closed' }

/** Unlike Node, bash leaves the following lines of standard input to the programs that run later. */
export function readLine(prompt: string, { seconds = 0, isSecret = false } = {}): Reply {
  const options = [...(seconds > 0 ? ['-t', `${seconds}`] : []), ...(isSecret ? ['-s'] : [])]
  const { status, text: line } = command`bash --norc -c 'line=; read -r "$@" line; status=$?
    [[ $1 != -s ]] && ((status <= 128)) || echo >&2; printf %s "$line"; exit $status' bash ${options} -p ${prompt}`.run(
    { input: 0, stderr: 2 },
  )
  return status === 0 ? { line } : { line, end: status > 128 ? 'timeout' : 'closed' }
}

/** Reads a token in UTF-8 or UTF-16. Empty if the file cannot be read. */
export function readSecretFile(path: string): string {
  try {
    return readFileSync(path, 'latin1')
      .replace(/^(\xef\xbb\xbf|\xff\xfe|\xfe\xff)/, '')
      .replaceAll('\0', '')
      .trim()
  } catch {
    return ''
  }
}

/** Commands that read or write a key, to paste into a shell. */
import type { AgentApi } from '../../../agent/agent-api.ts'
import { shellWord } from '../../../lib/shell-word.ts'
import { agentUrl, curl } from '../../parts/commands.ts'

/** `registry kv` drops a `/` at the beginning, as Consul's command does, and takes `-x` for a flag. */
const argumentOf = (key: string) =>
  `${key.startsWith('-') ? '-- ' : ''}${shellWord(key.startsWith('/') ? `/${key}` : key)}`

export const readCommand = (key: string) => `registry kv get ${argumentOf(key)}`
/** The shell reads the file: `registry` may run in a container. */
export const writeCommand = (key: string, file: string) => `registry kv put ${argumentOf(key)} - <${shellWord(file)}`

/** The API call that reads the key; undefined if no path can name it, as with `a//b` and `a/../b`. */
export function readCall(api: Pick<AgentApi, 'configuration' | 'acl'>, key: string): string | undefined {
  if (!isPath(key)) return undefined
  const path = key.split('/').map(encodeURIComponent).join('/')
  return `${curl(api)} ${shellWord(`${agentUrl(api)}/v1/kv/${path}?raw`)}`
}

/** Whether the key stays as it is in the path of a request. */
export function isPath(key: string): boolean {
  const parts = key.split('/')
  return parts.every(
    (part, at) => part !== '.' && part !== '..' && (part !== '' || (at > 0 && at === parts.length - 1)),
  )
}

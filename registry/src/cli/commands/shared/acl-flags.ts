/** Flags that the `acl` commands have in common, and values that may come from a file. */

import { datacenterFlag, staleFlag } from '../../../client/node/agent-connection.ts'
import type { Flag } from '../../../formats/flags.ts'
import { decodeTextFile } from '../../../lib/text-file.ts'
import type { Invocation } from '../../command.ts'
import { formatFlag } from '../../format-flag.ts'

/** The flags of commands that print a token, a policy or a role. */
export const aclFlags: readonly Flag[] = [
  datacenterFlag,
  staleFlag,
  formatFlag,
  { name: 'meta', takes: 'nothing', help: 'The hash and the indexes as well.' },
]

/** Text as it is, `@FILE`, or `-` for standard input. */
export async function textOrFile({ readBytes }: Pick<Invocation, 'readBytes'>, value: string): Promise<string> {
  if (value !== '-' && !value.startsWith('@')) return value
  const path = value === '-' ? value : value.slice(1)
  return decodeTextFile(await readBytes(path), path)
}

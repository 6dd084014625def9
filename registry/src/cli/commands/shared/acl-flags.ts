/** Flags that the `acl` commands have in common, and values that may come from a file. */
import { datacenterFlag, staleFlag } from '../../../client/node/connection-flags.ts'
import { booleanFlag, type FlagValues } from '../../../formats/typed-flags.ts'
import { decodeTextFile } from '../../../lib/text-file.ts'
import type { Invocation } from '../../command.ts'
import { type FormatInvocation, formatFlag } from '../../format-flag.ts'

/** The flags of commands that print a token, a policy or a role. */
export const aclFlags = [
  datacenterFlag,
  staleFlag,
  formatFlag,
  booleanFlag('meta', 'Also show the hash of the content and the Raft indexes.'),
]

/** The invocation of a command that prints ACL objects. `-meta` is optional. */
export type AclInvocation = FormatInvocation & { flags: Partial<FlagValues<typeof aclFlags>> }

/** Text as it is, `@FILE`, or `-` for standard input. */
export async function textOrFile({ readBytes }: Pick<Invocation, 'readBytes'>, value: string): Promise<string> {
  if (value !== '-' && !value.startsWith('@')) return value
  const path = value === '-' ? value : value.slice(1)
  return decodeTextFile(await readBytes(path), path)
}

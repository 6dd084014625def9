/** `acl token list`: lists the tokens. */
import type { Command, Invocation } from '../command.ts'
import { aclFlags } from './shared/acl-flags.ts'
import { printTokens } from './shared/acl-text.ts'

export const aclTokenList: Command = {
  usage: 'acl token list [options]',
  takesNoArguments: true,
  help: `Secrets are shown to a token that may write ACLs; others read <hidden>.

    $ registry acl token list
    $ registry acl token list -format=json`,
  errorPrefix: 'Failed to retrieve the token list',
  flags: aclFlags,
  async run(call: Invocation) {
    printTokens(call, await call.client.acl.token.list())
    return 0
  },
}

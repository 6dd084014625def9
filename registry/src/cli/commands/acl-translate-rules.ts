/** `acl translate-rules`: today's form of rules from before Consul 1.4. */

import { translatedRules } from '../../acl/legacy-rules.ts'
import { datacenterFlag, staleFlag } from '../../client/node/connection-flags.ts'
import { booleanFlag } from '../../formats/typed-flags.ts'
import { defineCommand, during, WrongUsage } from '../command.ts'
import { shownData } from '../shown-data.ts'
import { textOrFile } from './shared/acl-flags.ts'
import { legacyRules } from './shared/acl-rules-flags.ts'

export const aclTranslateRules = defineCommand({
  usage: 'acl translate-rules [options] RULES',
  help: `RULES is the rule text, @FILE to read a file, or "-" for standard input. Before Consul 1.4, key "app/" matched
every key with that prefix.

    $ registry acl translate-rules @old.hcl
    $ registry acl translate-rules 'key "app/" { policy = "write" }'`,
  flags: [
    datacenterFlag,
    staleFlag,
    booleanFlag('token-accessor', "Treat RULES as the AccessorID of a legacy token, and translate that token's rules."),
    booleanFlag('token-secret', "Treat RULES as the SecretID of a legacy token, and translate that token's rules."),
  ],
  async run(call) {
    const { client, flags, args, outRaw } = call
    const { 'token-secret': isSecret, 'token-accessor': isAccessor } = flags
    const [given] = args
    if (isSecret && isAccessor) throw new WrongUsage('Error - cannot specify both -token-secret and -token-accessor')
    if (given === undefined || args.length > 1)
      throw new WrongUsage(
        given === undefined
          ? 'Error! Missing TRANSLATE argument'
          : `Error! Too many arguments: expected 1 got ${args.length}`,
      )
    const text = await textOrFile(call, given)
    if (isSecret || isAccessor) {
      const named = text.trim()
      outRaw(shownData(call, await legacyRules(client.acl, isSecret ? { secret: named } : { accessor: named })))
    } else outRaw(await during('Error translating rules', () => translatedRules(text)))
    return 0
  },
})

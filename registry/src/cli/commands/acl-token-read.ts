/** `acl token read`: shows a token. */
import { type Command, during, type Invocation, WrongUsage } from '../command.ts'
import { printExpandedToken } from './shared/acl-expanded-text.ts'
import { aclFlags } from './shared/acl-flags.ts'
import { accessorFlags, accessorGiven, tokenAccessor } from './shared/acl-names.ts'
import { printToken } from './shared/acl-text.ts'

export const aclTokenRead: Command = {
  usage: 'acl token read (-id ACCESSOR | -self) [options]',
  help: `    $ registry acl token read -id=4be56c77
    $ registry acl token read -id=4be56c77 -expanded
    $ registry acl token read -self -token-file=/run/secrets/token`,
  takesNoArguments: true,
  flags: [
    ...aclFlags,
    ...accessorFlags,
    {
      name: 'expanded',
      takes: 'nothing',
      help: 'With the rules of all its policies, roles and identities. Needs acl:read.',
    },
    { name: 'self', takes: 'nothing', help: 'The token that this command uses.' },
  ],
  async run(call: Invocation) {
    const { client, flagValues } = call
    const isExpanded = flagValues.get('expanded') === 'true'
    const own =
      flagValues.get('self') === 'true' ? await during('Error reading token', client.acl.token.self()) : undefined
    if (own !== undefined && !isExpanded) {
      printToken(call, own)
      return 0
    }
    const given = own?.AccessorID ?? accessorGiven(flagValues)
    if (given === '') throw new WrongUsage('Must specify the -id parameter')
    const accessor = await during('Error determining token ID', tokenAccessor(client.acl, given))
    const failure = `Error reading token "${accessor}"`
    if (isExpanded) printExpandedToken(call, await during(failure, client.acl.token.expanded(accessor)))
    else printToken(call, await during(failure, client.acl.token.read(accessor)))
    return 0
  },
}

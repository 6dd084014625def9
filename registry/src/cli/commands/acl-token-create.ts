/** `acl token create`: makes a token. */
import type { AclTokenRequest } from '../../api/acl-shapes.ts'
import { parseDuration } from '../../formats/duration.ts'
import { type Command, during, type Invocation, WrongUsage } from '../command.ts'
import { aclFlags } from './shared/acl-flags.ts'
import { givenGrants, grantFlags, isWithoutGrants, roleFlags } from './shared/acl-grants.ts'
import { printToken } from './shared/acl-text.ts'

export const aclTokenCreate: Command = {
  usage: 'acl token create [options]',
  help: `Clients send the SecretID; the AccessorID is the token's public name.

    $ registry acl token create -description="web on host1" -service-identity=web
    $ registry acl token create -description="agent of host1" -node-identity=host1:dc1
    $ registry acl token create -name=dns -templated-policy=builtin/dns
    $ registry acl token create -policy-name=kv-read -expires-ttl=8h`,
  takesNoArguments: true,
  flags: [
    ...aclFlags,
    ...grantFlags,
    ...roleFlags,
    { name: 'accessor', takes: 'value', value: 'uuid', help: 'Default: random.' },
    { name: 'secret', takes: 'value', value: 'uuid', help: 'Default: random.' },
    { name: 'name', takes: 'value', value: 'text', help: 'A short name beside the description.' },
    { name: 'description', takes: 'value', value: 'text', help: 'What the token is for.' },
    { name: 'expires-ttl', takes: 'value', value: '8h', help: 'Ends after this time, 1m to 24h. Default: never.' },
    { name: 'local', takes: 'nothing', help: 'Counts in this datacenter only.' },
  ],
  async run(call: Invocation) {
    const { client, flagValues } = call
    const grants = await givenGrants(call)
    if (isWithoutGrants(grants))
      throw new WrongUsage(
        'Cannot create a token without specifying -policy-name, -policy-id, -role-name, -role-id, -service-identity, or -node-identity at least once',
      )
    const [name, accessor, secret, ttl] = ['name', 'accessor', 'secret', 'expires-ttl'].map(
      (flag) => flagValues.get(flag) ?? '',
    )
    if (ttl) await during('-expires-ttl', () => parseDuration(ttl))
    const token: AclTokenRequest = {
      ...grants,
      Description: flagValues.get('description') ?? '',
      Local: flagValues.get('local') === 'true',
      ...(name ? { Name: name } : {}),
      ...(accessor ? { AccessorID: accessor } : {}),
      ...(secret ? { SecretID: secret } : {}),
      ...(ttl ? { ExpirationTTL: ttl } : {}),
    }
    printToken(call, await during('Failed to create new token', client.acl.token.create(token)))
    return 0
  },
}

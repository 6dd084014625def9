/** `acl why`: why a request, or a question to DNS, is allowed or refused to a token. */
import type { Access, Resource } from '../../acl/access.ts'
import { permissionText } from '../../acl/refusal-message.ts'
import { allowingRule, overridesAllowingRule } from '../../acl/rules.ts'
import type { AclReasonShape } from '../../api/acl-shapes.ts'
import { datacenterFlag } from '../../client/node/connection-flags.ts'
import { stringFlag } from '../../formats/typed-flags.ts'
import { hasCode } from '../../lib/message-codes.ts'
import { CommandFailed, defineCommand, during, WrongUsage } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { textOrFile } from './shared/acl-flags.ts'
import { accessorFlags, accessorGiven, tokenAccessor } from './shared/acl-names.ts'

export const aclWhy = defineCommand({
  usage: 'acl why [options] REQUEST',
  help: `REQUEST is an HTTP method and path, or a DNS name. The request is only evaluated, not executed.

HTTP requests are evaluated with your token, or with the token that you select with -id. DNS queries use the agent's
token. Exits with status 2 if the request would be denied.

    $ registry acl why "PUT /v1/kv/app/a"
    $ registry acl why -id=4be56c77 "GET /v1/catalog/nodes"
    $ registry acl why web.service.consul
    $ registry acl why -data='{"Name":"web"}' "PUT /v1/agent/service/register"`,
  flags: [
    datacenterFlag,
    formatFlag,
    ...accessorFlags,
    stringFlag(
      'data',
      'text',
      'Request body, if the required permissions depend on it. Use @FILE to read a file, or "-" for standard input.',
    ),
  ],
  async run(call) {
    const { client, flags, args, out } = call
    const asked = args.join(' ').trim()
    if (asked === '')
      throw new WrongUsage(
        'Missing REQUEST: expected a request such as "GET /v1/kv/a", or a name such as web.service.consul',
      )
    const given = accessorGiven(flags)
    const accessor =
      given === '' ? undefined : await during('Error determining token ID', tokenAccessor(client.acl, given))
    const body = flags.data === undefined ? {} : { body: await textOrFile(call, flags.data) }
    const question = /^[A-Za-z]+ +\//.test(asked)
      ? { request: asked, ...body }
      : asked.startsWith('/')
        ? { request: `GET ${asked}` }
        : { name: asked }
    const reason = await client.acl
      .why({ ...question, ...(accessor === undefined ? {} : { accessor }) })
      .catch((error: Error) => {
        if (!hasCode(error.message, 'body-required')) throw error
        throw new CommandFailed('The required permissions depend on the request body; specify the body with -data', {
          cause: error,
        })
      })
    if (!printedAsJson(call, reason)) for (const line of explanation(asked, reason)) out(line)
    return reason.Allowed ? 0 : 2
  },
})

const origins = {
  request: '',
  default: " (the agent's default token, used for requests without a token)",
  dns: " (the agent's DNS token)",
  anonymous: ' (used for requests without a token)',
} as const

function explanation(asked: string, { Token, DefaultPolicy, Allowed, Needs, Notes }: AclReasonShape): string[] {
  const { AccessorID, Description, Origin } = Token
  return [
    `${asked}: ${Allowed ? 'allowed' : 'denied'}`,
    `Token: ${AccessorID}${Description && `, "${Description}"`}${origins[Origin]}`,
    ...Needs.flatMap(({ Resource: resource, Access: access, Name: name, Allowed, Rule, Source }) => {
      const need = { resource: resource as Resource, access: access as Access, name }
      const reason =
        Rule === null ? `because no rule matches and the default policy is ${DefaultPolicy}` : `by ${Rule} in ${Source}`
      const decided = Rule === '<hidden>' ? '' : ` ${reason}`
      const line = `Requires ${permissionText(need)}: ${Allowed ? 'allowed' : 'denied'}${decided}`
      if (Allowed) return [line]
      if (Rule !== null && overridesAllowingRule(Rule, need))
        return [line, `  To allow it, change that rule in ${Source} to "${access}". It overrides a rule that you add.`]
      const unlessDenied = Rule === '<hidden>' ? ' (and remove any deny rule for the same name)' : ''
      return [line, `  To allow it, add this rule to a policy${unlessDenied}: ${allowingRule(need)}`]
    }),
    ...Notes,
  ]
}

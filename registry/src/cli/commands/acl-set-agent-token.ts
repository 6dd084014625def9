/** `acl set-agent-token`: gives an agent a token for its own work. */
import { datacenterFlag, idleStaleFlag } from '../../client/node/connection-flags.ts'
import { defineCommand, during, WrongUsage } from '../command.ts'
import { textOrFile } from './shared/acl-flags.ts'

/** The HTTP API's names of the kinds of tokens, by the names that users type. */
const kinds: ReadonlyMap<string, string> = new Map([
  ['default', 'default'],
  ['agent', 'agent'],
  ['master', 'agent_master'],
  ['recovery', 'agent_master'],
  ['replication', 'replication'],
  ['dns', 'dns'],
  ['config_file_service_registration', 'config_file_service_registration'],
])

export const aclSetAgentToken = defineCommand({
  usage: 'acl set-agent-token [options] KIND SECRET',
  help: `KIND is one of:

    agent                             updates the agent's own catalog entries
    default                           used for requests and services that have no token
    dns                               used for DNS queries, instead of "default"
    config_file_service_registration  registers services from files, instead of "default"
    recovery, master                  grants access to this agent even without a server
    replication                       replicates ACLs from the primary datacenter

SECRET is the token itself, @FILE to read it from a file, or "-" to read it from standard input. The agent forgets the
token when it restarts, unless acl.enable_token_persistence is set.

    $ registry acl set-agent-token agent @/run/secrets/agent-token`,
  flags: [datacenterFlag, idleStaleFlag],
  async run(call) {
    const { client, args, out } = call
    const [kind, secret] = args
    if (kind === undefined || secret === undefined)
      throw new WrongUsage(`Error! Missing ${kind === undefined ? 'TYPE and TOKEN arguments' : 'TOKEN argument'}`)
    if (args.length > 2) throw new WrongUsage(`Error! Too many arguments: expected 2 got ${args.length}`)
    const path = kinds.get(kind)
    if (path === undefined)
      throw new WrongUsage(`Unknown token type "${kind}"; expected one of ${[...kinds.keys()].join(', ')}`)
    const text = (await textOrFile(call, secret)).trim()
    await during(`Failed to set ACL token "${kind}"`, client.acl.setAgentToken(path, text))
    out(`ACL token "${kind}" set successfully`)
    return 0
  },
})

/** `secure`: follows a running cluster from open to protected, and makes its first management token. */

import type { SecurityShape } from '../../api/shapes.ts'
import { UnexpectedAnswer } from '../../client/client.ts'
import { timing } from '../../client/node/command-timing.ts'
import { booleanFlag } from '../../formats/typed-flags.ts'
import { count } from '../../lib/counts.ts'
import type { Millis } from '../../model.ts'
import { securityStages } from '../../store/cluster-security.ts'
import { columns, defineCommand, type Invocation } from '../command.ts'
import { patiently } from './shared/patiently.ts'
import { rollcallOnly } from './shared/rollcall-only.ts'

const pollInterval: Millis = 300
/** After this time in one stage, say what it waits for: stages take a second or two. */
const slowAfter: Millis = 5_000

export const secure = defineCommand({
  usage: 'secure [options]',
  help: `Issues a TLS certificate to every agent, encrypts traffic between hosts, and enables ACL tokens. Existing
clients keep working: requests without a token are allowed until you run this command with -require-tokens. You can
safely interrupt the command. Run it again to continue, or to list the clients that still send no token.

Securing a cluster cannot be undone. On Docker hosts, run scripts/join.sh --secure instead.

    $ registry secure                   # once, on any host
    $ registry secure join-token        # for each new host
    $ registry secure -require-tokens   # when all clients have their tokens`,
  takesNoArguments: true,
  flags: [
    booleanFlag(
      'require-tokens',
      "Deny requests that have no token, and requests that the token's policies do not allow. This cannot be undone.",
    ),
  ],
  async run(call) {
    const { client, flags, out } = call
    const target = flags['require-tokens'] ? securityStages.deny : securityStages.tokens
    const before = await rollcallOnly(patiently(() => client.security.status()))
    if (target === securityStages.deny && before.Stage < securityStages.tokens) {
      throw new Error(
        '-require-tokens would lock out every client, because no tokens exist yet. Run "registry secure" first, or scripts/join.sh --secure on Docker hosts',
      )
    }
    if (before.Target < target) await patiently(() => client.security.protect(target))
    const status = await followStages(call, before, target)
    const isNew = await makeManagementToken(call)
    if (before.Stage >= securityStages.deny && !isNew) out('The cluster is already secured and requires tokens.')
    for (const line of [...clientsWithoutToken(status), ...nextSteps(status.Stage)]) out(line)
    return 0
  },
})

const stageTexts: Readonly<Record<number, string>> = {
  1: 'agents receive certificates and the gossip encryption key',
  2: 'agents encrypt the traffic between them',
  3: 'agents reject peers that do not belong to the cluster',
  4: 'ACL tokens are enabled; requests without a token are still allowed',
  5: 'requests require a token',
}

/** Prints each stage once it is reached, and what keeps the next one waiting. */
async function followStages(
  { client, out, err }: Invocation,
  before: SecurityShape,
  target: number,
): Promise<SecurityShape> {
  let shown = before.Stage
  let changed = timing.now()
  let complaint = ''
  for (;;) {
    const status = await patiently(() => client.security.status())
    // All agents have arrived at a stage when the next one has begun; the last one counts as soon as it has.
    while (shown < status.Stage) {
      shown++
      changed = timing.now()
      out(`${shown} of ${securityStages.deny}  ${stageTexts[shown]}`)
    }
    if (status.Stage >= target && status.Obstacles.length === 0) return status
    const obstacles = status.Obstacles.join('; ')
    if (timing.now() - changed > slowAfter && obstacles !== complaint && obstacles !== '') {
      complaint = obstacles
      err(`Waiting: ${obstacles}. The cluster continues automatically, even if you interrupt this command.`)
    }
    await timing.pause(pollInterval)
  }
}

/** @returns whether there was no management token yet */
async function makeManagementToken({ client, out }: Invocation): Promise<boolean> {
  try {
    // The agent that is asked may follow a moment later than the cluster.
    const { SecretID: secret } = await patiently(() => client.acl.bootstrap(), /ACL support disabled|No cluster leader/)
    out('')
    out(`Management token (has all permissions; save it now, because it is not shown again): ${secret}`)
    return true
  } catch (error) {
    if (error instanceof UnexpectedAnswer && error.text.includes('no longer allowed')) return false
    throw error
  }
}

function clientsWithoutToken({ Stage: stage, ClientsWithoutToken: clients }: SecurityShape): string[] {
  if (stage !== securityStages.tokens) return []
  if (clients.length === 0) {
    return [
      '',
      'No client has sent a request without a token in the last ten minutes. Agents only track these requests once tokens are enabled, so if you have just enabled tokens, run this command again later.',
    ]
  }
  const named = clients.map(withOwnName)
  const rows = named.map((each) => [
    `  ${each.Address}`,
    `via ${each.Node}`,
    count(each.Requests, 'request'),
    each.Program || 'unknown application',
  ])
  const own = clients.some(({ Program }) => ownContainer.test(Program))
    ? [
        "Run scripts/join.sh --secure to give Rollcall's own containers their tokens. They remain in this list for another ten minutes.",
      ]
    : []
  return ['', 'These clients sent requests without a token in the last ten minutes:', ...columns(rows), ...own]
}

const ownContainer = /^rollcall-(registrator|starter|distributed_app|distributed_client)$/

/** `Program` is the client's `User-Agent`. */
function withOwnName(client: SecurityShape['ClientsWithoutToken'][number]) {
  const named = client.Program.replace(ownContainer, "Rollcall's own $1")
  return { ...client, Program: named === 'rollcall-command' ? 'the "registry" command' : named }
}

function nextSteps(stage: number): string[] {
  const tokens = [
    "Each host's data directory contains tokens for Rollcall's own containers: registrator, distributed_app and distributed_client",
    'in security/tokens/. To create tokens for other applications, run "registry acl token create". To give an application',
    'its token, set CONSUL_HTTP_TOKEN_FILE to the path of a file that contains the token.',
  ]
  const join = 'To add a host, run "registry secure join-token". It prints the command to run on the new host.'
  if (stage >= securityStages.deny) return ['', ...tokens, join]
  const last =
    'The cluster still allows requests without a token. When every client has a token, set CONSUL_HTTP_TOKEN to the management token and run "registry secure -require-tokens".'
  return ['', 'Next steps:', ...tokens, join, '', last]
}

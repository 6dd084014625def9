/** `secure`: follows a running cluster from open to protected, and makes its first management token. */

import type { SecurityShape } from '../../api/shapes.ts'
import { UnexpectedAnswer } from '../../client/client.ts'
import { timing } from '../../client/node/command-timing.ts'
import { booleanFlag } from '../../formats/typed-flags.ts'
import { count } from '../../lib/counts.ts'
import type { Millis } from '../../model.ts'
import { aclFormat } from '../../store/acl/acl-commands.ts'
import { securityStages } from '../../store/cluster-security.ts'
import { columns, defineCommand, type Invocation } from '../command.ts'

const pollInterval: Millis = 300
/** After this time in one stage, say what it waits for: stages take a second or two. */
const slowAfter: Millis = 5_000
const timeout: Millis = 20_000

export const secure = defineCommand({
  usage: 'secure [options]',
  help: `Every agent gets a certificate, connections between hosts are encrypted, and requests can be told apart by their tokens. Clients go on as
before: what no token forbids stays allowed, until you say that tokens are required. It may be interrupted and run again.

    $ registry secure                   # once, on any host
    $ registry secure join-token        # for each new host
    $ registry secure -require-tokens   # when all clients have their tokens`,
  takesNoArguments: true,
  flags: [
    booleanFlag(
      'require-tokens',
      'Refuse requests without a token, and what its policies do not allow. The cluster does not go back.',
    ),
  ],
  async run(call) {
    const { client, flags, out } = call
    const target = flags['require-tokens'] ? securityStages.deny : securityStages.tokens
    const before = await patiently(() => client.security.status()).catch((error: Error) => {
      if (!(error instanceof UnexpectedAnswer) || error.status !== 404) throw error
      throw new Error('this agent, or the server that answers for it, runs an older release: upgrade all agents first')
    })
    if (target === securityStages.deny && before.Stage < securityStages.tokens) {
      throw new Error(
        '-require-tokens: nobody has a token yet, so all would be locked out. Run "registry secure" first; on Docker hosts, scripts/join.sh --secure',
      )
    }
    if (before.Target < target) {
      await reachLevel(call)
      await patiently(() => client.security.protect(target))
    }
    const status = await followStages(call, before, target)
    const isNew = await makeManagementToken(call)
    if (before.Stage >= securityStages.deny && !isNew) out('All is done already.')
    for (const line of [...clientsWithoutToken(status), ...nextSteps(status.Stage)]) out(line)
    return 0
  },
})

const stageTexts: Readonly<Record<number, string>> = {
  1: 'agents get certificates and the key for gossip',
  2: 'agents encrypt what they send to each other',
  3: 'agents refuse others that do not belong to the cluster',
  4: 'requests may show tokens; those without one go on as before',
  5: 'requests need a token',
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
      err(`Waiting: ${obstacles}. This goes on by itself, also without this command.`)
    }
    await timing.pause(pollInterval)
  }
}

/**
 * Raises the level now rather than a day after an upgrade: a protected cluster does not go back to the former release.
 * @throws Error that names the agents of older builds
 */
async function reachLevel({ client: { operator }, out }: Invocation): Promise<void> {
  const end = timing.now() + timeout
  for (;;) {
    const { Level: level, Obstacles: obstacles } = await patiently(() => operator.levels())
    if (level >= aclFormat) return
    if (obstacles.length === 0) {
      const raised = await patiently(() => operator.raiseLevel())
      out(`The cluster uses the formats of level ${raised} now: its agents cannot go back to an older release.`)
    } else if (timing.now() > end) {
      const reasons = obstacles.join('; ')
      throw new Error(`protection needs level ${aclFormat}, and the cluster stays at level ${level}: ${reasons}`)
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
    out(`Management token, which may do everything and is not shown again: ${secret}`)
    return true
  } catch (error) {
    if (error instanceof UnexpectedAnswer && error.text.includes('no longer allowed')) return false
    throw error
  }
}

/** Retries while the error matches `passing`: busy hosts may lose their leader for a moment. */
async function patiently<T>(ask: () => Promise<T>, passing = /No cluster leader/): Promise<T> {
  const end = timing.now() + timeout
  for (;;) {
    try {
      return await ask()
    } catch (error) {
      if (!(error instanceof UnexpectedAnswer) || !passing.test(error.text) || timing.now() > end) throw error
      await timing.pause(pollInterval)
    }
  }
}

function clientsWithoutToken({ Stage: stage, ClientsWithoutToken: clients }: SecurityShape): string[] {
  if (stage !== securityStages.tokens) return []
  if (clients.length === 0) {
    return [
      '',
      'No client has come without a token in the last ten minutes. Agents count them since the cluster has tokens: if it has just got them, run this again later.',
    ]
  }
  const named = clients.map(withOwnName)
  const rows = named.map((each) => [
    `  ${each.Address}`,
    `at ${each.Node}`,
    count(each.Requests, 'request'),
    each.Program || 'unknown program',
  ])
  const own = clients.some(({ Program }) => ownContainer.test(Program))
    ? [
        "scripts/join.sh --secure gives Rollcall's own programs their tokens. They stay in this list for ten minutes more.",
      ]
    : []
  return ['', 'These clients came without a token in the last ten minutes:', ...columns(rows), ...own]
}

const ownContainer = /^rollcall-(registrator|starter|distributed_app|distributed_client)$/

/** `Program` is the client's `User-Agent`. */
function withOwnName(client: SecurityShape['ClientsWithoutToken'][number]) {
  const named = client.Program.replace(ownContainer, "Rollcall's own $1")
  return { ...client, Program: named === 'rollcall-command' ? 'the command "registry"' : named }
}

function nextSteps(stage: number): string[] {
  const tokens = [
    'Each host has tokens for its programs in its data directory: security/tokens/registrator, distributed_app and',
    'distributed_client. A program takes one from the file that CONSUL_HTTP_TOKEN_FILE names; "registry acl token create"',
    'makes others.',
  ]
  const join = '"registry secure join-token" prints the command with which another host joins.'
  if (stage >= securityStages.deny) return ['', ...tokens, join]
  const last =
    'The cluster is still open: requests without a token succeed. When all clients have their tokens, "registry secure -require-tokens" closes it, with the management token in CONSUL_HTTP_TOKEN.'
  return ['', 'Next:', ...tokens, join, '', last]
}

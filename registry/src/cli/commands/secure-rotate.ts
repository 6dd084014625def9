/** `secure rotate`: replaces the CA, the gossip key and the hosts' tokens of a cluster that the Docker plugin does not manage. */
import type { RotationPhase, RotationStatus } from '../../api/plugin/rotation.ts'
import { timing } from '../../client/node/command-timing.ts'
import { booleanFlag } from '../../formats/typed-flags.ts'
import { listed } from '../../lib/counts.ts'
import type { Millis } from '../../model.ts'
import { defineCommand, type Invocation } from '../command.ts'
import { patiently } from './shared/patiently.ts'
import { rollcallOnly } from './shared/rollcall-only.ts'

const pollInterval: Millis = 300
/** After this time, say what the rotation waits for: a phase takes a second or two. */
const slowAfter: Millis = 5_000

export const secureRotate = defineCommand({
  usage: 'secure rotate [options]',
  help: `Gives every agent a certificate of a new CA, a new gossip encryption key and new tokens. The old secrets stay valid
until you run this command with -retire. The cluster keeps working, and continues if you interrupt the command.

The command needs the management token. It raises the data format level if necessary, after which you cannot roll back
an upgrade. On Docker hosts, run "docker rollcall access rotate" instead.

    $ registry secure rotate           # once, on any host
    $ registry secure rotate -retire   # when all programs have their new tokens`,
  takesNoArguments: true,
  flags: [booleanFlag('retire', "End the old CA, the old gossip encryption keys and the hosts' old tokens.")],
  async run(call) {
    const { client, flags, out } = call
    const begun = await rollcallOnly(patiently(flags.retire ? client.security.retire : client.security.rotate))
    const { Phase: phase, LostHosts: lostHosts } = await untilAtRest(call, begun)
    if (phase === 'switched') {
      for (const line of nextSteps) out(line)
      return 0
    }
    out("The old CA, gossip encryption keys and hosts' tokens are no longer valid.")
    if (lostHosts.length > 0)
      out(`Rotate again, because the rotation began before the removal of ${listed(lostHosts)}.`)
    return 0
  },
})

const nextSteps = [
  'Every agent uses the new secrets. The old secrets are still valid. Next:',
  '  1. On each host, restart the programs that use a token from security/tokens/ in the data directory.',
  '     With the Debian package, run "systemctl try-restart registrator".',
  '  2. Replace the management token, your other tokens, and your copies of the CA certificate.',
  '  3. Run "registry secure rotate -retire".',
]

const restingPhases: ReadonlySet<RotationPhase> = new Set(['switched', 'idle'])

async function untilAtRest({ client, err }: Invocation, first: RotationStatus): Promise<RotationStatus> {
  const startedAt = timing.now()
  let status = first
  let shownReasons = ''
  while (!restingPhases.has(status.Phase)) {
    const reasons = status.Waiting.map(({ Node, Reason }) => `${Node} ${Reason}`).join('; ')
    if (timing.now() - startedAt > slowAfter && reasons !== shownReasons && reasons !== '') {
      shownReasons = reasons
      err(`Waiting: ${reasons}. The cluster continues automatically, even if you interrupt this command.`)
    }
    await timing.pause(pollInterval)
    status = await patiently(client.security.rotation)
  }
  return status
}

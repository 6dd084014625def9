/** `operator raft transfer-leader`: makes another server the leader. */
import { datacenterFlag, idleStaleFlag } from '../../client/node/connection-flags.ts'
import { stringFlag } from '../../formats/typed-flags.ts'
import { defineCommand } from '../command.ts'

export const transferLeader = defineCommand({
  usage: 'operator raft transfer-leader [options]',
  takesNoArguments: true,
  help: `For the time before a leader is stopped: nobody waits for an election then.

    $ registry operator raft transfer-leader
    $ registry operator raft list-peers`,
  errorPrefix: 'Error transferring leadership',
  flags: [
    datacenterFlag,
    idleStaleFlag,
    stringFlag('id', 'id', 'Node id of the server that shall lead. Default: any other.'),
  ],
  async run({ client, flags, out }) {
    await client.operator.transferLeader(flags.id || undefined)
    out('Success')
    return 0
  },
})

/** `operator raft transfer-leader`: makes another server the leader. */
import { datacenterFlag, idleStaleFlag } from '../../client/node/connection-flags.ts'
import { stringFlag } from '../../formats/typed-flags.ts'
import { defineCommand } from '../command.ts'

export const transferLeader = defineCommand({
  usage: 'operator raft transfer-leader [options]',
  takesNoArguments: true,
  help: `Run this command before you stop the leader, so that clients do not have to wait for an election.

    $ registry operator raft transfer-leader
    $ registry operator raft list-peers`,
  errorPrefix: 'Error transferring leadership',
  flags: [
    datacenterFlag,
    idleStaleFlag,
    stringFlag('id', 'id', 'Node ID of the server that should become the leader. Default: any other server.'),
  ],
  async run({ client, flags, out }) {
    await client.operator.transferLeader(flags.id || undefined)
    out('Success')
    return 0
  },
})

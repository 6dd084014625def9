/** `operator raft transfer-leader`: makes another server the leader. */
import { datacenterFlag, idleStaleFlag } from '../../client/node/agent-connection.ts'
import type { Command, Invocation } from '../command.ts'

export const transferLeader: Command = {
  usage: 'operator raft transfer-leader [options]',
  takesNoArguments: true,
  help: `For the time before a leader is stopped: nobody waits for an election then.

    $ registry operator raft transfer-leader
    $ registry operator raft list-peers`,
  errorPrefix: 'Error transferring leadership',
  flags: [
    datacenterFlag,
    idleStaleFlag,
    { name: 'id', takes: 'value', value: 'id', help: 'Node id of the server that shall lead. Default: any other.' },
  ],
  async run({ client, flagValues, out }: Invocation) {
    await client.operator.transferLeader(flagValues.get('id') || undefined)
    out('Success')
    return 0
  },
}

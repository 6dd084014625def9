/** `operator raft remove-peer`: removes a server from the Raft configuration. */
import { datacenterFlag, idleStaleFlag } from '../../client/node/connection-flags.ts'
import { stringFlag } from '../../formats/typed-flags.ts'
import { defineCommand, WrongUsage } from '../command.ts'

export const removePeer = defineCommand({
  usage: 'operator raft remove-peer (-address ADDRESS | -id ID) [options]',
  takesNoArguments: true,
  help: `Use this command to remove a server that has failed permanently. The cluster must have a leader. If it has lost
quorum, see "registry recover -help".

    $ registry operator raft remove-peer -address=10.0.0.3:8300`,
  errorPrefix: 'Error removing peer',
  flags: [
    datacenterFlag,
    idleStaleFlag,
    stringFlag('address', 'host:port', 'Address of the server, as shown by list-peers.'),
    stringFlag('id', 'id', 'Node ID of the server.'),
  ],
  async run({ client, flags, out }) {
    const { address = '', id = '' } = flags
    if (address === '' && id === '') {
      throw new WrongUsage('Error removing peer: an address or id is required for the peer to remove')
    }
    if (address !== '' && id !== '') throw new WrongUsage('Error removing peer: cannot give both an address and id')
    await client.operator.removePeer(id === '' ? { address } : { id })
    out(`Removed peer with ${id === '' ? `address "${address}"` : `id "${id}"`}`)
    return 0
  },
})

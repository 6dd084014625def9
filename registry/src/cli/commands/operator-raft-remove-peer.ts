/** `operator raft remove-peer`: removes a server from the Raft configuration. */
import { datacenterFlag, idleStaleFlag } from '../../client/node/agent-connection.ts'
import { type Command, type Invocation, WrongUsage } from '../command.ts'

export const removePeer: Command = {
  usage: 'operator raft remove-peer (-address ADDRESS | -id ID) [options]',
  takesNoArguments: true,
  help: `For a server that is lost for good, while the others still have a leader. Without one, see "registry recover -help".

    $ registry operator raft remove-peer -address=10.0.0.3:8300`,
  errorPrefix: 'Error removing peer',
  flags: [
    datacenterFlag,
    idleStaleFlag,
    { name: 'address', takes: 'value', value: 'host:port', help: 'Address of the server, as list-peers shows it.' },
    { name: 'id', takes: 'value', value: 'id', help: 'Node id of the server.' },
  ],
  async run({ client, flagValues, out }: Invocation) {
    const address = flagValues.get('address') ?? ''
    const id = flagValues.get('id') ?? ''
    if (address === '' && id === '') {
      throw new WrongUsage('Error removing peer: an address or id is required for the peer to remove')
    }
    if (address !== '' && id !== '') throw new WrongUsage('Error removing peer: cannot give both an address and id')
    await client.operator.removePeer(id === '' ? { address } : { id })
    out(`Removed peer with ${id === '' ? `address "${address}"` : `id "${id}"`}`)
    return 0
  },
}

/** Holds Docker to the same tests as the engine double. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { Engine } from '../../../compose/core/src/engine/engine.ts'
import { engineContract } from '../../../compose/test/engine-contract.ts'
import type { Hosts } from '../hosts.ts'

export function engineContractTests(hosts: Hosts): void {
  const dial = async () => {
    const socket = connect({ path: `${hosts.disk('host2')}/run/docker.sock`, allowHalfOpen: true })
    await once(socket, 'connect')
    return socket
  }
  engineContract(() => new Engine('host2', dial))
}

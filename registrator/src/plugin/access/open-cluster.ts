/** Connects to the cluster that the user's settings or variables name. */
import { once } from 'node:events'
import net from 'node:net'
import { connect } from 'registry/connect'
import type { Cluster } from '../engines/cluster.ts'
import { Engine } from '../engines/engine.ts'
import { Hosts } from '../engines/hosts.ts'

export async function openCluster(environment: NodeJS.ProcessEnv): Promise<Cluster> {
  const all = (environment.ROLLCALL_ENGINES ?? '').split(',').map((entry) => {
    const [name = '', url = ''] = entry.split('=')
    const engine = new Engine(name, async () => {
      const socket = net.connect({ path: url.slice('unix://'.length), allowHalfOpen: true })
      await once(socket, 'connect')
      return socket
    })
    return { name, address: name, engine }
  })
  const hosts = new Hosts(all)
  return { hosts, registry: connect({}, environment), log: console.error, close: () => hosts.close() }
}

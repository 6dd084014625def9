/** What a first copy is compared with: `tar` from the owner to the standby, over TCP in the private network. */
import type { DeployCluster } from '../../docker/deploy/cluster.ts'
import { type HostName, until } from '../../docker/hosts.ts'
import { owner, pair, standby } from './hosts.ts'
import { siteDirectory } from './shop.ts'

const target = '/var/local/plain-copy'
const port = 7000

/** @returns the seconds until the copy is on the standby's disk */
export async function timePlainCopy(cluster: DeployCluster, directories: readonly string[]): Promise<number> {
  const { hosts, network } = cluster
  const container = (host: HostName, format: string): string =>
    hosts.type(host, `docker inspect -f '${format}' plain-copy`)
  // The programs are those of this machine, and a container only lends its network.
  const inNetwork = (host: HostName): string => `nsenter --net --target ${container(host, '{{.State.Pid}}')}`
  try {
    for (const host of pair)
      hosts.type(
        host,
        'docker run -d --name plain-copy --network rollcall -e SERVICE_IGNORE=1 node:26-bookworm-slim sleep 1d',
      )
    const address = container(standby, '{{.NetworkSettings.Networks.rollcall.IPAddress}}')
    const receive = `${inNetwork(standby)} ${process.execPath} ${siteDirectory}/receive.ts ${port} tar -C ${target} -x`
    const send = `${inNetwork(owner)} bash -c 'tar -c ${directories.join(' ')} >/dev/tcp/${address}/${port}'`
    const receiving = network.type(standby, `mkdir ${target} && ${receive} && sync -f ${target}`)
    const listeners = `${inNetwork(standby)} ss -Hltn sport ${port}`
    await Promise.race([receiving, until('the receiver listens', () => hosts.type(standby, listeners))])
    const start = performance.now()
    await Promise.all([network.type(owner, send), receiving])
    return (performance.now() - start) / 1000
  } finally {
    for (const host of pair) hosts.try(host, `docker rm -f plain-copy; rm -rf ${target}; sync`)
  }
}

/**
 * Replaces the network container of a host whose agent runs inside the tunnel. Without the kernel's WireGuard, the tunnel stops with that
 * container, so the cluster loses this server for some seconds.
 */
import { askCluster } from '../host/agent.ts'
import { hasImage, showLog } from '../host/engine.ts'
import type { Installation } from '../host/installation.ts'
import { networkCommand, reasonOf } from '../host/network-container.ts'
import { patiently, say } from '../host/terminal.ts'
import type { Outcome } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { agentObstacle, awaitAgent } from './agent-replacement.ts'
import type { Builds } from './builds.ts'

const timeoutSeconds = 60

/** Returns when the host is as well connected as before. Otherwise rolls back, and fails. */
export async function replaceTunnel(host: Installation, builds: Builds): Promise<void> {
  const awaitPeers = (seconds: number, all: boolean): Promise<Outcome> =>
    networkCommand(host, ['await-peers', `-timeout=${seconds}s`, ...(all ? ['-all'] : [])]).start()
  const hadAllPeers = (await awaitPeers(3, true)).ok
  const hadPeer = hadAllPeers || (await awaitPeers(1, false)).ok
  const wasHealthy = (await agentObstacle(host, 'votes')) === ''

  async function start(): Promise<string> {
    if ((await host.up('-d', 'network')) !== undefined) return `"${host.compose} up -d network" failed`
    const peers = hadPeer && (await awaitPeers(timeoutSeconds, hadAllPeers))
    if (peers && !peers.ok) return reasonOf(peers)
    if (!wasHealthy) return ''
    // The other hosts accept an agent at its tunnel address only if the table has the host.
    const hasRow = await askCluster(host.container('registry'), 'await-row', {
      host: host.name,
      endpoint: host.setting('NETWORK_ENDPOINT'),
      seconds: timeoutSeconds,
    })
    return hasRow ? awaitAgent(host, 'votes') : 'it has not added this host to the table of peers'
  }

  const previous = builds.replaced('network')
  builds.keepForRollback('network')
  const obstacle = await patiently('waiting for the other hosts to answer through the tunnel', start())
  if (!obstacle) return
  showLog(host.container('network'))
  if (!previous || !hasImage(previous))
    fail(
      `the new network container does not work: ${obstacle}. Check the settings in compose/.env, then run this script again`,
    )
  say(`the new network container does not work: ${obstacle}. Rolling back to the previous version`)
  const remaining = await builds.withImage('network', previous, start)
  if (remaining)
    fail(
      `the previous version of the network container does not work either: ${remaining}. See docker logs ${host.container('network')}`,
    )
  fail(
    'the new network container did not work (see above), so this host was rolled back to the previous version. Fix the error, then run this script again',
  )
}

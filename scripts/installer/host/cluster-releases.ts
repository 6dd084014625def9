/** Asks the cluster for its releases, for the upgrade's check. */
import { fail } from '../lib/errors.ts'
import { clusterAnswer, probeCommand } from '../lib/programs.ts'
import type { ClusterReleases } from '../lib/questions.ts'
import { hostTexts } from '../lib/scripts.ts'
import { rollbackObstacle, upgradeObstacle } from '../lib/upgrade-check.ts'
import { inParallel } from '../lib/waiting.ts'
import { askCluster } from './agent.ts'
import { hasImage, inspectImage } from './engine.ts'
import type { Installation } from './installation.ts'

/** Fails unless each of the named hosts may run this release. @param members the addresses to ask if this host's agent cannot tell */
export async function checkReleases(
  { agent }: Installation,
  names: readonly string[],
  members: readonly string[],
): Promise<void> {
  const cluster = (agent && (await askAgent(agent))) || (await askMembers(members))
  for (const name of names) {
    const obstacle = upgradeObstacle(cluster, name)
    if (obstacle) fail(obstacle)
  }
}

/** Fails if the cluster's level is too high for the release of that image. */
export async function checkRollback({ agent }: Installation, image: string): Promise<void> {
  const version = inspectImage(image, '{{index .Config.Labels "org.opencontainers.image.version"}}')
  const obstacle = agent && version && rollbackObstacle(await askAgent(agent), version)
  if (obstacle) fail(obstacle)
}

/** With the agent's token, or else with the user's token. */
async function askAgent(agent: string): Promise<ClusterReleases | undefined> {
  const token = process.env.CONSUL_HTTP_TOKEN
  return (await askCluster(agent, 'releases', {})) ?? (token ? askCluster(agent, 'releases', {}, token) : undefined)
}

/** The requests have no token, so a cluster that requires tokens does not answer. */
async function askMembers(addresses: readonly string[]): Promise<ClusterReleases | undefined> {
  if (addresses.length === 0 || !hasImage('rollcall/registry')) return undefined
  const answers = await inParallel(addresses, async (address) => {
    const program = probeCommand('registry', 'host', ['releases', JSON.stringify({ address })])
    return clusterAnswer<'releases'>(await program.start({ input: hostTexts.cluster }))
  })
  return answers.find((answer) => answer !== undefined)
}

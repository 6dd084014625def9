/** Replaces the agent, and rolls back if the new agent does not work. An obstacle is empty if all is well. */
import { askCluster } from '../host/agent.ts'
import { beginStandby, endStandby, standbyContainer } from '../host/dns-standby.ts'
import { environmentOf, hasImage, inspect, isRunning, keepsRestarting, showLog } from '../host/engine.ts'
import type { Installation } from '../host/installation.ts'
import { correctOwnJoinIp } from '../host/join-ip.ts'
import { patiently, say } from '../host/terminal.ts'
import { fail } from '../lib/errors.ts'
import type { HealthGoal } from '../lib/questions.ts'
import { within } from '../lib/waiting.ts'
import { dropSavedRecursor } from '../migrations/saved-recursor.ts'
import { type Builds, wayBack } from './builds.ts'

export async function replaceAgent(host: Installation, builds: Builds, newImage: string): Promise<void> {
  const agent = host.container('registry')
  const running = inspect(agent, '{{.Image}}')
  // An interrupted run may have replaced the agent already.
  const previous =
    (running === newImage &&
      inspect(standbyContainer, '{{with index .Config.Labels "rollcall.former"}}{{.}}{{end}}')) ||
    running
  builds.keepForRollback('registry')
  await dropSavedRecursor(host)
  // A value that the agent does not have yet is the user's latest choice.
  if (environmentOf(agent).includes(`JOIN_IP=${host.setting('JOIN_IP')}`)) await correctOwnJoinIp(host, [])
  // An upgrade gives no leader to a cluster that has none.
  const goal = (await askCluster(agent, 'has-leader', {})) ? 'votes' : 'answers'
  await coverDns(host, [newImage, running], previous)
  const start = async (): Promise<string> =>
    (await host.up('-d', 'registry')) === undefined
      ? patiently('waiting for the agent', awaitAgent(host, goal))
      : `"${host.compose} up -d registry" failed`
  const obstacle = await start()
  if (!obstacle) return
  showLog(host.container('registry'))
  if (!hasImage(previous))
    fail(
      `the new agent does not work: ${obstacle}. This script cannot roll back, because Docker no longer has the previous image. ${wayBack}`,
    )
  say(`the new agent does not work: ${obstacle}. Rolling back to the previous version`)
  const remaining = await builds.withImage('registry', previous, start)
  if (remaining)
    fail(
      `the previous version of the agent does not work either: ${remaining}. See docker logs ${host.container('registry')}`,
    )
  fail(
    'the new agent did not work (see above), so this host was rolled back to the previous version. Fix the error, then run this script again',
  )
}

async function coverDns(host: Installation, images: string[], previous: string): Promise<void> {
  if (isRunning(standbyContainer) && (await agentObstacle(host, 'answers')))
    return say('the standby DNS server from an interrupted upgrade is still answering DNS queries')
  const failure = await beginStandby(host, images, previous)
  if (failure === undefined) return
  await endStandby(host)
  say(`DNS queries from containers on this host might fail for a few seconds: ${failure}`)
}

export async function agentObstacle(host: Installation, goal: HealthGoal, seconds = 0): Promise<string> {
  const verdict = await askCluster(host.container('registry'), 'await-healthy', { host: host.name, goal, seconds })
  if (!verdict) return 'it is not responding'
  return verdict.ok ? '' : verdict.obstacle
}

export async function awaitAgent(host: Installation, goal: HealthGoal): Promise<string> {
  let obstacle = ''
  // A question ends early if the container exits, which Docker then starts again.
  await within(180, async () => {
    obstacle = await agentObstacle(host, goal, 10)
    return obstacle === '' || keepsRestarting(host.container('registry'))
  })
  return obstacle
}

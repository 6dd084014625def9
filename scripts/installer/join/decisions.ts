/** Examines the hosts and asks the user. Changes nothing on any host. */
import { readFileSync } from 'node:fs'
import { checkReleases } from '../host/cluster-releases.ts'
import { checkRequirements } from '../host/engine.ts'
import { fail } from '../lib/errors.ts'
import { chooseAllowFrom } from './allowed-sources.ts'
import { type EntryPlan, planEntry } from './entry-settings.ts'
import type { ManagementToken } from './management-token.ts'
import { chooseNetwork, chooseProjects } from './network-settings.ts'
import { withTunnel } from './options.ts'
import { examineOtherHosts } from './other-hosts.ts'
import { type HostDescription, isSecured, type JoinPlan, type JoinRequest } from './plan.ts'
import { describeHost } from './settings.ts'
import { checkTunnel, confirmMove, offerTunnel } from './tunnel-settings.ts'
import { chooseVote } from './votes.ts'

export interface Decisions {
  readonly plan: JoinPlan
  /** Undefined for a host without Traefik. */
  readonly entry: EntryPlan | undefined
  /** The token that the user has provided, to add other hosts. */
  readonly token: ManagementToken | undefined
}

export async function decide(typed: JoinRequest): Promise<Decisions> {
  const { host } = typed
  const formerSettings = host.hasSettings ? readFileSync(host.envPath) : undefined
  const { request, description } = await askUser(typed, await describeHost(typed))
  const { options } = request
  if (options.network === false && options.projects)
    fail('--projects cannot be combined with --no-network, because multi-host Compose projects use the private network')
  const entry = planEntry(request, description.tunnel)
  const { others, token } =
    options.targets.length > 0 ? await examineOtherHosts(request, description) : { others: [], token: undefined }
  await checkReleases(host, [host.name, ...others.map(({ name }) => name)], [])
  chooseNetwork(request, description)
  const projects = chooseProjects(request)
  const readReplica = await chooseVote(request, description)
  const allowFrom = chooseAllowFrom(request, description, others)
  const plan = { ...request, ...description, formerSettings, others, projects, readReplica, allowFrom }
  return { plan, entry, token }
}

/** Asks about the tunnel, and secures a new cluster. @returns both arguments, with the effects of these choices */
async function askUser(
  request: JoinRequest,
  description: HostDescription,
): Promise<{ request: JoinRequest; description: HostDescription }> {
  const { host, options } = request
  const { tunnel, joinIp, isAgentNew } = description
  if (tunnel) {
    checkTunnel(request, tunnel)
    if (tunnel.role !== 'moves') return { request, description }
    await confirmMove(request)
    return { request: { host, options: { ...options, isConfirmed: true } }, description }
  }
  const createsCluster = !joinIp && isAgentNew
  if (!createsCluster || isSecured(request) || options.insecure) return { request, description }
  if (!offerTunnel(request, description))
    return { request: { host, options: { ...options, secure: true } }, description }
  checkRequirements(true)
  return askUser(
    { host, options: withTunnel(options) },
    { ...description, tunnel: { role: 'enters', endpoint: host.publicIp, contact: '' } },
  )
}
